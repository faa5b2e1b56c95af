package io.braid.cli.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.disk.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 is the last in-sync replica of the only shard, and returns without some of its files. */
@Timeout(180)
class LostDisksTest {
    private static final ConditionFactory POLL =
            await().pollInSameThread().pollInterval(Duration.ofMillis(100)).atMost(Duration.ofMinutes(1));

    @TempDir
    Path data;

    private TestCluster<TestNode> cluster;
    private final List<String> acknowledged = new ArrayList<>();
    private String shard;

    private void start(int nodes) throws Exception {
        cluster = TestCluster.inThisJvm(data, nodes, "shards.per.pool", "1", "metadata.log.dir", "{data}-metadata");
        cluster.createTopic("t", 1, Map.of("min.insync.replicas", "1"));
        cluster.awaitInSync("t", nodes);
        produce();
        try (Stream<Path> shards = Files.list(cluster.data(1).resolve("shards"))) {
            shard = shards.findAny().orElseThrow().getFileName().toString();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void deletedShardDirectoryIsCopiedFromTheNewestReplica() throws Exception {
        start(3);
        cluster.stop(2);
        produce();
        stopAll(3, 1);
        DurableFiles.deleteTree(shardDirectory());

        cluster.startAll();

        assertEverythingIsReplicated(3);
    }

    @Test
    void shardWaitsForADiskThatIsNotMounted() throws Exception {
        startWithoutTheDisk();
        assertThat(braid("shards", "replicas", shard).out().lines())
                .filteredOn(line -> line.contains("newest=true"))
                .singleElement()
                .asString()
                .contains("broker=3");

        cluster.stop(1);
        DurableFiles.deleteTree(cluster.data(1));
        Files.move(data.resolve("disk"), cluster.data(1));
        cluster.start(1);

        assertEverythingIsReplicated(3);
    }

    @Test
    void operatorContinuesWithTheNewestLogIfTheDiskIsGone() throws Exception {
        startWithoutTheDisk();

        assertThat(braid("shards", "elect", "--all", "--unclean").out())
                .contains("shard=" + shard + " outcome=elected");

        assertEverythingIsReplicated(3);
    }

    private void startWithoutTheDisk() throws Exception {
        start(3);
        cluster.stop(2);
        produce();
        stopAll(3, 1);
        Files.move(cluster.data(1), data.resolve("disk"));
        cluster.startAll();
        awaitHealth("brokers [1] have started without the log directory");
    }

    @Test
    void replicasKeepCommittedRecordsUntilAnOperatorChoosesALog() throws Exception {
        start(3);
        produce();
        POLL.untilAsserted(
                () -> assertThat(cluster.data(2).resolve("expected/" + shard)).isNotEmptyFile());
        stopAll(2, 3, 1);
        // Without its marker, the broker cannot know that it has lost the log.
        DurableFiles.deleteTree(shardDirectory());
        Files.delete(cluster.data(1).resolve("expected/" + shard));
        cluster.startAll();
        awaitHealth("broker 2 has committed records that the leader lacks");
        assertThat(braid("shards", "replicas", shard).out()).contains("committed records that the leader lacks");

        assertThat(braid("shards", "elect", shard, "--unclean").out()).contains("not-needed");
        assertThat(braid("shards", "elect", shard, "--unclean", "--replica", "9")
                        .err())
                .contains("broker 9 is not a running replica");
        assertThat(braid("shards", "elect", shard, "--unclean", "--replica", "2")
                        .code())
                .isZero();

        assertEverythingIsReplicated(3);
    }

    @Test
    void replicaWithoutAGapTakesOverTheLastEntriesOfTheNewestLog() throws Exception {
        start(3);
        stopAll(1);
        List<Path> firstSegments = segments();
        cluster.start(1);
        cluster.awaitInSync("t", 3);
        produce();
        stopAll(1);
        List<Path> middle = segments().stream()
                .filter(file -> !firstSegments.contains(file))
                .toList();
        cluster.start(1);
        cluster.awaitInSync("t", 3);
        stopAll(2);
        produce(); // Only nodes 1 and 3 have these records.
        stopAll(3, 1);
        DurableFiles.deleteTree(cluster.data(3).resolve("shards/" + shard));
        assertThat(middle).isNotEmpty();
        for (Path segment : middle) {
            Files.delete(segment);
        }

        cluster.startAll();

        assertEverythingIsReplicated(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shardWaitsIfItsNewestFilesWereReplacedByAnOlderCopy(int nodes) throws Exception {
        start(nodes);
        cluster.stop(1);
        Files.createDirectory(data.resolve("old"));
        try (Stream<Path> files = Files.list(shardDirectory())) {
            for (Path file : files.toList()) {
                Files.copy(file, data.resolve("old").resolve(file.getFileName()));
            }
        }
        cluster.start(1);
        cluster.awaitInSync("t", nodes);
        if (nodes == 3) {
            cluster.stop(2);
        }
        produce();
        if (nodes == 3) {
            cluster.stop(3);
            DurableFiles.deleteTree(cluster.data(3).resolve("shards/" + shard));
        }
        cluster.stop(1);
        Files.move(shardDirectory(), data.resolve("new"));
        Files.move(data.resolve("old"), shardDirectory());

        cluster.startAll();
        awaitHealth("the shard's files were deleted, replaced or corrupted on brokers [1]");

        cluster.stop(1);
        DurableFiles.deleteTree(shardDirectory());
        Files.move(data.resolve("new"), shardDirectory());
        cluster.start(1);
        assertEverythingIsReplicated(nodes);
    }

    @Test
    void onlyReplicaWaitsForItsDeletedFiles() throws Exception {
        start(1);
        cluster.stop(1);
        Files.move(shardDirectory(), data.resolve("files"));
        for (int restart = 0; restart < 2; restart++) {
            cluster.start(1);
            awaitHealth("the shard's files were deleted, replaced or corrupted on brokers [1]");
            cluster.stop(1);
        }

        Files.move(data.resolve("files"), shardDirectory());
        cluster.start(1);
        assertEverythingIsReplicated(1);

        cluster.stop(1);
        DurableFiles.deleteTree(shardDirectory());
        cluster.start(1);
        awaitHealth("the shard's files were deleted");
        assertThat(braid("shards", "elect", shard, "--unclean").code()).isZero();
        acknowledged.clear();
        produce();
        cluster.stop(1);
        cluster.start(1);
        assertEverythingIsReplicated(1);
    }

    private void stopAll(int... nodes) {
        for (int node : nodes) {
            cluster.stop(node);
        }
    }

    private Path shardDirectory() {
        return cluster.data(1).resolve("shards/" + shard);
    }

    private List<Path> segments() throws Exception {
        try (Stream<Path> files = Files.walk(shardDirectory())) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }

    private void produce() throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.node(1).bootstrap(), "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                String value = "record " + acknowledged.size();
                producer.send(new ProducerRecord<>("t", value)).get();
                acknowledged.add(value);
            }
        }
    }

    private void awaitHealth(String message) {
        POLL.untilAsserted(() -> assertThat(braid("health").out()).contains(message));
    }

    private void assertEverythingIsReplicated(int replicas) {
        cluster.awaitInSync("t", replicas);
        POLL.untilAsserted(
                () -> assertThat(braid("shards", "replicas", shard).out().lines())
                        .hasSize(replicas)
                        .allMatch(line -> line.contains("newest=true") && !line.contains("out-of-sync")));
        assertThat(braid("consume", "t", "--from-beginning", "--exit-at-end")
                        .out()
                        .lines())
                .containsExactlyElementsOf(acknowledged);
    }

    private CommandLineRun braid(String... arguments) {
        return CommandLineRun.of(Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--bootstrap", cluster.node(1).bootstrap()))
                .toArray(String[]::new));
    }
}
