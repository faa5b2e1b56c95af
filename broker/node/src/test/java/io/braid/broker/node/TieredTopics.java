package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Writes and verifies numbered, incompressible records on nodes that move them to a directory store immediately. */
public final class TieredTopics {
    public static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true", "local.retention.ms", "1");

    /** The timestamp of record 0. Each further record is a millisecond newer. */
    public static final long FIRST_MS = System.currentTimeMillis() - 3_600_000;

    private TieredTopics() {}

    public static String[] settings(Path store, String... more) throws IOException {
        return Stream.concat(
                        Stream.of(
                                "remote.storage.url="
                                        + Files.createDirectories(store).toUri(),
                                "remote.storage.object.bytes=2097152",
                                "remote.storage.upload.interval.ms=100",
                                "remote.storage.delete.grace.ms=200",
                                "backup.interval.ms=-1",
                                "shards.per.pool=1",
                                "log.retention.check.interval.ms=100",
                                "log.cleaner.backoff.ms=100"),
                        Stream.of(more))
                .flatMap(setting -> Stream.of(setting.split("=", 2)))
                .toArray(String[]::new);
    }

    public static byte[] value(int number, int bytes) {
        byte[] value = new byte[bytes];
        new Random(number).nextBytes(value);
        return ByteBuffer.wrap(value).putInt(number).array();
    }

    /** Verifies a record's value and returns its number. */
    public static int numberOf(ConsumerRecord<byte[], byte[]> record) {
        int number = ByteBuffer.wrap(record.value()).getInt();
        assertThat(Arrays.equals(record.value(), value(number, record.value().length)))
                .as("record %d is intact", number)
                .isTrue();
        return number;
    }

    public static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    /** Writes to partition 0. The keys repeat after 256 records. */
    public static void write(KafkaProducer<byte[], byte[]> producer, String topic, int from, int to, int bytes)
            throws Exception {
        var sent = numbers(from, to).stream()
                .map(i -> producer.send(
                        new ProducerRecord<>(topic, 0, FIRST_MS + i, new byte[] {i.byteValue()}, value(i, bytes))))
                .toList();
        for (var one : sent) {
            one.get();
        }
    }

    /** Returns the numbers of all records of a topic. */
    public static List<Integer> read(TestNode node, String topic, String... settings) {
        try (var consumer = node.consumer(settings)) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            List<Integer> found = new ArrayList<>();
            Waits.await("the consumer reaches the end of " + topic)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50)).forEach(record -> found.add(numberOf(record)));
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
            return found;
        }
    }

    public static long offset(Admin admin, String topic, OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    public static void awaitLocalStart(Admin admin, String topic, long offset) {
        Waits.await("only the store has " + topic + " below " + offset)
                .until(() -> offset(admin, topic, OffsetSpec.earliestLocal()) >= offset);
    }

    /** Lists files while a node may be deleting some. */
    public static Stream<File> files(File root) {
        File[] children = root.listFiles();
        return children == null ? Stream.of(root) : Stream.of(children).flatMap(TieredTopics::files);
    }

    public static long bytes(Path directory) {
        return files(directory.toFile()).mapToLong(File::length).sum();
    }
}
