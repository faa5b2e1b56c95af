package io.braid.broker.node.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.Ports;
import io.braid.log.entry.EntryBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producers concurrently send 64 MiB records to a node that has memory for only a few of them. */
@Timeout(900)
@Tag("release")
class LargeRecordsTest {
    private static final String TOPIC = "large";
    private static final int LARGE = 64 << 20;
    private static final int RECORDS = 2;
    private static final List<String> CODECS = List.of("none", "lz4", "zstd");

    @TempDir
    Path data;

    private final Properties client = new Properties();

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Size of a record batch, regardless of `max.message.bytes`",
            value = EntryBatch.MAX_BATCH_BYTES,
            unit = "bytes",
            error = "`MESSAGE_TOO_LARGE`")
    void veryLargeRecordsSurviveAKill() throws Exception {
        int port = Ports.freePort();
        client.put("bootstrap.servers", "127.0.0.1:" + port);
        client.put("request.timeout.ms", "120000");
        client.put("default.api.timeout.ms", "120000");
        String[] settings = {"listeners", "PLAINTEXT://127.0.0.1:" + port, "socket.request.max.bytes", "200000000"};
        byte[] value = new byte[LARGE];
        new Random(1).nextBytes(value);
        try (NodeProcess node = NodeProcess.startWithHeap("256m", data, settings)) {
            try (Admin admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic(TOPIC, CODECS.size(), (short) 1)
                                .configs(Map.of("max.message.bytes", Integer.toString(Integer.MAX_VALUE)))))
                        .all()
                        .get();
            }
            CompletableFuture.allOf(CODECS.stream()
                            .map(codec -> CompletableFuture.runAsync(() -> produce(codec, value)))
                            .toArray(CompletableFuture[]::new))
                    .get();
            assertThatThrownBy(() -> produce("none", new byte[EntryBatch.MAX_BATCH_BYTES]))
                    .hasRootCauseInstanceOf(RecordTooLargeException.class)
                    .hasStackTraceContaining(Integer.toString(EntryBatch.MAX_BATCH_BYTES));
            assertThat(node.isAlive()).isTrue();
            node.kill();
        }
        try (NodeProcess node = NodeProcess.startWithHeap("256m", data, settings)) {
            for (int partition = 0; partition < CODECS.size(); partition++) {
                assertAllThere(partition, value);
            }
            assertThat(node.isAlive()).isTrue();
        }
    }

    private void produce(String codec, byte[] value) {
        Properties properties = new Properties();
        properties.putAll(client);
        properties.put("compression.type", codec);
        properties.put("max.request.size", Integer.toString(Integer.MAX_VALUE));
        properties.put("buffer.memory", Integer.toString(3 * LARGE));
        properties.put("delivery.timeout.ms", "600000");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, CODECS.indexOf(codec), null, value))
                        .get();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void assertAllThere(int partition, byte[] value) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition from = new TopicPartition(TOPIC, partition);
            consumer.assign(List.of(from));
            consumer.seekToBeginning(List.of(from));
            for (int seen = 0; seen < RECORDS; ) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(Arrays.equals(record.value(), value)).isTrue();
                    seen++;
                }
            }
            assertThat(consumer.endOffsets(List.of(from))).containsEntry(from, (long) RECORDS);
        }
    }
}
