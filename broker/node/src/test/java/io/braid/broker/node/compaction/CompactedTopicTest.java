package io.braid.broker.node.compaction;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests compacted topics with kafka-clients. */
@Timeout(180)
class CompactedTopicTest {
    private static final String TOPIC = "table";
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final Map<String, String> EAGER = Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "100",
            "min.cleanable.dirty.ratio", "0.01",
            "delete.retention.ms", "1");
    private static final int KEYS = 20;
    private static final int ROUNDS = 5;

    @TempDir
    Path data;

    /** The sent records by partition and offset. */
    private final Map<Integer, TreeMap<Long, String>> sent = new HashMap<>();

    private TestNode start() throws Exception {
        return TestNode.start(data, "log.cleaner.backoff.ms", "50");
    }

    private void create(TestNode node, Map<String, String> configs) throws Exception {
        try (Admin admin = node.admin()) {
            NewTopic topic = new NewTopic(TOPIC, CODECS.size(), (short) 1).configs(configs);
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer, int partition, String key, String value)
            throws Exception {
        send(producer, partition, Map.of(key, value == null ? "" : value));
    }

    /** Sends one batch. An empty value represents a tombstone. */
    private void send(KafkaProducer<byte[], byte[]> producer, int partition, Map<String, String> records)
            throws Exception {
        Map<String, Future<RecordMetadata>> responses = new TreeMap<>();
        records.forEach((key, value) -> responses.put(
                key,
                producer.send(
                        new ProducerRecord<>(TOPIC, partition, bytes(key), value.isEmpty() ? null : bytes(value)))));
        producer.flush();
        for (Map.Entry<String, Future<RecordMetadata>> response : responses.entrySet()) {
            sent.computeIfAbsent(partition, p -> new TreeMap<>())
                    .put(response.getValue().get().offset(), response.getKey() + "=" + records.get(response.getKey()));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns all records of a partition by offset. Each must match the record that was sent at that offset. */
    private SortedMap<Long, String> read(TestNode node, int partition) {
        TopicPartition at = new TopicPartition(TOPIC, partition);
        TreeMap<Long, String> found = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(List.of(at));
            consumer.seekToBeginning(List.of(at));
            long end = consumer.endOffsets(List.of(at)).get(at);
            while (consumer.position(at) < end) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    String value = record.value() == null ? "" : new String(record.value(), StandardCharsets.UTF_8);
                    found.put(record.offset(), new String(record.key(), StandardCharsets.UTF_8) + "=" + value);
                }
            }
        }
        TreeMap<Long, String> all = sent.get(partition);
        found.forEach((offset, text) -> assertThat(text).isEqualTo(all.get(offset)));
        assertThat(latest(found.values())).isEqualTo(latest(all.values()));
        return found;
    }

    private static Map<String, String> latest(Collection<String> records) {
        Map<String, String> latest = new HashMap<>();
        for (String text : records) {
            String[] parts = text.split("=", 2);
            if (parts[1].isEmpty()) {
                latest.remove(parts[0]);
            } else {
                latest.put(parts[0], parts[1]);
            }
        }
        return latest;
    }

    private void awaitSizes(TestNode node, int records) {
        for (int p = 0; p < CODECS.size(); p++) {
            int partition = p;
            awaitLong("partition " + partition + " is compacted")
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> read(node, partition).size() <= records);
        }
    }

    @Test
    void lastRecordOfEachKeySurvivesInEveryCodecAndAcrossARestart() throws Exception {
        List<Map<Long, String>> compacted = new ArrayList<>();
        try (TestNode node = start()) {
            create(node, EAGER);
            for (int p = 0; p < CODECS.size(); p++) {
                try (KafkaProducer<byte[], byte[]> producer =
                        node.producer("compression.type", CODECS.get(p), "linger.ms", "20")) {
                    for (int round = 0; round < ROUNDS; round++) {
                        Map<String, String> batch = new TreeMap<>();
                        for (int key = 0; key < KEYS; key++) {
                            batch.put("key" + key, ("value " + round + " ").repeat(20));
                        }
                        send(producer, p, batch);
                    }
                    send(producer, p, "key0", null);
                }
            }
            awaitSizes(node, KEYS);
            try (KafkaProducer<byte[], byte[]> producer = node.producer()) {
                for (int p = 0; p < CODECS.size(); p++) {
                    send(producer, p, "key1", "last"); // triggers compaction after the tombstone has expired
                }
            }
            awaitSizes(node, KEYS - 1);
            for (int p = 0; p < CODECS.size(); p++) {
                compacted.add(read(node, p));
            }
            try (Admin admin = node.admin()) {
                TopicPartition first = new TopicPartition(TOPIC, 0);
                assertThat(offset(admin, first, OffsetSpec.earliest())).isZero();
                assertThat(offset(admin, first, OffsetSpec.latest())).isEqualTo(ROUNDS * KEYS + 2);
                assertThat(offset(admin, first, OffsetSpec.forTimestamp(0)))
                        .isEqualTo(compacted.get(0).keySet().iterator().next());
            }
        }
        try (TestNode node = start()) {
            for (int p = 0; p < CODECS.size(); p++) {
                assertThat(read(node, p)).isEqualTo(compacted.get(p));
            }
        }
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .all()
                .get()
                .get(partition)
                .offset();
    }

    @Test
    void topicIsCompactedOnceItsPolicyChangesToCompact() throws Exception {
        try (TestNode node = start();
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer()) {
            create(node, Map.of("segment.ms", "100", "min.cleanable.dirty.ratio", "0.01"));
            for (int i = 0; i < 10; i++) {
                send(producer, 0, "key" + i % 2, "value " + i);
            }
            assertThat(read(node, 0)).hasSize(10);
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            admin.incrementalAlterConfigs(Map.of(
                            topic,
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            awaitLong("the topic is compacted")
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> read(node, 0).size() == 2);
        }
    }

    @Test
    void shorterBackoffEndsTheCurrentPause() throws Exception {
        try (TestNode node = TestNode.start(data, "log.cleaner.backoff.ms", "86400000");
                KafkaProducer<byte[], byte[]> producer = node.producer();
                Admin admin = node.admin()) {
            create(node, EAGER);
            send(producer, 0, "key", "old");
            send(producer, 0, "key", "new");

            AlterConfigOp shorten =
                    new AlterConfigOp(new ConfigEntry("log.cleaner.backoff.ms", "50"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(shorten)))
                    .all()
                    .get();

            awaitLong("the partition is compacted").until(() -> read(node, 0).size() == 1);
        }
    }
}
