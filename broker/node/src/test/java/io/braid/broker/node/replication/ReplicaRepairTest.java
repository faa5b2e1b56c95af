package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damages the sealed segments of three running nodes, which have one shard with one record per batch. */
@Timeout(180)
class ReplicaRepairTest {
    private static final List<String> VALUES = IntStream.range(0, 30)
            .mapToObj(i -> "record-" + i + "-of-the-history-of-an-order")
            .toList();

    @TempDir
    Path data;

    private TestCluster<TestNode> cluster;

    @BeforeEach
    void writeAndSeal() throws Exception {
        cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "1");
        cluster.createTopic("t", 1, Map.of());
        cluster.awaitInSync("t", 3);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>("t", value)).get();
            }
        }
        List.of(3, 2, 1).forEach(cluster::stop);
        cluster.startAll();
        cluster.awaitInSync("t", 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void replicasThatAreDamagedInDifferentPlacesRepairEachOther() throws Exception {
        for (int node = 1; node <= 3; node++) {
            corrupt(node, node);
            corrupt(node, node % 3 + 1);
        }

        for (int round = 0; round < 3; round++) {
            int leader = cluster.leader("t");
            awaitAllRecords();
            assertThat(text(segment(leader))).contains(VALUES);
            cluster.stop(leader);
            cluster.start(leader);
            cluster.awaitInSync("t", 3);
        }
    }

    @Test
    void replicasWithGapsInDifferentPlacesRepairEachOther() throws Exception {
        List.of(3, 2, 1).forEach(cluster::stop);
        for (int node = 1; node <= 3; node++) {
            Path segment = segment(node);
            int from = text(segment).indexOf(VALUES.get(5 * node));
            DurableFiles.overwrite(segment, from, ByteBuffer.allocate(400));
            for (Path file : DurableFiles.list(segment.getParent())) {
                if (file.getFileName().toString().matches("checkpoint-.*|.*\\.idx")) {
                    Files.delete(file); // Recovery must now replay the segment.
                }
            }
        }
        cluster.startAll();

        awaitAllRecords();
        cluster.awaitInSync("t", 3);
    }

    @Test
    void removedReplicaKeepsItsLogUntilItHasRepairedTheOthers() throws Exception {
        corrupt(1, 7);
        corrupt(2, 7);
        Path removed = segment(3);
        ClusterImage image = NodeInternals.image(cluster.node(1).node());
        int shard = image.shardOf(image.topic("t").orElseThrow(), 0).id();

        NodeInternals.submit(
                cluster.node(1).node(), new Command.MoveShards(List.of(new Command.ShardMove(shard, List.of(1, 2)))));

        Waits.await("the deletion").until(() -> Files.notExists(removed));
        awaitAllRecords();
    }

    @Test
    void leaderWithATruncatedSegmentGetsItsRecordsBack() throws Exception {
        int leader = cluster.leader("t");
        Path segment = segment(leader);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(text(segment).indexOf(VALUES.get(10)));
        }

        awaitAllRecords();

        Waits.await("the copy")
                .ignoreExceptions()
                .until(() -> text(segment(leader)).contains(VALUES.get(29)));
        cluster.awaitInSync("t", 3);
    }

    @Test
    void healthNamesTheRecordsUntilAnIntactReplicaReturns() throws Exception {
        int leader = cluster.leader("t");
        int intact = leader % 3 + 1;
        cluster.stop(intact);
        corrupt(leader, 7);
        corrupt(intact % 3 + 1, 7);
        for (int node : List.of(leader, intact % 3 + 1)) {
            TestHttpClient http = new TestHttpClient(cluster.node(node).adminAddress());
            Waits.await("the error")
                    .until(() -> http.get("/v1/topics/t/records/0/7").text().contains("offsets 7..7"));
            Waits.await("the alert")
                    .untilAsserted(() -> assertThat(http.get("/v1/overview").text())
                            .contains("BraidLogDamaged", "topic t partition 0 offsets 7..7"));
            Waits.await("the next record")
                    .until(() -> http.get("/v1/topics/t/records/0/8").text().contains(VALUES.get(8)));
        }

        cluster.start(intact);
        awaitAllRecords();
    }

    @Test
    void healthRecoversWhenTheCorruptRecordsAreDeleted() throws Exception {
        for (int node = 1; node <= 3; node++) {
            corrupt(node, 7);
        }
        TestHttpClient http = new TestHttpClient(cluster.node(1).adminAddress());
        Waits.await("the error")
                .until(() -> http.get("/v1/topics/t/records/0/7").text().contains("offsets 7..7"));
        Waits.await("the alert").until(() -> http.get("/v1/overview").text().contains("BraidLogDamaged"));

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(8)))
                .all()
                .get();

        Waits.await("the end of the alert")
                .until(() -> !http.get("/v1/overview").text().contains("BraidLogDamaged"));
    }

    @Test
    void readersFailUntilAnOperatorGivesUpABatchThatIsCorruptEverywhere() throws Exception {
        for (int node = 1; node <= 3; node++) {
            corrupt(node, 7);
        }
        TestHttpClient http = new TestHttpClient(cluster.node(1).adminAddress());
        Waits.await("the error")
                .until(() -> http.get("/v1/topics/t/records/0/7").text().contains("CORRUPT_MESSAGE"));

        ClusterImage image = NodeInternals.image(cluster.node(1).node());
        ShardImage shard = image.shardOf(image.topic("t").orElseThrow(), 0);
        NodeInternals.submit(
                cluster.node(1).node(), new Command.ElectReplica(shard.id(), shard.version(), shard.leader()));

        List<String> others =
                VALUES.stream().filter(value -> !value.equals(VALUES.get(7))).toList();
        Waits.await("the other records")
                .untilAsserted(() -> assertThat(
                                http.get("/v1/topics/t/records?from=earliest").text())
                        .containsSubsequence(others));
        Waits.await("the end of the alert")
                .until(() -> !http.get("/v1/overview").text().contains("BraidLogDamaged"));
        try (var consumer = cluster.node(1).consumer("auto.offset.reset", "earliest")) {
            consumer.assign(List.of(new TopicPartition("t", 0)));
            List<Long> offsets = new ArrayList<>();
            Waits.await("the last record").until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return offsets.contains(29L);
            });
            assertThat(offsets).hasSize(29).doesNotContain(7L);
        }
    }

    private void awaitAllRecords() {
        Waits.await("all records")
                .untilAsserted(
                        () -> assertThat(new TestHttpClient(cluster.node(1).adminAddress())
                                        .get("/v1/topics/t/records?from=earliest")
                                        .text())
                                .containsSubsequence(VALUES));
    }

    private void corrupt(int node, int record) throws IOException {
        Path segment = segment(node);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'R'}), text(segment).indexOf(VALUES.get(record)));
        }
    }

    private Path segment(int node) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.data(node).resolve("shards"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static String text(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
