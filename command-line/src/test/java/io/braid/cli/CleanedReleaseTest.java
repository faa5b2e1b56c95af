package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestNode;
import io.braid.controller.MetadataVersion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a node on the data that a killed node of release 83ae5b0 left behind: rewritten and compacted segments with
 * their manifests, active segments, records deleted by DeleteRecords, the remains of a deleted topic, and a group's
 * offsets.
 */
@Timeout(180)
class CleanedReleaseTest {
    private static final int PARTITIONS = 200;

    @TempDir
    Path data;

    @Test
    void dataSurvivesUpgradeAndRestart() throws Exception {
        ReleasedData.unpack("release-83ae5b0-node.zip", data);
        assertThat(CommandLineRun.of("log", "verify", data.toString()).code()).isZero();
        for (int start = 0; start < 2; start++) {
            try (TestNode node = TestNode.start(data)) {
                check(node);
            }
        }
        assertThat(CommandLineRun.of("log", "verify", data.toString()).code()).isZero();
    }

    /** Afterward, one log holds both old entries, whose LSNs count entries, and new ones, whose LSNs count records. */
    @Test
    void logsContinueInTheCurrentFormat() throws Exception {
        ReleasedData.unpack("release-83ae5b0-node.zip", data);
        TopicPartition partition = new TopicPartition("events", 60);
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer("linger.ms", "50")) {
            FeatureUpdate newest = new FeatureUpdate(MetadataVersion.LATEST, FeatureUpdate.UpgradeType.UPGRADE);
            admin.updateFeatures(Map.of(MetadataVersion.FEATURE, newest), new UpdateFeaturesOptions())
                    .all()
                    .get();
            for (int i = 50; i < 1050; i++) {
                byte[] value = String.format(Locale.ROOT, "%04d-%04d x", 60, i).getBytes(StandardCharsets.UTF_8);
                var unused = producer.send(new ProducerRecord<>("events", 60, null, value));
            }
        }
        assertThat(CommandLineRun.of("log", "verify", data.toString()).code()).isZero();
        try (TestNode node = TestNode.start(data);
                KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            for (long next = 45; next < 1050; ) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(r.offset()).isEqualTo(next++);
                    assertThat(text(r.value())).startsWith(String.format(Locale.ROOT, "%04d-%04d x", 60, r.offset()));
                }
            }
        }
        assertThat(CommandLineRun.of("log", "verify", data.toString()).code()).isZero();
    }

    private static void check(TestNode node) throws Exception {
        try (Admin admin = node.admin()) {
            assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder("events", "latest");
            Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets("readers")
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(committed.get(new TopicPartition("events", 7)).offset()).isEqualTo(7);
            assertThat(committed.get(new TopicPartition("events", 8)).offset()).isEqualTo(11);
        }
        assertEventsIntact(node);
        assertLatestValues(node);
    }

    /** Each partition received offsets 0 to 49. In partitions 50 and above, the first 45 records were deleted. */
    private static void assertEventsIntact(TestNode node) {
        List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                .mapToObj(p -> new TopicPartition("events", p))
                .toList();
        Map<Integer, Long> next = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            consumer.beginningOffsets(all).forEach((partition, offset) -> {
                assertThat(offset).isEqualTo(partition.partition() < 50 ? 0 : 45);
                next.put(partition.partition(), offset);
            });
            while (next.values().stream().anyMatch(offset -> offset < 50)) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(r.offset()).isEqualTo(next.get(r.partition()));
                    assertThat(text(r.value()))
                            .startsWith(String.format(Locale.ROOT, "%04d-%04d x", r.partition(), r.offset()));
                    next.put(r.partition(), r.offset() + 1);
                }
            }
        }
    }

    /** Ten keys were written 1,000 times each, and key-9 was then deleted. */
    private static void assertLatestValues(TestNode node) {
        List<TopicPartition> all = List.of(new TopicPartition("latest", 0), new TopicPartition("latest", 1));
        Map<String, String> values = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    if (r.value() == null) {
                        values.remove(text(r.key()));
                    } else {
                        String value = text(r.value());
                        values.put(text(r.key()), value.substring(0, value.indexOf(' ')));
                    }
                }
            }
        }
        assertThat(values).hasSize(9).doesNotContainKey("key-9");
        assertThat(values.values()).containsOnly("999");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
