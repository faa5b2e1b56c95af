package io.braid.broker.shard;

import static io.braid.broker.shard.TwoBrokers.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.log.config.Durability;
import io.braid.log.config.LogConfig;
import io.braid.log.state.StateBudget;
import io.braid.protocol.invariant.Invariants;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shard whose state is corrupt, on disk or in memory, rebuilds it from its log while the broker keeps running. */
@Timeout(120)
class ShardRebuildsTest {
    private TwoBrokers brokers;
    private int corruptId;

    @BeforeEach
    void openWithColdRows(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
        corruptId = brokers.leaderId();
        CompletableFuture<Void> done = new CompletableFuture<>();
        brokers.leader.append(
                brokers.shard, new AppendTask(List.of(ManualShard.firstBatches(400)), true, () -> done.complete(null)));
        brokers.replicateUntil(done);
        brokers.leader =
                brokers.reopen(brokers.leader, corruptId, LogConfig.defaults().withState(new StateBudget(1 << 20)));
        brokers.apply();
    }

    @AfterEach
    void close() throws Exception {
        brokers.close();
    }

    private PartitionAppend write(PartitionAppend batch) throws Exception {
        return brokers.append(batch).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private int leaderEpoch() {
        return brokers.controller.image().shard(brokers.shard).orElseThrow().leaderEpoch();
    }

    private void corrupt() throws Exception {
        ManualShard.corruptRuns(brokers.data(corruptId));
        assertThat(write(TestBatches.sequenced(300, 1, 1, 0)).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void lastReplicaInSyncLeadsAgainAndKeepsItsProducersAndClosedTopics() throws Exception {
        brokers.controller.apply(
                new Command.FenceBroker(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()]));
        brokers.apply();
        int epoch = leaderEpoch();
        Uuid empty = new Uuid(9, 9);
        DeletionOwner owner = new DeletionOwner(brokers.shard, epoch, 1);
        assertThat(brokers.leader
                        .closeEmpty(brokers.shard, empty, owner, ends -> true, brokers.controller::image)
                        .join())
                .isEqualTo(epoch);

        corrupt();
        WAIT.until(() -> {
            brokers.leader.pollDirectories();
            return brokers.leader.counters().rebuilds().sum() > 0 && brokers.leader.acceptsWrites(brokers.shard, epoch);
        });

        assertThat(write(TestBatches.sequenced(300, 0, 1, 0)).baseOffset())
                .as("a duplicate")
                .isZero();
        assertThat(write(TestBatches.sequenced(300, 1, 1, 0)).baseOffset()).isEqualTo(1);
        assertThat(write(new PartitionAppend(
                                empty, 0, TestBatches.plain(0, 1, 0).batch(), Durability.NONE, -1))
                        .error())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void exceptionFailsItsCallerAndTheWaitingWritesAndTheShardRecovers() throws Exception {
        CompletableFuture<PartitionAppend> waiting = brokers.append(TestBatches.sequenced(300, 1, 1, 2));
        WAIT.until(() -> brokers.leader.statuses().join().stream().anyMatch(one -> one.nextLsn() > one.commitLsn()));

        assertThat(throwOnShardThread()).isEqualTo(-1);

        assertThat(waiting.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(brokers.leader.counters().defects().sum()).isOne();
        WAIT.until(() -> brokers.leaderId() != corruptId);
        brokers.swap();
        brokers.apply();
        WAIT.until(() -> {
            brokers.follower.pollDirectories();
            return brokers.position().follows();
        });
        brokers.awaitInSync(2);
        assertThat(brokers.partitions(brokers.follower)).isEqualTo(400);
    }

    @Test
    void lastReplicaInSyncDiscardsItsMemoryAfterAnExceptionAndPausesBeforeItsNextRecovery() throws Exception {
        brokers.controller.apply(
                new Command.FenceBroker(brokers.followerId(), brokers.brokerEpochs[brokers.followerId()]));
        brokers.apply();
        assertThat(write(TestBatches.sequenced(300, 1, 1, 0)).baseOffset()).isEqualTo(1);

        var inspected = brokers.leader.inspect(brokers.shard, log -> {
            Uuid id = TestBatches.TOPIC;
            int row = log.partitions().find(id.getMostSignificantBits(), id.getLeastSignificantBits(), 300);
            log.partitions().setNextOffset(row, 77);
            Invariants.check(false, "planted");
            return row;
        });
        assertThat(inspected.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)).isEmpty();
        awaitRecovery(1);
        assertThat(write(TestBatches.sequenced(300, 2, 1, 0)).baseOffset()).isEqualTo(2);

        throwOnShardThread();
        WAIT.until(() -> brokers.leader.open().find(brokers.shard).awaitsRebuild());
        brokers.leader.pollDirectories();
        assertThat(brokers.leader.open().find(brokers.shard).isDefective()).isTrue();
        brokers.skippedMs.addAndGet(ShardRebuilds.DEFECT_INTERVAL_MS);
        awaitRecovery(2);
        assertThat(write(TestBatches.sequenced(300, 3, 1, 0)).baseOffset()).isEqualTo(3);
    }

    private int throwOnShardThread() throws Exception {
        DeletionOwner owner = new DeletionOwner(brokers.shard, leaderEpoch(), 1);
        LongPredicate defect = ends -> {
            throw new NullPointerException("planted");
        };
        return brokers.leader
                .closeEmpty(brokers.shard, new Uuid(9, 9), owner, defect, brokers.controller::image)
                .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private void awaitRecovery(int defects) {
        WAIT.until(() -> {
            brokers.leader.pollDirectories();
            ShardHost host = brokers.leader.open().find(brokers.shard);
            return brokers.leader.counters().defects().sum() == defects
                    && host != null
                    && !host.isDefective()
                    && brokers.leader.acceptsWrites(brokers.shard, leaderEpoch());
        });
    }

    @Test
    void onlyAWorkingLeaderOffersItsLogForACopy() throws Exception {
        assertThat(offersItsLog(brokers.leader)).isTrue();
        assertThat(offersItsLog(brokers.follower)).isFalse();

        corrupt();

        assertThat(offersItsLog(brokers.leader)).isFalse();
    }

    private boolean offersItsLog(Shards broker) throws Exception {
        try {
            broker.replication()
                    .snapshot(brokers.shard, false)
                    .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)
                    .close();
            return true;
        } catch (ExecutionException e) {
            return !(e.getCause() instanceof NotLeaderOrFollowerException);
        }
    }

    @Test
    void leaderHandsOverAndRejoinsAsAFollower() throws Exception {
        corrupt();
        WAIT.until(() -> brokers.leaderId() != corruptId);
        brokers.swap();
        brokers.apply();
        assertThat(write(TestBatches.sequenced(300, 1, 1, 0)).baseOffset()).isEqualTo(1);

        WAIT.until(() -> {
            brokers.follower.pollDirectories();
            return brokers.position().follows();
        });

        brokers.awaitInSync(2);
        assertThat(brokers.partitions(brokers.follower)).isEqualTo(400);
    }
}
