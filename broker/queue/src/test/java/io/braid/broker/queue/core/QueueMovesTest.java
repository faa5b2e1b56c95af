package io.braid.broker.queue.core;

import static io.braid.broker.share.Acknowledgement.Type.ACCEPT;
import static io.braid.broker.share.Acknowledgement.Type.REJECT;
import static io.braid.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.queue.core.QueueFixture.Worker;
import io.braid.broker.queue.store.CarriedQueues;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueId;
import io.braid.image.CopyKey;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps of a move. {@link QueueModelTest} checks the guarantees across random moves. */
class QueueMovesTest {
    private final QueueFixture queue = new QueueFixture(false, 1 << 28);
    private final QueueFixture.Worker worker = queue.new Worker("a");

    @BeforeEach
    void leaveRecordsInEveryState() {
        queue.deadLetterTopic = true;
        queue.produce(4);
        assertThat(worker.fetch(4)).hasSize(4);
        worker.acknowledge(ACCEPT, List.of(0L));
        worker.acknowledge(REJECT, List.of(1L));
        worker.acknowledge(RELEASE, List.of(2L));
    }

    @Test
    void suspendedQueueDoesNotChangeEvenAfterAReload() {
        queue.suspend();
        int written = queue.stateLog.size();
        for (int load = 0; load < 2; load++) {
            assertThat(worker.acknowledge(ACCEPT, List.of(3L))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(worker.tryFetch(1).error()).isEqualTo(QueueMoves.SWITCHING);
            queue.run(core -> assertThat(core.reset(queue.id, 0)).isEqualTo(QueueMoves.SWITCHING));
            assertDormant();
            queue.failOver();
        }
        assertThat(queue.stateLog).hasSize(written);
        queue.cancelMove();
        assertThat(worker.drain()).containsExactly(2L, 3L);
        assertThat(queue.deadLetters).containsExactly(1L);
    }

    @Test
    void allGroupsContinueAtTheTargetAfterTheSwitch() {
        QueueId other = new QueueId("other", queue.id.topicId(), 0);
        queue.run(core -> core.reset(other, 3));
        queue.arrive(queue.suspend());
        assertDormant();
        assertThat(worker.tryFetch(1).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        queue.run(core -> assertThat(core.describe("other", Set.of())).isEmpty());

        queue.completeMove();
        queue.completeIo();
        assertThat(queue.deadLetters).as("sent without a fetch").containsExactly(1L);
        assertThat(worker.tryFetch(4).ranges()).containsExactly(new AcquiredRange(2, 2, 2), new AcquiredRange(3, 3, 1));
        var status = queue.call(core -> core.describe("other", Set.of())).get(0).status();
        assertThat(status.id()).isEqualTo(other);
        assertThat(status.startOffset()).isEqualTo(3);
    }

    @Test
    void onlyALeftoverIsDeletedAndOnlyOnce() {
        assertThat(queue.replace(0, new byte[0]).error()).isEqualTo(Errors.INVALID_REQUEST);
        queue.suspend();
        queue.completeMove();
        int written = queue.stateLog.size();
        queue.replace(0, new byte[0]);
        queue.replace(0, new byte[0]);
        assertThat(queue.stateLog).hasSize(written + 1);
        queue.failOver();
        assertThat(queue.memory.usedBytes()).isZero();
    }

    @Test
    void targetRejectsStateThatIsTruncatedOrExceedsItsBudget() {
        byte[] state = queue.suspend();
        assertThatThrownBy(() -> CarriedQueues.decode(
                        Arrays.copyOf(state, state.length - 1), new CopyKey(queue.id.topicId(), 0)))
                .hasMessageContaining("truncated");
        queue.budget.charge(QueueBudget.Owner.UNKNOWN, 1 << 28);
        assertThat(queue.arrive(state).error()).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(queue.stateLog).isEmpty();
    }

    private void assertDormant() {
        queue.advance(60_000);
        queue.run(QueueCore::followMetadata);
        queue.completeIo();
        assertThat(queue.deadLetters).isEmpty();
        queue.run(core ->
                assertThat(core.moves().isSwitching(queue.id.group(), Set.of())).isTrue());
    }
}
