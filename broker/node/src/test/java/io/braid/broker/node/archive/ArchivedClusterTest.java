package io.braid.broker.node.archive;

import static io.braid.broker.node.TieredTopics.TIERED;
import static io.braid.broker.node.TieredTopics.awaitLocalStart;
import static io.braid.broker.node.TieredTopics.numbers;
import static io.braid.broker.node.TieredTopics.read;
import static io.braid.broker.node.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.disk.DurableFiles;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class ArchivedClusterTest {
    private static final String TOPIC = "history";
    private static final String CATCH_UP_RATE = "replica.catch.up.bytes.per.second";
    private static final int RECORDS = 200;
    private static final int BYTES = 50_000;
    private static final Map<TopicPartition, OffsetAndMetadata> COMMITTED =
            Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(7));

    @Test
    void replacedBrokerCopiesOnlyTheTailAndServesEverything(@TempDir Path directory) throws Exception {
        String[] settings = TieredTopics.settings(
                directory.resolve("store"),
                "listeners=PLAINTEXT://127.0.0.1:{kafka},GATE://127.0.0.1:{gateway}",
                "listener.name.gate.gateway=true",
                "broker.rack=rack-{kafka}",
                "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
                "log.segment.bytes=1048576",
                "auto.leader.rebalance.enable=false",
                "remote.storage.cache.bytes=4194304");
        try (var cluster = TestCluster.inThisJvm(directory, 3, settings)) {
            cluster.createTopic(TOPIC, 1, TIERED);
            cluster.awaitInSync(TOPIC, 3);
            cluster.admin().alterConsumerGroupOffsets("group", COMMITTED).all().get();
            int replaced = cluster.leader(TOPIC);
            archive(cluster, 0, RECORDS / 2);

            cluster.take(replaced).close();
            cluster.await(
                    TOPIC,
                    partition ->
                            partition.leader() != null && partition.leader().id() != replaced);
            archive(cluster, RECORDS / 2, RECORDS);
            int second = cluster.leader(TOPIC);
            int third = 6 - replaced - second;
            assertThat(read(cluster.node(third), TOPIC, "bootstrap.servers", cluster.gateway(third)))
                    .isEqualTo(numbers(0, RECORDS));

            Path shards = cluster.data(replaced).resolve("shards");
            Utils.delete(shards.toFile());
            cluster.start(replaced);
            cluster.awaitInSync(TOPIC, 3);
            TestNode node = cluster.node(replaced);
            assertThat(TieredTopics.bytes(shards.resolve("0")) + downloadedBytes(node))
                    .isLessThan(RECORDS * BYTES / 3);
            assertThat(read(node, TOPIC, "client.rack", "rack-" + node.port())).isEqualTo(numbers(0, RECORDS));
            assertThat(downloadedBytes(node))
                    .as("the follower served the consumer")
                    .isGreaterThan(RECORDS * BYTES / 2);

            cluster.take(second).close();
            cluster.await(
                    TOPIC,
                    partition ->
                            partition.leader() != null && partition.leader().id() != second);
            archive(cluster, RECORDS, RECORDS + 20);
            assertThat(read(node, TOPIC)).isEqualTo(numbers(0, RECORDS + 20));
            assertThat(cluster.admin()
                            .listConsumerGroupOffsets("group")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(COMMITTED);
        }
    }

    @Test
    void throttledFollowerCatchesUpWithoutASecondCopy(@TempDir Path directory) throws Exception {
        String[] settings = TieredTopics.settings(directory.resolve("store"), CATCH_UP_RATE + "=131072");
        try (var cluster = TestCluster.inThisJvm(directory, 3, settings)) {
            cluster.createTopic(TOPIC, 1, TIERED);
            cluster.awaitInSync(TOPIC, 3);
            int leader = cluster.leader(TOPIC);
            int slow = leader % 3 + 1;
            cluster.take(slow).close();
            archive(cluster, 0, 20);
            AtomicInteger written = new AtomicInteger(20);
            var started = new FutureTask<>(() -> {
                cluster.start(slow);
                return cluster.node(slow);
            });
            try (var producer = cluster.node(leader).producer()) {
                new Thread(started).start();
                Waits.await("the copy").pollInterval(Duration.ofMillis(50)).until(() -> {
                    write(producer, TOPIC, written.get(), written.incrementAndGet(), BYTES);
                    return started.isDone()
                            && inspect(started.get(), SharedLog::nextLsn).orElse(0L) >= 20;
                });
                write(producer, TOPIC, written.get(), written.addAndGet(40), BYTES);
            }
            TestNode follower = started.get();
            SharedLog copy = inspect(follower, log -> log).orElseThrow();
            long laterLsn = Math.min(
                    inspect(follower, SharedLog::nextLsn).orElseThrow() + 15,
                    inspect(cluster.node(leader), SharedLog::nextLsn).orElseThrow());
            Waits.await("throttled fetches")
                    .until(() -> inspect(follower, SharedLog::nextLsn).orElse(0L) >= laterLsn);

            RawShareMember.configure(cluster.admin(), ConfigResource.Type.BROKER, "", CATCH_UP_RATE, "1000000000");
            cluster.awaitInSync(TOPIC, 3);

            assertThat(inspect(follower, log -> log)).containsSame(copy);
            awaitLocalStart(cluster.admin(), TOPIC, written.get());
        }
    }

    private static <T> Optional<T> inspect(TestNode node, Function<SharedLog, T> read) {
        return NodeInternals.inspect(node.node(), 0, read);
    }

    @Test
    void movedShardKeepsLocalRecordsWhoseObjectsAreCorrupt(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store");
        try (var cluster = TestCluster.inThisJvm(directory, 2, TieredTopics.settings(store))) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(TIERED)))
                    .all()
                    .get();
            cluster.awaitInSync(TOPIC, 1);
            int source = cluster.leader(TOPIC);
            int target = 3 - source;
            archive(cluster, 0, 1);
            cluster.admin()
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("local.retention.ms", "-2"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            Waits.await("the replica keeps the block")
                    .until(() -> TieredTopics.files(cluster.data(source).toFile())
                            .anyMatch(file -> file.getName().endsWith(".blocks")));
            for (File object : TieredTopics.files(store.toFile())
                    .filter(file -> file.getName().endsWith(".segment"))
                    .toList()) {
                Files.write(object.toPath(), new byte[100], StandardOpenOption.WRITE);
            }

            int shard = new TestMoves(cluster.node(source))
                    .relocation(TOPIC, 0)
                    .home()
                    .shardId();
            NodeInternals.submit(
                    cluster.node(source).node(),
                    new Command.MoveShards(List.of(new Command.ShardMove(shard, List.of(target)))));
            cluster.await(
                    TOPIC,
                    partition -> partition.replicas().size() == 1
                            && partition.replicas().get(0).id() == target);

            assertThat(read(cluster.node(target), TOPIC)).containsExactly(0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removedFollowerRepairsTheStoreBeforeItsLogIsDeleted(boolean logFails, @TempDir Path directory)
            throws Exception {
        Path store = directory.resolve("store");
        String[] settings = TieredTopics.settings(
                store, "auto.leader.rebalance.enable=false", "remote.storage.check.bytes.per.second=1");
        try (var cluster = TestCluster.inThisJvm(directory, 3, settings)) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, 1, (short) 2)))
                    .all()
                    .get();
            cluster.awaitInSync(TOPIC, 2);
            int leader = cluster.leader(TOPIC);
            TestMoves moves = new TestMoves(cluster.node(leader));
            ShardImage shard = moves.image()
                    .shard(moves.relocation(TOPIC, 0).home().shardId())
                    .orElseThrow();
            int removed = shard.replicas().get(0) + shard.replicas().get(1) - leader;
            try (var producer = cluster.node(leader).producer()) {
                write(producer, TOPIC, 0, 1, BYTES);
            }
            Waits.await("the follower has applied the upload")
                    .until(() -> NodeInternals.inspect(
                                    cluster.node(removed).node(),
                                    shard.id(),
                                    log -> log.archive().status().objects() > 0)
                            .orElse(false));
            cluster.take(removed).close();
            cluster.awaitInSync(TOPIC, 1);
            NodeInternals.submit(
                    cluster.node(leader).node(),
                    new Command.MoveShards(
                            List.of(new Command.ShardMove(shard.id(), List.of(leader, 6 - leader - removed)))));
            cluster.awaitInSync(TOPIC, 2);
            RawShareMember.configure(
                    cluster.admin(), ConfigResource.Type.TOPIC, TOPIC, "remote.storage.enable", "true");
            RawShareMember.configure(cluster.admin(), ConfigResource.Type.TOPIC, TOPIC, "local.retention.ms", "1");
            for (int id : List.of(leader, 6 - leader - removed)) {
                Waits.await("broker " + id + " has only the index")
                        .until(() -> NodeInternals.inspect(
                                        cluster.node(id).node(),
                                        shard.id(),
                                        log -> log.archive().status().frontierLsn() > 0
                                                && log.archive().localBytes() < BYTES)
                                .orElse(false));
            }
            assertThat(TieredTopics.files(store.toFile())
                            .filter(file -> file.getName().endsWith(".segment")))
                    .isNotEmpty()
                    .allMatch(File::delete);

            // The partition cannot lower its replication factor until its records are readable again.
            moves.submit(TOPIC, 0, new MoveStep.ToReplicationFactor(1));
            Waits.await("the move meets the lost object")
                    .until(() -> NodeInternals.inspect(
                                    cluster.node(leader).node(),
                                    shard.id(),
                                    log -> log.archive().damage().objects() > 0)
                            .orElse(false));
            assertThat(moves.relocation(TOPIC, 0).hasMoved()).isFalse();

            if (logFails) {
                Path unmounted = Files.move(store, directory.resolve("unmounted"));
                cluster.start(removed);
                failAndAwaitReopening(cluster.node(removed), shard.id());
                Files.move(unmounted, store);
            } else {
                cluster.start(removed);
            }

            Waits.await("the log is deleted")
                    .until(() -> !Files.exists(cluster.data(removed).resolve("shards/" + shard.id())));
            moves.awaitState(TOPIC, 0, Relocation::hasMoved);
            assertThat(read(cluster.node(leader), TOPIC)).containsExactly(0);
        }
    }

    private static void failAndAwaitReopening(TestNode node, int shard) {
        SharedLog failed = NodeInternals.inspect(node.node(), shard, log -> log).orElseThrow();
        assertThat(NodeInternals.<Boolean>inspect(node.node(), shard, log -> {
                    throw new IllegalStateException("injected defect");
                }))
                .isEmpty();
        Waits.await("the log is reopened")
                .until(() -> NodeInternals.inspect(node.node(), shard, log -> log != failed)
                        .orElse(false));
    }

    @Test
    void outdatedFollowerRepairsTheStoreBeforeACopyReplacesItsLog(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store");
        String[] settings = TieredTopics.settings(
                store, "remote.storage.check.bytes.per.second=1", "remote.storage.object.bytes=65536");
        try (var cluster = TestCluster.inThisJvm(directory, 3, settings)) {
            cluster.createTopic(TOPIC, 1, Map.of());
            cluster.awaitInSync(TOPIC, 3);
            int leader = cluster.leader(TOPIC);
            int outdated = leader % 3 + 1;
            try (var producer = cluster.node(leader).producer()) {
                write(producer, TOPIC, 0, 1, BYTES);
            }
            Waits.await("the follower has applied the upload")
                    .until(() -> inspect(
                                    cluster.node(outdated),
                                    log -> log.archive().status().objects() > 0)
                            .orElse(false));
            List<File> objects = TieredTopics.files(store.toFile())
                    .filter(file -> file.getName().endsWith(".segment"))
                    .toList();
            cluster.take(outdated).close();
            RawShareMember.configure(
                    cluster.admin(), ConfigResource.Type.TOPIC, TOPIC, "remote.storage.enable", "true");
            RawShareMember.configure(cluster.admin(), ConfigResource.Type.TOPIC, TOPIC, "local.retention.ms", "1");
            archive(cluster, 1, 3);
            for (int id : List.of(leader, 6 - leader - outdated)) {
                Waits.await("broker " + id + " has only the indexes")
                        .until(() -> inspect(
                                        cluster.node(id),
                                        log -> log.archive().status().frontierLsn() > 0
                                                && log.archive().localBytes() < BYTES)
                                .orElse(false));
            }
            for (File object : objects) {
                Files.write(object.toPath(), new byte[100], StandardOpenOption.WRITE);
            }

            cluster.start(outdated);
            cluster.awaitInSync(TOPIC, 3);

            assertThat(read(cluster.node(leader), TOPIC)).isEqualTo(numbers(0, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soleReplicaRepairsItsSegmentFromTheStore(boolean truncated, @TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        String[] settings = TieredTopics.settings(directory.resolve("store"));
        try (TestNode node = TestNode.start(data, settings);
                var admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
            write(producer, TOPIC, 0, 3, BYTES);
            Waits.await("the upload")
                    .until(() -> inspect(node, log -> log.archive().status())
                            .filter(status -> status.objects() > 0 && status.pendingBytes() == 0)
                            .isPresent());
        }
        Path segment = TieredTopics.files(data.resolve("shards/0").toFile())
                .filter(file -> file.getName().endsWith(".log"))
                .max(Comparator.comparingLong(File::length))
                .orElseThrow()
                .toPath();
        if (truncated) {
            DurableFiles.truncate(segment, Files.size(segment) - BYTES / 2);
        } else {
            DurableFiles.overwrite(segment, Files.size(segment) - BYTES / 2, ByteBuffer.allocate(8));
        }

        try (TestNode node = TestNode.start(data, settings)) {
            Waits.await("the repair")
                    .ignoreExceptionsInstanceOf(KafkaException.class)
                    .until(() -> read(node, TOPIC).equals(numbers(0, 3)));
            assertThat(inspect(node, log -> log.damage().describe())).contains("");
        }
    }

    @Test
    void brokerWithoutIndexesStartsDuringAnOutageAndServesAfterIt(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store");
        Path data = directory.resolve("data");
        String[] settings = TieredTopics.settings(store);
        try (TestNode node = TestNode.start(data, settings);
                var admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(TIERED)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets("group", COMMITTED).all().get();
            write(producer, TOPIC, 0, 3, BYTES);
            awaitLocalStart(admin, TOPIC, 3);
        }
        assertThat(TieredTopics.files(data.toFile())
                        .filter(file -> file.getName().startsWith("object-")))
                .isNotEmpty()
                .allMatch(File::delete);
        Path unmounted = Files.move(store, directory.resolve("unmounted"));

        try (TestNode node = TestNode.start(data, settings);
                var admin = node.admin()) {
            Files.move(unmounted, store);

            assertThat(read(node, TOPIC)).isEqualTo(numbers(0, 3));
            assertThat(admin.listConsumerGroupOffsets("group")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(COMMITTED);
        }
    }

    private static long downloadedBytes(TestNode node) {
        return NodeInternals.downloads(node.node()).bytes();
    }

    private static void archive(TestCluster<TestNode> cluster, int from, int to) throws Exception {
        try (var producer = cluster.node(cluster.leader(TOPIC)).producer()) {
            write(producer, TOPIC, from, to, BYTES);
        }
        awaitLocalStart(cluster.admin(), TOPIC, to);
    }
}
