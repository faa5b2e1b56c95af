package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node with two log directories, one of which fails. */
@Timeout(180)
class LogDirectoryFailureTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 8;

    @TempDir
    Path dir;

    @Test
    void directoryThatCannotBeOpenedTakesOnlyItsShardsOffline() throws Exception {
        Path one = dir.resolve("one");
        Path two = dir.resolve("two");
        Set<Integer> inTwo;
        try (TestNode node = start(one, two);
                Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            for (int p = 0; p < PARTITIONS; p++) {
                send(node, p);
            }
            inTwo = partitionsIn(admin, two);
            assertThat(inTwo).hasSizeBetween(1, PARTITIONS - 1);
        }

        Files.move(two, dir.resolve("away"));
        Files.writeString(two, "no directory");
        try (TestNode node = start(one, two);
                Admin admin = node.admin()) {
            for (int p = 0; p < PARTITIONS; p++) {
                if (inTwo.contains(p)) {
                    assertWriteFails(node, p);
                } else {
                    send(node, p);
                }
            }
            LogDirDescription failed = describe(admin).get(two.toString());
            assertThat(failed.error()).isInstanceOf(KafkaStorageException.class);
            assertThat(describe(admin).get(one.toString()).error()).isNull();
        }

        Files.delete(two);
        Files.move(dir.resolve("away"), two);
        try (TestNode node = start(one, two);
                KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            List<TopicPartition> all = java.util.stream.IntStream.range(0, PARTITIONS)
                    .mapToObj(p -> new TopicPartition(TOPIC, p))
                    .toList();
            Map<TopicPartition, Long> ends = consumer.endOffsets(all, Duration.ofSeconds(30));
            for (TopicPartition p : all) {
                assertThat(ends.get(p)).isEqualTo(inTwo.contains(p.partition()) ? 1 : 2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shardsOfAnUnmountedOrUnconfiguredDirectoryWaitForIt(boolean configured) throws Exception {
        Path one = dir.resolve("one");
        Path two = dir.resolve("two");
        Set<Integer> inTwo;
        int written;
        try (TestNode node = start(one, two);
                Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            for (int p = 0; p < 3; p++) { // the fourth shard stays unwritten
                send(node, p);
            }
            inTwo = partitionsIn(admin, two);
            written = Collections.min(inTwo);
        }

        Files.move(two, dir.resolve("away"));
        try (TestNode node = configured ? start(one, two) : TestNode.start(one);
                Admin admin = node.admin()) {
            Waits.await("only the directory's partitions are offline")
                    .until(
                            () -> leaderless(admin),
                            offline -> offline.containsAll(inTwo) && offline.size() == PARTITIONS / 2);
        }

        Utils.delete(two.toFile());
        Files.move(dir.resolve("away"), two);
        try (TestNode node = start(one, two);
                Admin admin = node.admin();
                KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            Waits.await("all partitions are online").until(() -> leaderless(admin), Set::isEmpty);
            assertThat(consumer.endOffsets(List.of(new TopicPartition(TOPIC, written)))
                            .values())
                    .containsExactly(1L);
        }
    }

    private static Set<Integer> leaderless(Admin admin) throws Exception {
        return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().stream()
                .filter(p -> p.leader() == null || p.leader().isEmpty())
                .map(p -> p.partition())
                .collect(Collectors.toSet());
    }

    @Test
    void otherBrokersTakeOverTheShardsOfAFailedDirectory() throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(
                dir, 3, "log.dirs", "{data},{data}-two", "shards.per.pool", "6", "min.insync.replicas", "2")) {
            cluster.createTopic(TOPIC, PARTITIONS, Map.of());
            cluster.awaitInSync(TOPIC, 3);
            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 2)) {
                records.start();
                records.awaitAcks(500);
                Path two = dir.resolve("node-1-two");
                Set<Integer> inTwo = partitionsIn(cluster.admin(), two);
                assertThat(inTwo).isNotEmpty();
                Files.move(two, dir.resolve("away"));
                cluster.await(
                        TOPIC,
                        p -> !inTwo.contains(p.partition())
                                || (p.leader() != null && p.isr().stream().noneMatch(n -> n.id() == 1)));
                records.awaitEveryPartition();
                records.awaitAcks(records.acks() + 500);
                records.finish();
                records.check(client);
            }
            assertThat(cluster.describe(TOPIC).partitions())
                    .as("the replicas in the other directory stay in sync")
                    .anyMatch(p -> p.isr().size() == 3);
        }
    }

    private static TestNode start(Path one, Path two) throws Exception {
        return TestNode.start(one, "log.dirs", one + "," + two, "shards.per.pool", "4");
    }

    private static void send(TestNode node, int partition, String... settings) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = node.producer(settings)) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[100]))
                    .get();
        }
    }

    private static void assertWriteFails(TestNode node, int partition) {
        assertThatThrownBy(() -> send(node, partition, "delivery.timeout.ms", "2000", "request.timeout.ms", "1500"))
                .as("partition %d", partition)
                .isInstanceOf(ExecutionException.class);
    }

    private static Map<String, LogDirDescription> describe(Admin admin) throws Exception {
        return admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1);
    }

    private static Set<Integer> partitionsIn(Admin admin, Path directory) throws Exception {
        Set<Integer> partitions = new HashSet<>();
        describe(admin).get(directory.toString()).replicaInfos().keySet().stream()
                .filter(p -> p.topic().equals(TOPIC))
                .forEach(p -> partitions.add(p.partition()));
        return partitions;
    }
}
