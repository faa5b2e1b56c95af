package io.braid.broker.shard.append;

import static io.braid.broker.shard.ManualShard.assignment;
import static io.braid.broker.shard.ManualShard.firstBatches;
import static io.braid.broker.shard.replica.TestBatches.sequenced;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.ManualShard;
import io.braid.broker.shard.ShardHost;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.log.config.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes wait for rows and flushes without blocking the shard thread, and keep their order. */
@Timeout(120)
class ParkedAppendsTest {
    private static final int PARTITIONS = 400;
    private static final int BATCHES_PER_LEADER = 600;

    private ManualShard one;
    private ManualShard two;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        one = new ManualShard(dir, 1);
        two = new ManualShard(dir, 2);
    }

    @AfterEach
    void close() throws Exception {
        one.close();
        two.close();
    }

    /** Makes broker 1 the only replica, with a record in each partition and an empty cache. */
    private void leadColdShard() throws Exception {
        one.assign(assignment(1, 0, 1));
        var unused = one.append(firstBatches(PARTITIONS));
        one.reopen();
        one.assign(assignment(1, 1, 1));
    }

    private void replicate(int leader, int epoch) {
        one.assign(assignment(leader, epoch, 1, 2));
        two.assign(assignment(leader, epoch, 1, 2));
    }

    private void catchUp(ManualShard follower, ManualShard leader) {
        for (int round = 0; round < 4; round++) {
            var unused = follower.fetchFrom(leader);
            follower.settle();
            leader.settle();
        }
        assertThat(follower.log().nextLsn()).isEqualTo(leader.log().nextLsn());
    }

    private CompletableFuture<Void> transactional(PartitionAppend... batches) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        TransactionalWriter writer = new TransactionalWriter("id", TestBatches.PRODUCER, (short) 1, false);
        one.submit(new AppendTask(
                List.of(batches),
                false,
                Long.MAX_VALUE,
                Optional.of(writer),
                Optional.empty(),
                () -> done.complete(null)));
        return done;
    }

    private void end(int leaderEpoch, long stamp) {
        TransactionEnd end = new TransactionEnd(TestBatches.PRODUCER, (short) 1, true, stamp);
        one.host.transactions().end(leaderEpoch, end, topic -> Durability.replicated(1), one.nowMs, error -> {});
        one.poll();
    }

    @Test
    void onlyTheReaderReadsRunsAndOneJobServesAllQueuedAppends() throws Exception {
        leadColdShard();
        PartitionAppend next = sequenced(3, 1, 1, 0);
        PartitionAppend duplicate = sequenced(300, 0, 1, 0);
        CompletableFuture<Void> done = CompletableFuture.allOf(one.append(next), one.append(duplicate));
        one.poll();
        assertThat(done).isNotDone();
        assertThat(one.reads).hasSize(1);

        one.reads.remove(0).run();
        one.corruptRuns();
        one.poll();

        assertThat(done).isDone();
        assertThat(List.of(next.baseOffset(), duplicate.baseOffset())).containsExactly(1L, 0L);
        assertThat(one.log().stateIsCorrupt()).isFalse();
    }

    @Test
    void cachedAppendOvertakesUnlessItSharesAPartition() throws Exception {
        leadColdShard();
        var unused = one.append(sequenced(1, 1, 1, 0), sequenced(2, 1, 1, 0));
        one.settle();
        PartitionAppend first = sequenced(1, 2, 1, 0);
        PartitionAppend second = sequenced(1, 3, 1, 0);

        CompletableFuture<Void> cold = one.append(first, sequenced(200, 1, 1, 0));
        CompletableFuture<Void> samePartition = one.append(second);
        CompletableFuture<Void> otherPartition = one.append(sequenced(2, 2, 1, 0));
        one.poll();

        assertThat(List.of(cold.isDone(), samePartition.isDone(), otherPartition.isDone()))
                .containsExactly(false, false, true);
        one.settle();
        assertThat(List.of(first.baseOffset(), second.baseOffset())).containsExactly(2L, 3L);
    }

    @Test
    void parkedAppendIsRejectedOnceWhenLeadershipIsLost() throws Exception {
        leadColdShard();
        PartitionAppend parked = sequenced(3, 1, 1, 0);
        List<Errors> responses = new ArrayList<>();
        one.submit(new AppendTask(List.of(parked), false, () -> responses.add(parked.error())));
        one.poll();

        one.assign(assignment(2, 2, 1, 2));
        one.assign(assignment(1, 3, 1));
        one.settle();

        assertThat(responses).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(one.budget.loads()).isZero();
    }

    @Test
    void parkedAppendStaysOutOfAQuiescedLog() throws Exception {
        leadColdShard();
        CompletableFuture<Void> done = one.append(sequenced(3, 1, 1, 0));
        one.poll();

        one.host.appends().quiesce(1000, committed -> {}, one.nowMs);
        one.settle();
        assertThat(done).isNotDone();

        one.host.appends().resume(one.nowMs);
        one.settle();
        assertThat(done).isDone();
    }

    @Test
    void parkedAppendDoesNotReviveADeletedTopic() throws Exception {
        leadColdShard();
        ClusterImage withoutTopic = new LocalController().image();
        PartitionAppend parked =
                sequenced(3, 1, 1, 0).fencedBy(new MetadataFence(withoutTopic.version() + 1, 1, () -> withoutTopic));
        var unused = one.append(parked);
        one.poll();
        one.reads.remove(0).run();

        one.host.onTopicsDeleted(Set.of(TestBatches.TOPIC), one.nowMs);
        one.settle();

        assertThat(parked.error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(one.log().partitions().size()).isZero();
        assertThat(one.log().partitions().cachedRows()).isZero();
    }

    @Test
    void transactionThatEndsWhileAnAppendIsParkedIsJoinedAgain() throws Exception {
        leadColdShard();
        var first = transactional(TestBatches.transactional(1, 1, 0, 1, 0));
        one.settle();
        var parked = transactional(TestBatches.transactional(200, 1, 0, 1, 0));
        one.poll();

        end(1, 1);
        one.stamp = 2;
        one.settle();
        end(1, 1);

        assertThat(List.of(first, parked)).allMatch(CompletableFuture::isDone);
        assertThat(one.log().transactions().openCount())
                .as("the repeated end does not apply to the next transaction")
                .isEqualTo(1);
    }

    @Test
    void transactionsBeyondTheLimitAreRejectedUntilOneEnds() {
        one.budget.limitTo(1 << 30);
        one.transactionLimit.onBudget(0);
        int limit = (int) one.transactionLimit.limit();
        one.assign(assignment(1, 0, 1));
        PartitionAppend[] batches = IntStream.rangeClosed(0, limit)
                .mapToObj(partition -> TestBatches.transactional(partition, 1, 0, 1, 0))
                .toArray(PartitionAppend[]::new);
        PartitionAppend again = TestBatches.transactional(0, 1, 1, 1, 0);

        var unused = CompletableFuture.allOf(transactional(batches), transactional(again));
        one.settle();
        assertThat(batches[limit - 1].error()).isEqualTo(Errors.NONE);
        assertThat(batches[limit].error()).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(again.error()).isEqualTo(Errors.NONE);

        end(0, 1);
        PartitionAppend later = TestBatches.transactional(limit, 1, 0, 1, 0);
        unused = transactional(later);
        one.settle();
        assertThat(later.baseOffset()).isZero();
    }

    @Test
    void appendWaitsForAFlushWithoutAnyTimer() {
        one.assign(assignment(1, 0, 1));
        var unused = one.append(firstBatches(PARTITIONS));
        one.poll();
        CompletableFuture<Void> waiting = one.append(sequenced(0, 1, 1, 0));
        one.poll();
        assertThat(waiting).isNotDone();

        one.settle();

        assertThat(waiting).isDone();
    }

    @Test
    void appendFailsWhileTheFlushAwaitsACommitAndSucceedsAfterIt() {
        replicate(1, 0);
        var unused = one.append(firstBatches(PARTITIONS));
        one.settle();
        PartitionAppend rejected = sequenced(0, 1, 1, 0);
        unused = one.append(rejected);
        one.settle();

        one.advance(ParkedAppends.MAX_FLUSH_WAIT_MS);
        assertThat(rejected.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(rejected.message()).contains("state.cache.heap.percent");

        PartitionAppend retried = sequenced(0, 1, 1, 0);
        unused = one.append(retried);
        catchUp(two, one);
        assertThat(retried.baseOffset()).isEqualTo(1);
    }

    @Test
    void shardWithoutUnflushedChangesDoesNotWaitForAnother() {
        one.assign(assignment(1, 0, 1));
        one.budget.open().report(ManualShard.BUDGET_BYTES, ManualShard.BUDGET_BYTES, true, false);

        for (int sequence = 0; sequence < 3; sequence++) {
            int next = sequence;
            CompletableFuture<Void> done = one.append(IntStream.range(0, 50)
                    .mapToObj(partition -> sequenced(partition, next, 1, 0))
                    .toArray(PartitionAppend[]::new));
            one.settle();
            assertThat(done).isDone();
        }
    }

    @Test
    void followerThatWaitsForAFlushStillLearnsTheCommit() {
        replicate(1, 0);
        one.budget.limitTo(1 << 30);
        var unused = one.append(firstBatches(PARTITIONS));
        one.settle();
        var ignored = two.fetchFrom(one);
        two.settle();
        long before = two.log().nextLsn();
        unused = one.append(sequenced(0, 1, 1, 0));
        one.settle();

        CompletableFuture<FollowerPosition> deferred = two.fetchFrom(one);
        two.settle();

        assertThat(deferred.join().error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(two.log().nextLsn()).isEqualTo(before);
        assertThat(two.log().isFlushBehind()).isFalse();
        catchUp(two, one);
    }

    @Test
    void followerLoadsRowsOnTheReader() throws Exception {
        replicate(1, 0);
        var unused = one.append(firstBatches(PARTITIONS));
        one.settle();
        catchUp(two, one);
        two.reopen();
        two.assign(assignment(1, 0, 1, 2));
        unused = one.append(sequenced(3, 1, 1, 0), sequenced(300, 1, 1, 0));
        one.settle();

        CompletableFuture<FollowerPosition> next = two.fetchFrom(one);
        two.poll();
        assertThat(next).isNotDone();
        two.reads.remove(0).run();
        two.corruptRuns();
        two.poll();

        assertThat(next.join().fetchLsn()).isEqualTo(one.log().nextLsn());
        assertThat(two.log().stateIsCorrupt()).isFalse();
    }

    @Test
    void leaderThatIsRebuiltInTheSameEpochStillRecognizesALateEnd() throws Exception {
        leadColdShard();
        one.stamp = 2;
        var unused = transactional(TestBatches.transactional(1, 1, 0, 1, 0));
        one.settle();
        one.corruptRuns();
        PartitionAppend failed = sequenced(300, 1, 1, 0);
        unused = one.append(failed);
        one.settle();
        one.advance(100);
        assertThat(failed.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(one.host.awaitsRebuild()).isTrue();

        ShardHost corrupt = one.reopen();
        assertThat(one.host.assignAfter(Optional.of(corrupt), assignment(1, 1, 1), one.nowMs))
                .isTrue();
        end(1, 1);

        assertThat(one.log().transactions().openCount()).isEqualTo(1);
    }

    /** Pipelines appends while reads, flushes and fetches complete in random order and the leader changes. */
    @Test
    void randomScheduleKeepsEveryPartitionInOrder() {
        Random random = new Random(1);
        int[] sequences = new int[PARTITIONS];
        for (int epoch = 0; epoch < 2; epoch++) {
            ManualShard leader = epoch == 0 ? one : two;
            ManualShard follower = epoch == 0 ? two : one;
            replicate(leader.brokerId, epoch);
            List<PartitionAppend> sent = new ArrayList<>();
            List<Long> offsets = new ArrayList<>();
            List<CompletableFuture<Void>> responses = new ArrayList<>();
            while (sent.size() < BATCHES_PER_LEADER || !responses.stream().allMatch(CompletableFuture::isDone)) {
                ManualShard either = random.nextBoolean() ? leader : follower;
                int step = random.nextInt(6);
                if (step == 0 && sent.size() < BATCHES_PER_LEADER) {
                    int from = sent.size();
                    random.ints(0, random.nextBoolean() ? 8 : PARTITIONS)
                            .distinct()
                            .limit(1 + random.nextInt(8))
                            .forEach(partition -> {
                                offsets.add((long) sequences[partition]);
                                sent.add(sequenced(partition, sequences[partition]++, 1, 0));
                            });
                    responses.add(leader.append(sent.subList(from, sent.size()).toArray(PartitionAppend[]::new)));
                } else if (step == 1 && !either.reads.isEmpty()) {
                    either.reads.remove(random.nextInt(either.reads.size())).run();
                } else if (step == 2 && !either.background.isEmpty()) {
                    either.background.remove().run();
                } else if (step == 3 && random.nextInt(4) == 0) {
                    var unused = follower.fetchFrom(leader);
                } else if (step == 4) {
                    either.advance(5);
                }
            }
            assertThat(IntStream.range(0, sent.size()))
                    .allMatch(i -> sent.get(i).baseOffset() == offsets.get(i));
            leader.settle();
            catchUp(follower, leader);
        }
        for (ManualShard shard : List.of(one, two)) {
            assertThat(shard.counters.parkedForLoad().sum()).isPositive();
            assertThat(shard.log().partitions().cachedRows()).isLessThan(PARTITIONS);
        }
    }
}
