package io.braid.broker.queue.core;

import static io.braid.broker.share.Acknowledgement.Type.ACCEPT;
import static io.braid.broker.share.Acknowledgement.Type.REJECT;
import static io.braid.broker.share.Acknowledgement.Type.RELEASE;
import static io.braid.broker.share.Acknowledgement.Type.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.queue.core.QueueFixture.Job;
import io.braid.broker.queue.core.QueueFixture.Worker;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueCoreTest {

    private QueueFixture queue;
    private Worker a;
    private Worker b;

    @BeforeEach
    void openTopic() {
        open(false, 1 << 28);
    }

    private void open(boolean view, long budgetBytes) {
        queue = new QueueFixture(view, budgetBytes);
        a = queue.new Worker("a");
        b = queue.new Worker("b");
    }

    @Test
    void readsNoFurtherAheadThanItsFreeLocksNeed() {
        QueueFixture ordered = new QueueFixture(false, 1 << 28);
        ordered.ordering = QueueOrdering.KEY;
        ordered.maxLocks = 10;
        ordered.produce(1000, i -> new Job(1 + i % 12, 0, 0));

        assertThat(ordered.new Worker("first").fetch(10)).hasSize(10);
        assertThat(ordered.new Worker("second").fetch(10)).isEmpty();

        assertThat(ordered.status().backlog()).as("records below the cursor").isEqualTo(11);
    }

    @Test
    void theLatestOffsetIsStoredBeforeTheFirstDelivery() {
        queue.startAgeMs = QueueSettings.LATEST;
        queue.produce(2);
        assertThat(a.fetch(10)).isEmpty();
        queue.produce(3);
        assertThat(a.fetch(10)).containsExactly(2L, 3L, 4L);

        queue.failOver();

        assertThat(b.fetch(10)).containsExactly(2L, 3L, 4L);
    }

    @Test
    void anIdleQueueStoresOnlyItsStartAndHasNoTimer() {
        assertThat(a.fetch(10)).isEmpty();
        queue.advance(60_000);
        assertThat(queue.core.nextDeadlineMs()).isEqualTo(DeadlineHeap.NEVER);

        assertThat(queue.stateLog).hasSize(1);
        assertThat(queue.memory.usedBytes()).isLessThan(800);
    }

    @Test
    void theLockLimitCountsRecordsAndNotDistance() {
        queue.maxLocks = 100;
        queue.produce(6000);
        assertThat(a.fetch(1)).containsExactly(0L);
        List<Long> others = b.fetch(500);
        assertThat(others).hasSize(99);
        assertThat(b.tryFetch(1).availability()).isEqualTo(QueueDelivery.Availability.HELD);
        b.acknowledge(ACCEPT, others);

        assertThat(b.drain()).hasSize(5900);
        assertThat(queue.status())
                .extracting(QueueStatus::startOffset, QueueStatus::backlog)
                .containsExactly(0L, 1L);
    }

    @Test
    void aRecordWakesOneWaiterAndTheNextIfThatOneDoesNotFetch() {
        a.fetch(1);
        b.fetch(1);
        queue.produce(1);
        queue.completeIo();
        assertThat(List.of(a.wakes, b.wakes)).containsExactly(1, 0);

        queue.advance(20);

        assertThat(b.wakes).isOne();
    }

    @Test
    void aViewScansAgainAfterAMetadataChange() {
        open(true, 1 << 28);
        a.fetch(1);
        queue.log.add(new Job(0, 1, 0)); // becomes visible without a commit

        queue.run(QueueCore::followMetadata);
        queue.completeIo();

        assertThat(a.wakes).isOne();
    }

    @Test
    void onlyTheHolderCanAcknowledgeAndOnlyUntilItsRenewedLockExpires() {
        queue.ordering = QueueOrdering.KEY;
        queue.produce(2, i -> new Job(1, 0, 0));
        assertThat(a.fetch(2)).containsExactly(0L);
        assertThat(b.acknowledge(ACCEPT, List.of(0L))).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(a.acknowledge(ACCEPT, List.of(0L, 1L))).isEqualTo(Errors.INVALID_RECORD_STATE);
        queue.advance(29_000);
        assertThat(a.acknowledge(RENEW, List.of(0L))).isEqualTo(Errors.NONE);
        queue.advance(29_000);
        assertThat(b.fetch(2)).isEmpty();
        queue.advance(1000);

        assertThat(a.acknowledge(ACCEPT, List.of(0L))).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(b.tryFetch(2).ranges()).containsExactly(new AcquiredRange(0, 0, 2));
    }

    @Test
    void laterAttemptsAreSmaller() {
        queue.produce(40);
        List<Integer> sizes = new ArrayList<>();
        for (int attempt = 0; attempt < 5; attempt++) {
            List<Long> offsets = a.fetch(500);
            sizes.add(offsets.size());
            a.acknowledge(RELEASE, offsets);
        }

        assertThat(sizes).containsExactly(40, 40, 40, 20, 1);
    }

    @Test
    void theBackoffGrowsToItsLimitAcrossFailoversAndEndsInOneDeadLetter() {
        queue.backoff = new QueueSettings.Backoff(1000, 5000, 2, 0.2);
        queue.deadLetterTopic = true;
        queue.produce(1);
        assertThat(a.fetch(1)).hasSize(1);
        for (long waitMs : List.of(1000L, 2000L, 4000L, 5000L)) {
            a.acknowledge(RELEASE, List.of(0L));
            queue.failOver();
            queue.advance(waitMs - 1);
            assertThat(a.fetch(1)).isEmpty();
            queue.advance(waitMs / 5 + 1);
            assertThat(a.fetch(1)).hasSize(1);
        }
        queue.sendResult = Errors.REQUEST_TIMED_OUT;
        a.acknowledge(RELEASE, List.of(0L));
        queue.completeIo();
        queue.sendResult = Errors.NONE;
        queue.failOver();

        assertThat(a.fetch(1)).isEmpty();
        assertThat(queue.deadLetters).containsExactly(0L);
        assertThat(List.of(queue.redrive(), queue.redrive())).containsExactly(1L, 0L);
        queue.completeIo();
        assertThat(a.tryFetch(1).ranges()).containsExactly(new AcquiredRange(0, 0, 1));
    }

    @Test
    void anUnusableDeadLetterTopicIsReportedAndBlocksNoKey() {
        queue.ordering = QueueOrdering.KEY;
        queue.deadLetterTopic = true;
        queue.sendResult = Errors.POLICY_VIOLATION;
        queue.produce(3, i -> new Job(1, 0, 0));
        a.acknowledge(REJECT, a.fetch(1));

        assertThat(a.drain()).containsExactly(1L, 2L);
        assertThat(queue.status().pendingDeadLetters()).isOne();
        assertThat(queue.status().problem()).contains("dlq.jobs");
    }

    @Test
    void aStuckKeyBlocksOnlyItselfAndItsBacklogNeedsNoMemory() {
        queue.ordering = QueueOrdering.KEY;
        queue.backoff = new QueueSettings.Backoff(1000, 1000, 2, 0);
        queue.produce(100_000, i -> new Job(i % 4 == 3 ? i : 1, 0, 0));
        a.acknowledge(RELEASE, a.fetch(1));

        assertThat(b.drain()).hasSize(25_000);
        assertThat(queue.memory.usedBytes()).isLessThan(100_000);
        assertThat(queue.status().stuck())
                .containsExactly(new QueueStatus.StuckKey("", "", 0, 1, 74_999, queue.nowMs + 1000, false));
    }

    @Test
    void aTenantsBacklogNeitherDelaysOthersNorNeedsMemory() {
        open(true, 1 << 28);
        queue.ordering = QueueOrdering.PARTITION;
        queue.produce(200_001, i -> new Job(i + 1, i < 200_000 ? 1 : 2, 0));

        assertThat(a.fetch(2)).containsExactly(0L, 200_000L);
        assertThat(queue.memory.usedBytes()).isLessThan(1 << 20);
        assertThat(queue.status().backlog()).isEqualTo(200_001);
    }

    @Test
    void idleTenantsGoFirstButDoNotStarveABacklog() {
        open(true, 1 << 28);
        queue.produce(100, i -> new Job(0, 1, 0));
        a.fetch(1);
        a.fetch(1);

        queue.produce(5, i -> new Job(0, 2 + i, 0));

        assertThat(Stream.generate(() -> a.fetch(1).get(0)).limit(6)).containsExactly(100L, 101L, 102L, 103L, 2L, 104L);
    }

    @Test
    void delayedRecordsStayInTheLogAndArriveOnTime() {
        long startMs = queue.nowMs + 60_000;
        queue.produce(200_000, i -> new Job(0, 0, startMs + 100 * (i * 7919L % 200_000)));
        assertThat(a.fetch(1)).isEmpty();
        assertThat(queue.status().delayed()).isEqualTo(200_000);
        assertThat(queue.memory.usedBytes()).isLessThan(10_000);

        queue.advance(60_000);
        for (int i = 0; i < 1000; i++, queue.advance(100)) {
            assertThat(a.drain())
                    .extracting(offset -> queue.log.get(offset.intValue()).dueMs())
                    .containsExactly(queue.nowMs);
        }
    }

    @Test
    void aQueueWithoutMemorySaysSoAndContinuesAsRecordsFinish() {
        open(false, 1 << 20);
        queue.ordering = QueueOrdering.KEY;
        long dueMs = queue.nowMs + 60_000;
        queue.produce(20_000, i -> new Job(i + 1, 0, dueMs));
        assertThat(a.fetch(1)).isEmpty();
        assertThat(queue.status().problem()).contains("coordinator.state.max.heap.percent");
        assertThat(queue.memory.usedBytes()).isLessThan(1 << 19);

        queue.advance(60_000);

        assertThat(a.drain()).hasSize(20_000);
        assertThat(queue.status().problem()).isEmpty();
    }

    @Test
    void theQueuesOfANodeLeaveMemoryForOtherGroups() {
        queue.budget.charge(QueueBudget.Owner.UNKNOWN, queue.memory.budgetBytes() / 100 * QueueCore.NODE_PERCENT);

        assertThat(a.tryFetch(1).error()).isEqualTo(Errors.POLICY_VIOLATION);
    }

    @Test
    void theFirstDeliveryAfterALoadProvesThatTheStateIsWritable() {
        queue.produce(2);
        a.fetch(2);
        queue.failOver();
        int written = queue.stateLog.size();

        assertThat(List.of(a.fetch(1), a.fetch(1))).containsExactly(List.of(0L), List.of(1L));
        assertThat(queue.stateLog).hasSize(written + 1);
    }

    @Test
    void aTenantWithTooManyWaitingKeysIsReportedAndBlocksNoOther() {
        open(true, 1 << 23);
        queue.ordering = QueueOrdering.KEY;
        queue.produce(10_000, i -> new Job(i + 2, 1, queue.nowMs + 60_000));
        queue.produce(1, i -> new Job(1, 2, 0));

        assertThat(a.drain()).containsExactly(10_000L);
        assertThat(queue.status().problem()).contains("A tenant");
        queue.advance(60_000);
        assertThat(a.drain()).hasSize(10_000);
    }

    @Test
    void aNewOrderingWaitsForTheRecordsInFlight() {
        queue.produce(2, i -> new Job(1, 0, 0));
        List<Long> unordered = a.fetch(2);
        queue.ordering = QueueOrdering.KEY;
        queue.produce(2, i -> new Job(1, 0, 0));
        assertThat(b.fetch(2)).isEmpty();
        assertThat(queue.status().problem()).contains("share.ordering");

        a.acknowledge(ACCEPT, unordered);

        assertThat(b.fetch(2)).containsExactly(2L);
    }

    @Test
    void aResetFencesOldLocksAndADeletionFreesEverything() {
        queue.produce(4);
        a.fetch(4);
        a.acknowledge(ACCEPT, List.of(3L));
        queue.run(core -> core.reset(queue.id, 2));
        assertThat(a.acknowledge(ACCEPT, List.of(2L))).isEqualTo(Errors.INVALID_RECORD_STATE);
        queue.failOver();
        assertThat(b.fetch(4)).containsExactly(2L, 3L);

        queue.run(core -> core.delete("workers", Set.of()));

        assertThat(queue.memory.usedBytes()).isZero();
        queue.failOver();
        assertThat(queue.call(QueueCore::groups)).isEmpty();
    }
}
