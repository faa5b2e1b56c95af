package io.braid.broker.shard;

import static io.braid.broker.shard.TwoBrokers.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.LogConfig;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.SegmentStore;
import io.braid.log.store.StoreException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shard whose recovery cannot read the object store stays offline and is retried. */
@Timeout(120)
class DeferredRecoveryTest {
    private final AtomicInteger failures = new AtomicInteger();
    private TwoBrokers brokers;
    private volatile boolean down;
    private volatile long timeoutMs;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
        brokers.replicateUntil(brokers.append(TestBatches.plain(0, 1, 2)));
        brokers.segments = file -> {
            if (down) {
                failures.incrementAndGet();
                brokers.skippedMs.addAndGet(timeoutMs);
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "the store is down");
            }
            return SegmentStore.LOCAL.open(file);
        };
    }

    @AfterEach
    void close() throws Exception {
        brokers.close();
    }

    private void restartFollower() throws Exception {
        brokers.follower = brokers.reopen(brokers.follower, brokers.followerId(), LogConfig.defaults());
        brokers.apply();
    }

    private void pollUntil(Callable<Boolean> condition) {
        WAIT.until(() -> {
            brokers.leader.pollDirectories();
            brokers.follower.pollDirectories();
            return condition.call();
        });
    }

    private ShardImage shard() {
        return brokers.controller.image().shard(brokers.shard).orElseThrow();
    }

    private void rejoinAfterOutage() throws Exception {
        pollUntil(() -> shard().isr().size() == 1);
        brokers.apply();
        down = false;
        pollUntil(() -> brokers.position().follows());
        brokers.awaitInSync(2);
        assertThat(brokers.follower.recovering()).isZero();
        assertThat(brokers.partitions(brokers.follower)).isOne();
    }

    @Test
    void leaderHandsOverAndRejoinsAfterTheOutage() throws Exception {
        int id = brokers.leaderId();
        down = true;
        brokers.leader = brokers.reopen(brokers.leader, id, LogConfig.defaults());
        brokers.apply();
        assertThat(brokers.leader.recovering()).isOne();

        pollUntil(() -> brokers.leaderId() != id);
        brokers.swap();
        brokers.apply();

        rejoinAfterOutage();
    }

    @Test
    void withdrawnFollowerRejoinsOnlyAfterANewFetch() throws Exception {
        int id = brokers.followerId();
        CompletableFuture<FetchResult> waiting = brokers.waitingFetch(
                brokers.position().fetch(id, brokers.brokerEpochs[id], 1 << 20), (shard, epoch, lsn) -> {});
        down = true;
        restartFollower();
        pollUntil(() -> shard().isr().size() == 1);
        brokers.apply();

        assertThat(waiting.get().error()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        rejoinAfterOutage();
    }

    @Test
    void shardThatMovesAwayIsKeptDuringTheOutage() throws Exception {
        down = true;
        restartFollower();
        Path files = brokers.data(brokers.followerId()).resolve("shards/" + brokers.shard);
        assertThat(brokers.follower.recovering()).isOne();
        moveOffTheFollower();
        brokers.apply();
        int before = failures.get();

        pollUntil(() -> failures.get() > before);
        assertThat(files).exists();

        down = false;
        verifyRemainingReplicas();
        pollUntil(() -> !Files.exists(files));
        assertThat(brokers.follower.recovering()).isZero();
    }

    @Test
    void removedReplicaStaysWhileItsShardHasNoLeader() throws Exception {
        Path files = brokers.data(brokers.followerId()).resolve("shards/" + brokers.shard);
        int leader = brokers.leaderId();
        moveOffTheFollower();
        for (int id : List.of(3, leader)) {
            brokers.controller.apply(new Command.FenceBroker(id, brokers.brokerEpochs[id]));
        }
        assertThat(shard().leader()).isEqualTo(ShardImage.NO_LEADER);
        brokers.apply();
        assertThat(files).exists();

        brokers.controller.apply(new Command.UnfenceBroker(leader, brokers.brokerEpochs[leader]));
        brokers.apply();
        assertThat(files).exists();
        verifyRemainingReplicas();
        pollUntil(() -> !Files.exists(files));
    }

    private void verifyRemainingReplicas() {
        ShardReplication removed = brokers.follower.replication();
        pollUntil(() -> !removed.unverifiedRemovals().isEmpty());
        removed.unverifiedRemovals().forEach(removed::onRemovalVerified);
    }

    private void moveOffTheFollower() {
        int leader = brokers.leaderId();
        List<Integer> target = List.of(leader, 3);
        brokers.register(3);
        brokers.controller.apply(new Command.MoveShards(List.of(new Command.ShardMove(brokers.shard, target))));
        brokers.controller.apply(new Command.AlterShard(
                leader,
                brokers.brokerEpochs[leader],
                brokers.shard,
                shard().leaderEpoch(),
                shard().version(),
                target.stream()
                        .map(id -> new Command.InSyncReplica(id, brokers.brokerEpochs[id]))
                        .toList()));
        assertThat(shard().replicas()).isEqualTo(target);
    }

    @Test
    void startDoesNotWaitForATimeoutPerShard() throws Exception {
        int other = brokers.shard + 1000;
        Files.createDirectories(brokers.data(brokers.followerId()).resolve("shards/" + other));
        down = true;
        timeoutMs = OpenShards.MAX_STORE_WAIT_MS;
        brokers.follower = brokers.reopen(brokers.follower, brokers.followerId(), LogConfig.defaults());

        assertThat(brokers.follower.recovering()).isEqualTo(2);
        pollUntil(() -> brokers.follower.ids().equals(List.of(other)));
    }

    @Test
    void installedSnapshotIsOpenedAfterTheOutage() throws Exception {
        restartFollower();
        var taken = brokers.follower.inspect(brokers.shard, log -> log.snapshot());
        int epoch = shard().leaderEpoch();
        ShardReplication replication = brokers.follower.replication();
        try (LogSnapshot snapshot = taken.get().orElseThrow();
                SnapshotInstall install = replication.beginInstall(brokers.shard, snapshot.manifest())) {
            while (install.next().isPresent()) {
                SnapshotFile file = install.next().get();
                ByteBuffer contents = ByteBuffer.allocate((int) file.length());
                snapshot.read(file.name(), 0, contents);
                install.write(0, contents.flip());
            }
            down = true;
            assertThatThrownBy(() -> replication.finishInstall(brokers.shard, install, epoch, () -> true))
                    .isInstanceOf(StoreException.class);
        }

        rejoinAfterOutage();
    }
}
