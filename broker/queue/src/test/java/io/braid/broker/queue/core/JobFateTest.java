package io.braid.broker.queue.core;

import static io.braid.broker.share.Acknowledgement.Type.ACCEPT;
import static io.braid.broker.share.Acknowledgement.Type.REJECT;
import static io.braid.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.core.QueueFixture.Job;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.Row;
import io.braid.controller.MetadataVersion;
import io.braid.image.MetadataRecord;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job runs when it is due, or the queue reports its fate. */
class JobFateTest {
    private static final long MONTH_MS = 30 * 86_400_000L;

    private final QueueFixture queue = new QueueFixture(false, 1 << 28);
    private final QueueFixture.Worker worker = queue.new Worker("a");

    @Test
    void withTwoAttemptsAPoisonJobFailsAlone() {
        queue.attempts = 2;
        queue.deadLetterTopic = true;
        queue.produce(20);
        for (List<Long> some = worker.fetch(500); !some.isEmpty(); some = worker.fetch(500)) {
            worker.acknowledge(some.contains(7L) ? RELEASE : ACCEPT, some);
        }

        assertThat(queue.deadLetters).containsExactly(7L);
    }

    @Test
    void withoutADeadLetterTopicExhaustedJobsWaitForARedriveAndHoldRetention() {
        queue.attempts = 2;
        queue.produce(5);
        worker.acknowledge(ACCEPT, worker.fetch(1));
        worker.acknowledge(REJECT, worker.fetch(1));
        for (List<Long> some = worker.fetch(500); !some.isEmpty(); some = worker.fetch(500)) {
            worker.acknowledge(RELEASE, some);
        }
        queue.failOver();
        assertThat(queue.status().problem()).contains("keeps 3 of", "braid queues redrive");
        assertThat(firstHeld()).isEqualTo(2);

        assertThat(queue.redrive()).isEqualTo(3);

        assertThat(worker.drain()).containsExactly(2L, 3L, 4L);
        assertThat(queue.status().problem()).isEmpty();
        assertThat(firstHeld()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateAcknowledgmentOfAFailedJobIsRejected(boolean deadLetterTopic) {
        queue.attempts = 1;
        queue.deadLetterTopic = deadLetterTopic;
        queue.produce(3);
        worker.acknowledge(ACCEPT, worker.fetch(1));
        assertThat(worker.fetch(1)).containsExactly(1L);
        queue.advance(30_000);
        worker.acknowledge(ACCEPT, worker.fetch(1));

        assertThat(worker.acknowledge(ACCEPT, List.of(1L))).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(worker.acknowledge(ACCEPT, List.of(0L, 2L))).isEqualTo(Errors.NONE);
        assertThat(queue.redrive()).isOne();
    }

    private long firstHeld() {
        return queue.call(core -> core.holds(Map.of())).offset(queue.id.topicId(), 0);
    }

    @Test
    void aQueueWithoutMemoryForMoreExhaustedJobsStopsInsteadOfForgettingThem() {
        QueueFixture small = new QueueFixture(false, 1 << 20);
        QueueFixture.Worker failing = small.new Worker("a");
        small.attempts = 2;
        small.produce(10_000);
        for (List<Long> some = failing.fetch(500); !some.isEmpty(); some = failing.fetch(500)) {
            failing.acknowledge(RELEASE, some);
        }
        assertThat(small.status().problem()).contains(QueueMemory.EXHAUSTED);

        small.redrive();

        assertThat(failing.drain()).hasSize(10_000).doesNotHaveDuplicates();
    }

    @Test
    void aLeaderStartsNoQueueBeforeItKnowsTheSubscription() {
        queue.image = QueueFixture.IMAGE;
        queue.produce(2);
        assertThat(worker.drain()).isEmpty();
        assertThat(queue.stateLog).isEmpty();

        queue.subscribe();

        assertThat(worker.drain()).containsExactly(0L, 1L);
    }

    @Test
    void deadLettersAreSplitUntilTheyFit() {
        queue.deadLetterTopic = true;
        queue.maxLetters = 3;
        queue.produce(300);
        List<Long> all = worker.fetch(500);
        worker.acknowledge(REJECT, all);
        queue.completeIo();

        assertThat(queue.deadLetters).isEqualTo(all);
        assertThat(queue.status().problem()).isEmpty();
    }

    @Test
    void aRedrivenJobKeepsItsDueTimeWhileItsKeyIsBusy() {
        queue.ordering = QueueOrdering.KEY;
        queue.produce(2, i -> new Job(1, 0, i == 0 ? -(queue.nowMs + MONTH_MS) : 0));
        assertThat(worker.fetch(1)).containsExactly(1L);
        assertThat(queue.redrive()).isOne();
        queue.completeIo();
        queue.snapshot(queue.stateLog.size());
        queue.failOver();

        assertThat(worker.drain()).containsExactly(1L);
        queue.advance(MONTH_MS);
        assertThat(worker.drain()).containsExactly(0L);
    }

    @Test
    void withoutADeadLetterTopicAnUnreadableTimeWaitsForARedrive() {
        queue.produce(1, i -> new Job(0, 0, ScanResult.MALFORMED));
        assertThat(worker.drain()).isEmpty();
        queue.failOver();

        assertThat(queue.redrive()).isOne();
        assertThat(worker.drain()).containsExactly(0L);
        assertThat(queue.status().problem()).contains("unreadable");
    }

    @Test
    void turningOrderingOffDoesNotWaitForADelayedKey() {
        raiseLevel();
        queue.ordering = QueueOrdering.KEY;
        queue.produce(3, i -> new Job(1, 0, i == 0 ? queue.nowMs + MONTH_MS : 0));
        assertThat(worker.drain()).isEmpty();
        queue.ordering = QueueOrdering.NONE;
        queue.produce(2, i -> new Job(1, 0, 0));

        assertThat(worker.drain()).containsExactly(3L, 4L);
        assertThat(stored(Row.Table.POSITION)).endsWith("POSITION 0 [5, 0, 1, 1]");
        queue.failOver();
        queue.advance(MONTH_MS);
        assertThat(worker.drain()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aSpanKeepsTheSyntaxWithWhichItWasCreated() {
        queue.produce(1, i -> new Job(0, 0, 5_000_000));
        worker.drain();
        queue.snapshot(queue.stateLog.size());
        // Rewrites the span as a queue below metadata.version 15 stored it.
        queue.stateLog.replaceAll(record -> new QueueRecord(
                record.id(),
                record.replaces(),
                record.rows().stream()
                        .map(row -> row.table() == Row.Table.DELAYED_SPAN
                                ? new Row(row.table(), row.key(), 0, 1001000, Long.MAX_VALUE, 0, 1, 5_000_000)
                                : row)
                        .toList()));
        queue.failOver();
        queue.produce(1, i -> new Job(0, 0, 5_000_000));
        worker.drain();
        queue.snapshot(queue.stateLog.size());
        queue.failOver();
        queue.snapshot(queue.stateLog.size());

        assertThat(stored(Row.Table.DELAYED_SPAN))
                .containsExactly(
                        "DELAYED_SPAN 0 [0, 1001000, 9223372036854775807, 0, 1, 5000000]",
                        "DELAYED_SPAN 1 [4, 1001000, 9223372036854775807, 1, 1, 5000000]");
    }

    @Test
    void deletedDelayedJobsReleaseTheirKey() {
        queue.ordering = QueueOrdering.KEY;
        queue.produce(101, i -> new Job(1, 0, i < 100 ? queue.nowMs + MONTH_MS : 0));
        assertThat(worker.drain()).isEmpty();

        queue.deleteBelow(100);

        assertThat(worker.drain()).containsExactly(100L);
        assertThat(queue.status().problem()).contains("removed 100 of");
        queue.failOver();
        assertThat(queue.status().problem()).contains("removed 100 of");
        queue.nowMs += 3_600_000;
        queue.failOver();
        assertThat(queue.status().problem()).doesNotContain("removed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyLostJobIsCountedOnceWhileTheWorkersAreDown(boolean view) {
        QueueFixture idle = new QueueFixture(view, 1 << 28);
        idle.ordering = QueueOrdering.KEY;
        idle.produce(9000, i -> new Job(i % 3 == 2 ? i : i % 3, view ? 1 : 0, i % 3 == 0 ? idle.nowMs + 60_000 : 0));
        QueueFixture.Worker last = idle.new Worker("a");
        List<Long> done = last.fetch(50);
        last.acknowledge(ACCEPT, done);
        idle.failOver();
        idle.advance(MONTH_MS);

        idle.deleteBelow(9000);
        assertThat(idle.lost).isEqualTo(9000L - done.size());
        idle.failOver();
        idle.deleteBelow(9000);

        assertThat(last.drain()).isEmpty();
        assertThat(idle.lost).isEqualTo(9000L - done.size());
    }

    @Test
    void aRedriveContinuesWithTheRecordsThatRemain() {
        queue.deadLetterTopic = true;
        queue.produce(100);
        worker.acknowledge(REJECT, worker.fetch(100));
        queue.completeIo();
        assertThat(queue.redrive()).isEqualTo(100);

        queue.deleteBelow(98);
        assertThat(queue.status().problem()).contains("omits 98");
        queue.failOver();

        assertThat(worker.drain()).containsExactly(98L, 99L);
    }

    @Test
    void aViewReportsThatOneTenantsDueJobsDelayTheOthers() {
        QueueFixture view = new QueueFixture(true, 16 << 20);
        QueueFixture.Worker slow = view.new Worker("a");
        view.produce(40_001, i -> new Job(0, i < 40_000 ? 1 : 2, view.nowMs + 600_000 + i));
        assertThat(slow.drain()).isEmpty();
        view.advance(700_000);
        assertThat(view.status().problem()).isEmpty();

        List<Long> first = slow.fetch(10);
        assertThat(first).doesNotContain(40_000L);
        assertThat(view.status().problem()).contains("tenants take turns");

        slow.acknowledge(ACCEPT, first);
        assertThat(slow.drain()).contains(40_000L);
        assertThat(view.status().problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aViewReportsOnlyTheExpiryOfUnreadJobsAfterItsStartAndOnlyOnce(boolean fetchesFirst) {
        QueueFixture view = new QueueFixture(true, 1 << 28);
        QueueFixture.Worker late = view.new Worker("a");
        view.produce(30);
        view.expiryStamp = 10;
        view.run(core -> core.reset(view.id, 0));
        view.failOver();
        view.deleteBelow(10);
        assertThat(view.lost).isZero();
        assertThat(view.stateLog.get(view.stateLog.size() - 1).rows().get(0))
                .hasToString("POSITION 0 [0, 0, 0, 0, 10]");

        view.failOver();
        view.logStart = 20;
        view.expiryStamp = 20;
        if (fetchesFirst) {
            assertThat(late.fetch(1)).containsExactly(20L);
        }
        view.deleteBelow(20);
        assertThat(view.status().problem()).contains("removed at least 1 of");

        view.failOver();
        assertThat(late.drain()).hasSize(10);
        view.expiryStamp = 30;
        view.failOver();
        view.deleteBelow(30);
        assertThat(view.lost).isOne();
    }

    private void raiseLevel() {
        queue.image = queue.image.apply(
                queue.image.version() + 1, List.of(new MetadataRecord.MetadataVersionRaised(MetadataVersion.LATEST)));
    }

    private List<String> stored(Row.Table table) {
        return queue.stateLog.stream()
                .flatMap(record -> record.rows().stream())
                .filter(row -> row.table() == table)
                .map(Row::toString)
                .toList();
    }
}
