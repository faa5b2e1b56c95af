package io.braid.broker.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.TwoBrokers;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.transaction.Joined;
import io.braid.controller.Command;
import io.braid.image.placement.ShardImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An empty topic that is being deleted rejects writes until it is deleted or reopened. */
@Timeout(120)
class ClosedTopicsTest {
    @TempDir
    Path dir;

    private TwoBrokers brokers;

    @BeforeEach
    void start() throws Exception {
        brokers = new TwoBrokers(dir);
    }

    @AfterEach
    void stop() throws Exception {
        brokers.close();
    }

    private ShardImage shard() {
        return brokers.controller.image().shard(brokers.shard).orElseThrow();
    }

    private static boolean forLong(long ends) {
        return ends >= 0;
    }

    private DeletionOwner decider() {
        return decider(5);
    }

    private DeletionOwner decider(int attempt) {
        return new DeletionOwner(brokers.shard, shard().leaderEpoch(), attempt);
    }

    private int close(Shards at, DeletionOwner decider, LongPredicate due) throws Exception {
        return at.closeEmpty(brokers.shard, TestBatches.TOPIC, decider, due, brokers.controller::image)
                .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private Errors write() throws Exception {
        return write(TestBatches.plain(0, 1, 0));
    }

    private Errors write(PartitionAppend batch) throws Exception {
        CompletableFuture<PartitionAppend> done = brokers.append(batch);
        return done.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS).error();
    }

    private boolean sweep() throws Exception {
        return brokers.leader.sweepClosed(brokers.controller.image()).get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    @Test
    void rejectsWritesUntilReopened() throws Exception {
        assertThat(close(brokers.follower, decider(), ClosedTopicsTest::forLong))
                .isEqualTo(-1);
        assertThat(close(brokers.leader, decider(), ends -> false)).isEqualTo(-1);
        assertThat(write0AndDelete()).isEqualTo(Errors.NONE);

        assertThat(close(brokers.leader, decider(), ends -> ends == 1)).isEqualTo(shard().leaderEpoch());
        assertThat(write()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        brokers.leader.reopen(brokers.shard, TestBatches.TOPIC, decider(4)).join();
        assertThat(write()).as("an earlier attempt").isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(sweep()).isTrue();
        brokers.leader.reopen(brokers.shard, TestBatches.TOPIC, decider()).join();
        assertThat(write()).isEqualTo(Errors.NONE);
        assertThat(close(brokers.leader, decider(), ClosedTopicsTest::forLong))
                .as("not empty")
                .isEqualTo(-1);
    }

    /** Leaves the partition empty, with an end offset above 0. */
    private Errors write0AndDelete() throws Exception {
        Errors error = write();
        CompletableFuture<Errors> moved = new CompletableFuture<>();
        while (!moved.isDone()) {
            brokers.replicate();
            CompletableFuture<Errors> response = new CompletableFuture<>();
            brokers.leader.moveLogStart(
                    brokers.shard, TestBatches.TOPIC, 0, 1, (outcome, logStart) -> response.complete(outcome));
            brokers.replicateUntil(response);
            if (response.get() == Errors.NONE) {
                moved.complete(response.get());
            }
        }
        return error;
    }

    @Test
    void reopensWhenTheDeletionOwnerLosesItsEpoch() throws Exception {
        DeletionOwner removed = new DeletionOwner(brokers.shard, shard().leaderEpoch() - 1, 5);
        assertThat(close(brokers.leader, removed, ClosedTopicsTest::forLong)).isEqualTo(-1);

        DeletionOwner decider = decider();
        assertThat(close(brokers.leader, decider, ClosedTopicsTest::forLong)).isNotNegative();
        assertThat(sweep()).isTrue();
        brokers.elect(brokers.followerId());
        assertThat(sweep()).as("the deletion owner has lost its epoch").isFalse();
    }

    @Test
    void lateRequestDoesNotCloseTheTopic() throws Exception {
        brokers.leader.reopen(brokers.shard, TestBatches.TOPIC, decider(5)).join();
        assertThat(close(brokers.leader, decider(5), ClosedTopicsTest::forLong)).isEqualTo(-1);
        assertThat(close(brokers.leader, decider(6), ClosedTopicsTest::forLong)).isNotNegative();
    }

    @Test
    void lateAttemptCannotReopenATopicThatALaterAttemptClosed() throws Exception {
        assertThat(close(brokers.leader, decider(6), ClosedTopicsTest::forLong)).isNotNegative();
        assertThat(close(brokers.leader, decider(5), ClosedTopicsTest::forLong)).isEqualTo(-1);
        brokers.leader.reopen(brokers.shard, TestBatches.TOPIC, decider(5)).join();
        assertThat(write()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void batchThatWaitsForTheCoordinatorIsRejectedAfterItsTopicWasDeleted() throws Exception {
        CompletableFuture<Joined> joined = new CompletableFuture<>();
        brokers.joined = joined;
        PartitionAppend batch = TestBatches.transactional(0, 0, 0, 1, 0).fencedBy(fence());
        CompletableFuture<Errors> done = new CompletableFuture<>();
        TransactionalWriter writer = new TransactionalWriter("t", TestBatches.PRODUCER, (short) 0, false);
        brokers.leader.append(
                brokers.shard,
                new AppendTask(
                        List.of(batch),
                        false,
                        Long.MAX_VALUE,
                        Optional.of(writer),
                        Optional.empty(),
                        () -> done.complete(batch.error())));

        assertThat(close(brokers.leader, decider(), ClosedTopicsTest::forLong)).isNotNegative();
        brokers.controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named("t"))));
        assertThat(sweep()).isFalse();
        joined.complete(new Joined(Errors.NONE, 1));

        assertThat(done.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(brokers.partitions(brokers.leader)).isZero();
    }

    /** The next leader would delete the data of a topic that was created after its election. */
    @Test
    void formerLeaderRejectsABatchThatWasValidatedAfterTheElection() throws Exception {
        MetadataFence before = fence();
        brokers.elect(brokers.followerId());

        assertThat(write(TestBatches.plain(0, 1, 0).fencedBy(before))).isEqualTo(Errors.NONE);
        assertThat(write(TestBatches.plain(0, 1, 0).fencedBy(fence()))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    private MetadataFence fence() {
        return MetadataFence.of(brokers.controller.image(), brokers.shard, brokers.controller::image);
    }

    @Test
    void deletedTopicIsForgotten() throws Exception {
        assertThat(close(brokers.leader, decider(), ClosedTopicsTest::forLong)).isNotNegative();
        brokers.controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named("t"))));
        assertThat(sweep()).isFalse();
    }
}
