package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.log.config.FlushMode;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.EntryType;
import io.braid.protocol.AppendCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the leader manually on an in-memory log. Broker 1 leads. */
class LeadingReplicaTest {
    private final ReplicaFixture f = new ReplicaFixture();
    private final MemoryStore store = new MemoryStore();
    private final ShardReplica leader = ReplicaFixture.replica(1, store);

    private void lead(int epoch, Integer... inSync) throws Exception {
        leader.assign(f.assignment(1, epoch, inSync), f.nowMs);
        leader.advanceCommit();
    }

    // ---- epoch start

    @Test
    void shardWithoutEntriesGetsNoEpochStartUntilTheFirstAppend() throws Exception {
        lead(5, 1, 2, 3);

        assertThat(store.nextLsn()).isZero();
        f.write(leader, TestBatches.plain(0, 1, 0));
        assertThat(store.entries().get(0).type()).isSameAs(EntryType.EPOCH_START);
        assertThat(store.nextLsn()).isEqualTo(2);
    }

    @Test
    void newLeaderOfAShardWithEntriesAppendsItsEpochStartOnce() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));

        lead(6, 1);
        lead(6, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));

        assertThat(store.entries().stream().filter(e -> e.type() == EntryType.EPOCH_START))
                .extracting(MemoryStore.Entry::epoch)
                .containsExactly(5, 6);
        assertThat(store.entries().get(2).type()).isSameAs(EntryType.EPOCH_START);
    }

    @Test
    void leaderIsSettledOnceTheStartOfItsEpochIsCommitted() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        lead(6, 1, 2);

        assertThat(leader.settled()).isFalse();
        f.request(leader, f.fetch(2, 6, 2, 5));
        assertThat(leader.settled()).isFalse();
        f.request(leader, f.fetch(2, 6, 3, 6));

        assertThat(leader.settled()).isTrue();
    }

    /** Erasures wait until the log knows its commit LSN, and no epoch start advances that of an only replica. */
    @Test
    void onlyReplicaPassesTheCommitLsnToALogWhoseEntriesHaveExpired() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        store.expireAll();

        ShardReplica restarted = ReplicaFixture.replica(1, store.reopened());
        restarted.assign(
                new ShardAssignment(
                        0, 1, 6, 9, List.of(new ShardAssignment.Replica(1, 1, true, false)), List.of(1), 9, 1, -1),
                f.nowMs);
        restarted.advanceCommit();

        assertThat(store.committed()).isEqualTo(store.nextLsn());
    }

    @Test
    void leaderThatRestartedDoesNotGuessHighWatermarks() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 4, 0));
        MemoryStore disk = store.reopened();
        ShardReplica again = ReplicaFixture.replica(1, disk);
        again.assign(f.assignment(1, 6, 1, 2), f.nowMs);
        disk.force();
        again.advanceCommit();
        int row = again.find(TestBatches.TOPIC, 0);

        assertThat(again.highWatermarksKnown()).isFalse();
        assertThat(again.highWatermark(row)).isZero();
        f.request(again, f.fetch(2, 6, 2, 5));

        assertThat(again.highWatermarksKnown()).isTrue();
        assertThat(again.highWatermark(row)).isEqualTo(4);
    }

    @Test
    void afterARestartReadersLookUpLogStartsOnlyWhereOneWasMoved() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 4, 0));
        ShardReplica again = ReplicaFixture.replica(1, store.reopened());
        assertThat(again.logStartsTakenBelow()).isZero();

        again.assign(f.assignment(1, 6, 1), f.nowMs);
        again.advanceCommit();
        again.appendLogStart(TestBatches.TOPIC, 0, 2, f.nowMs);
        assertThat(ReplicaFixture.replica(1, store.reopened()).logStartsTakenBelow())
                .isEqualTo(store.nextLsn());
    }

    @Test
    void readersAreNotifiedOfKnownHighWatermarksWithoutAnAppend() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 4, 0));
        AtomicInteger told = new AtomicInteger();
        CommitListener listener = new CommitListener() {
            @Override
            public void onAdvance(int partitionRow, int bytes) {}

            @Override
            public void onHighWatermarksKnown() {
                told.incrementAndGet();
            }
        };
        ReplicaConfig config = new ReplicaConfig(1, FlushMode.REPLICATED, 10_000);
        MemoryStore disk = store.reopened();
        ShardReplica again = new ShardReplica(0, config, disk, listener);
        again.assign(f.assignment(1, 6, 1, 2), f.nowMs);
        disk.force();
        again.advanceCommit();
        assertThat(told).hasValue(0);

        f.request(again, f.fetch(2, 6, 2, 5));
        assertThat(told).hasValue(1);

        f.request(again, f.fetch(2, 6, 3, 6));
        assertThat(told).as("once").hasValue(1);
    }

    // ---- commit

    @Test
    void entryIsCommittedWhenEveryMemberHasIt() throws Exception {
        lead(5, 1, 2, 3);
        PartitionAppend a = f.write(leader, TestBatches.plain(0, 3, 2));
        int row = leader.find(TestBatches.TOPIC, 0);

        f.request(leader, f.fetch(2, 5, 2, 5));
        assertThat(leader.commitLsn()).isZero();
        assertThat(leader.highWatermark(row)).isZero();
        f.request(leader, f.fetch(3, 5, 1, 5));
        assertThat(leader.commitLsn()).isEqualTo(1);
        f.request(leader, f.fetch(3, 5, 2, 5));

        assertThat(leader.commitLsn()).isEqualTo(a.ackLsn());
        assertThat(leader.highWatermark(row)).isEqualTo(3);
    }

    @Test
    void proposedMemberIsRequiredBeforeTheProposalIsCommitted() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        Command.AlterShard proposal = leader.proposal(f.nowMs).orElseThrow();

        f.write(leader, TestBatches.plain(0, 1, 0));

        assertThat(proposal.inSync())
                .containsExactly(new Command.InSyncReplica(1, 11), new Command.InSyncReplica(2, 12));
        assertThat(leader.commitLsn()).isEqualTo(2);
        f.request(leader, f.fetch(2, 5, 3, 5));
        assertThat(leader.commitLsn()).isEqualTo(3);
    }

    @Test
    void removalTakesEffectOnlyOnceTheImageShowsIt() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        f.nowMs += ReplicaFixture.LAG_MS + 1;
        Command.AlterShard proposal = leader.proposal(f.nowMs).orElseThrow();

        leader.onProposalResult(proposal, Errors.NONE, f.nowMs);
        leader.advanceCommit();
        assertThat(leader.commitLsn()).isZero();
        lead(5, 1);

        assertThat(proposal.inSync()).containsExactly(new Command.InSyncReplica(1, 11));
        assertThat(leader.commitLsn()).isEqualTo(2);
    }

    @Test
    void commitLsnNeverDecreases() throws Exception {
        lead(5, 1);
        f.write(leader, TestBatches.plain(0, 1, 0));

        lead(5, 1, 2, 3);

        assertThat(leader.commitLsn()).isEqualTo(2);
        assertThat(leader.highWatermark(leader.find(TestBatches.TOPIC, 0))).isEqualTo(1);
    }

    @Test
    void highWatermarkStaysCorrectWhenTheIsrShrinksToOne() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 2, 0));
        leader.assign(f.assignment(1, 5, 1), f.nowMs);
        f.write(leader, TestBatches.plain(0, 2, 0));
        int row = leader.find(TestBatches.TOPIC, 0);

        assertThat(leader.commitLsn()).isEqualTo(3);
        assertThat(leader.highWatermark(row)).isEqualTo(4);
        f.write(leader, TestBatches.plain(0, 2, 0));
        assertThat(leader.highWatermark(row)).isEqualTo(6);
    }

    // ---- acknowledgements

    @Test
    void tooFewInSyncReplicasFailBeforeAndAfterTheAppend() throws Exception {
        lead(5, 1, 2);
        PartitionAppend before = f.write(leader, TestBatches.plain(0, 1, 3));
        PartitionAppend after = f.write(leader, TestBatches.plain(0, 1, 2));
        lead(5, 1);
        leader.complete(after);

        assertThat(before.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(after.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }

    @Test
    void duplicateWaitsUntilItsOriginalIsCommitted() throws Exception {
        lead(5, 1, 2);
        PartitionAppend original = f.write(leader, TestBatches.sequenced(0, 0, 3, 2));
        PartitionAppend duplicate = f.write(leader, TestBatches.sequenced(0, 0, 3, 2));

        assertThat(duplicate.baseOffset()).isEqualTo(original.baseOffset());
        assertThat(duplicate.ackLsn()).isGreaterThan(leader.commitLsn()).isGreaterThanOrEqualTo(original.ackLsn());
        assertThat(store.nextLsn()).isEqualTo(2);
    }

    @Test
    void threeReplicasRequireTwoInSyncByDefault() throws Exception {
        lead(5, 1);
        assertThat(f.write(leader, TestBatches.flushed(0)).error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(f.write(leader, TestBatches.plain(0, 1, 1)).error()).isEqualTo(Errors.NONE);

        lead(5, 1, 2);
        assertThat(f.write(leader, TestBatches.flushed(0)).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void minInSyncReplicasIsCappedAtTheReplicaCount() throws Exception {
        lead(5, 1, 2, 3);
        PartitionAppend all = f.write(leader, TestBatches.plain(0, 1, 5));
        lead(5, 1, 2);
        PartitionAppend two = f.write(leader, TestBatches.plain(0, 1, 5));

        assertThat(all.error()).isEqualTo(Errors.NONE);
        assertThat(two.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        leader.complete(all);
        assertThat(all.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }

    @Test
    void replicasThatAMoveAddsDoNotRaiseTheCap() throws Exception {
        ShardAssignment three = f.assignment(1, 5, 1);
        leader.assign(
                new ShardAssignment(
                        0, 1, 5, three.version(), three.replicas(), List.of(1), three.metadataVersion(), 1, -1),
                f.nowMs);

        assertThat(f.write(leader, TestBatches.plain(0, 1, 2)).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void unknownProducerContinuesAtItsSequenceOnTheSecondAttempt() throws Exception {
        lead(5, 1);
        afterAWhile();
        assertThat(send(5, 8)).containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        PartitionAppend first = f.write(leader, TestBatches.sequenced(0, 5, 3, 1));
        PartitionAppend next = f.write(leader, TestBatches.sequenced(0, 8, 3, 1));
        PartitionAppend neverHere = f.write(leader, TestBatches.sequenced(0, 2, 3, 1));

        assertThat(first.baseOffset()).isZero();
        assertThat(next.baseOffset()).isEqualTo(3);
        assertThat(neverHere.error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(neverHere.logStartOffset()).isZero();
    }

    @Test
    void batchAfterARejectedFirstOneWaitsForItsRetry() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 1, 0));
        lead(5, 1);
        afterAWhile();
        PartitionAppend rejected = f.write(leader, TestBatches.sequenced(0, 0, 3, 2));
        PartitionAppend tooEarly = f.write(leader, TestBatches.sequenced(0, 3, 3, 1));
        PartitionAppend elsewhere = f.write(leader, TestBatches.sequenced(1, 0, 3, 1));
        PartitionAppend again = f.write(leader, TestBatches.sequenced(0, 0, 3, 1));
        PartitionAppend next = f.write(leader, TestBatches.sequenced(0, 3, 3, 1));

        assertThat(rejected.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(tooEarly.error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(elsewhere.error()).isEqualTo(Errors.NONE);
        assertThat(again.error()).isEqualTo(Errors.NONE);
        assertThat(again.baseOffset()).isEqualTo(1);
        assertThat(next.baseOffset()).isEqualTo(4);
    }

    /** The client's first batch was in flight to the former leader when it sent the second one to this leader. */
    @Test
    void secondBatchDoesNotOvertakeTheFirstAfterAChangeOfLeader() throws Exception {
        lead(5, 1);
        PartitionAppend second = f.write(leader, TestBatches.sequenced(0, 3, 3, 1));
        PartitionAppend first = f.write(leader, TestBatches.sequenced(0, 0, 3, 1));
        PartitionAppend again = f.write(leader, TestBatches.sequenced(0, 3, 3, 1));

        assertThat(second.error()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(first.baseOffset()).isZero();
        assertThat(again.baseOffset()).isEqualTo(3);
    }

    /** The first batch failed before it reached the shard. Its sequence is not 0 if the topic was re-created. */
    @ParameterizedTest
    @ValueSource(ints = {0, 57, Integer.MAX_VALUE - 1})
    void laterBatchesNeverOvertakeAFirstBatchThatTheShardHasNotSeen(int first) throws Exception {
        lead(5, 1);
        afterAWhile();
        f.write(leader, TestBatches.plain(0, 1, 0));
        int second = SequenceCheck.next(first, 3);
        int third = SequenceCheck.next(first, 6);

        assertThat(send(second, third)).containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        if (first != 0) {
            assertThat(send(first, second, third)).containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        }
        assertThat(send(first, second, third)).containsOnly(Errors.NONE);
        assertThat(store.partitions().nextOffset(leader.find(TestBatches.TOPIC, 0)))
                .isEqualTo(10);
    }

    @Test
    void retryProvesNothingAfterBatchesWereDroppedOrTheLeaderChanged() throws Exception {
        lead(5, 1);
        afterAWhile();
        send(3);
        leader.onBatchesDropped();
        assertThat(send(3)).containsExactly(Errors.NOT_ENOUGH_REPLICAS);

        lead(6, 1);
        assertThat(send(3, 3)).containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(send(0, 3)).containsOnly(Errors.NONE);
    }

    @Test
    void morePartitionsThanProbesAreAllAcceptedEventually() throws Exception {
        lead(5, 1);
        afterAWhile();
        List<Integer> waiting =
                IntStream.range(0, RejectedBatches.MAX_ENTRIES + 100).boxed().toList();
        List<Integer> waitingAfterRound = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            List<PartitionAppend> batches = waiting.stream()
                    .<PartitionAppend>map(partition -> TestBatches.sequenced(partition, 3, 1, 1))
                    .toList();
            leader.append(batches, f.nowMs);
            waiting = batches.stream()
                    .filter(batch -> batch.error() != Errors.NONE)
                    .map(PartitionAppend::partition)
                    .toList();
            waitingAfterRound.add(waiting.size());
        }

        assertThat(waitingAfterRound).containsExactly(RejectedBatches.MAX_ENTRIES + 100, 100, 0);
    }

    /** Sends batches of three records to partition 0, and returns their errors. */
    private List<Errors> send(int... sequences) throws Exception {
        List<Errors> errors = new ArrayList<>();
        for (int sequence : sequences) {
            errors.add(f.write(leader, TestBatches.sequenced(0, sequence, 3, 1)).error());
        }
        return errors;
    }

    private void afterAWhile() throws Exception {
        f.nowMs += RejectedBatches.AFTER_CHANGE_OF_LEADER_MS;
        leader.tick(f.nowMs);
    }

    @Test
    void rejectedBatchIsAwaitedAcrossAnElectionUntilItExpires() throws Exception {
        leader.assign(f.assignment(2, 5, 1, 2), f.nowMs);
        PartitionAppend beforeTheLead = f.write(leader, TestBatches.sequenced(0, 0, 3, 1));
        lead(6, 1);
        PartitionAppend early = f.write(leader, TestBatches.sequenced(0, 3, 3, 1));
        for (int i = 0; i < 3; i++) {
            f.nowMs += RejectedBatches.GENERATION_MS;
            leader.tick(f.nowMs);
        }

        assertThat(beforeTheLead.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(early.error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(3, 3)).containsExactly(Errors.NOT_ENOUGH_REPLICAS, Errors.NONE);
    }

    @Test
    void olderImageChangesNothing() throws Exception {
        ShardAssignment old = f.assignment(2, 5, 1, 2);
        lead(6, 1, 2);

        leader.assign(old, f.nowMs);

        assertThat(leader.leads()).isTrue();
        assertThat(leader.leaderEpoch()).isEqualTo(6);
    }

    @Test
    void batchesFailWhenTheLogIsFull() throws Exception {
        lead(5, 1);
        store.room = 1;
        PartitionAppend first = TestBatches.plain(0, 2, 0);
        PartitionAppend behindIt = TestBatches.plain(0, 1, 0);
        PartitionAppend other = TestBatches.plain(1, 1, 0);

        assertThatThrownBy(() -> leader.append(List.of(first, behindIt, other), f.nowMs))
                .isInstanceOf(LogFullException.class);

        assertThat(first.error()).isEqualTo(Errors.NONE);
        assertThat(first.baseOffset()).isZero();
        assertThat(List.of(behindIt.error(), other.error())).containsOnly(Errors.KAFKA_STORAGE_ERROR);
        assertThat(leader.appendedBatches()).isEqualTo(1);
        store.room = 1;
        assertThat(f.write(leader, TestBatches.plain(0, 1, 0)).baseOffset()).isEqualTo(2);
    }

    // ---- deletions

    @Test
    void logStartMovesForReadersWhenItIsCommitted() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 5, 0));
        f.request(leader, f.fetch(2, 5, 2, 5));
        leader.appendLogStart(TestBatches.TOPIC, 0, 3, f.nowMs);
        leader.advanceCommit();
        int row = leader.find(TestBatches.TOPIC, 0);

        assertThat(leader.logStartOffset(row)).isZero();
        f.request(leader, f.fetch(2, 5, 3, 5));

        assertThat(leader.logStartOffset(row)).isEqualTo(3);
    }

    @Test
    void nothingIsAppendedAfterAnUncommittedDeletion() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.plain(0, 5, 0));
        leader.appendTopicDeleted(TestBatches.TOPIC, f.nowMs);

        PartitionAppend late = f.write(leader, TestBatches.plain(0, 1, 0));

        assertThat(late.error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(leader.isDying(TestBatches.TOPIC)).isTrue();
        f.request(leader, f.fetch(2, 5, 3, 5));
        assertThat(leader.isDying(TestBatches.TOPIC)).isFalse();
    }

    // ---- conditions

    @Test
    void conditionalBatchIsAppendedOnlyAtTheExpectedOffset() throws Exception {
        lead(5, 1);
        PartitionAppend first = TestBatches.plain(0, 3, 0).onlyIf(List.of(new EndCheck(0, -1)));
        PartitionAppend rival = TestBatches.plain(0, 1, 0).onlyIf(List.of(new EndCheck(0, -1)));
        PartitionAppend next = TestBatches.plain(0, 1, 0).onlyIf(List.of(new EndCheck(3, -1)));
        leader.append(List.of(first, rival, next), f.nowMs);

        assertThat(first.baseOffset()).isZero();
        assertThat(rival.error()).isEqualTo(AppendCondition.CONFLICT);
        assertThat(rival.verdict().orElseThrow().endOffset()).isEqualTo(3);
        assertThat(next.baseOffset()).isEqualTo(3);
    }

    @Test
    void conditionalRejectionWaitsForTheCommit() throws Exception {
        lead(5, 1, 2);
        PartitionAppend first = f.write(leader, TestBatches.plain(0, 1, 0));
        PartitionAppend rival = f.write(leader, TestBatches.plain(0, 1, 0).onlyIf(List.of(new EndCheck(0, -1))));

        assertThat(rival.ackLsn()).as("waits like the batch before it").isEqualTo(first.ackLsn());
        assertThat(leader.commitLsn()).isLessThan(rival.ackLsn());
        rival.fail(Errors.NOT_LEADER_OR_FOLLOWER, null);
        assertThat(rival.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(rival.verdict()).isEmpty();
    }

    @Test
    void rejectionThatANewerLeaderCouldContradictWaitsForANewEntry() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.sequenced(0, 0, 1, 1));
        f.request(leader, f.fetch(2, 5, store.nextLsn(), 5));

        PartitionAppend gap = TestBatches.sequenced(0, 2, 1, 1);
        PartitionAppend ahead = TestBatches.plain(0, 1, 1).onlyIf(List.of(new EndCheck(2, -1)));
        for (PartitionAppend rejected : List.of(gap, ahead)) {
            f.write(leader, rejected);
            assertThat(rejected.ackLsn()).isEqualTo(leader.commitLsn() + 1);
            f.request(leader, f.fetch(2, 5, store.nextLsn(), 5));
            assertThat(leader.commitLsn()).isEqualTo(rejected.ackLsn());
            leader.complete(rejected);
        }
        assertThat(gap.error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(ahead.error()).isEqualTo(AppendCondition.CONFLICT);

        PartitionAppend behind = f.write(leader, TestBatches.plain(0, 1, 1).onlyIf(List.of(new EndCheck(0, -1))));
        assertThat(behind.ackLsn()).as("committed entries never change").isEqualTo(leader.commitLsn());
    }

    @Test
    void replacedLeaderLetsTheProducerRetryAnOutOfOrderBatch() throws Exception {
        lead(5, 1, 2);
        f.write(leader, TestBatches.sequenced(0, 0, 1, 1));
        PartitionAppend gap = f.write(leader, TestBatches.sequenced(0, 2, 1, 1));

        gap.fail(Errors.NOT_LEADER_OR_FOLLOWER, null);

        assertThat(gap.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
