package io.braid.broker.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ProducerJoinsTest {
    private final List<Join> requested = new ArrayList<>();
    private final List<String> done = new ArrayList<>();
    private final ProducerJoins joins = new ProducerJoins(3, requested::add, new ProducerJoins.Outcome() {
        @Override
        public void stage(AppendTask task) {
            done.add("staged " + task.deadlineMs());
        }

        @Override
        public void reject(AppendTask task, Errors error) {
            done.add(error + " " + task.deadlineMs());
        }
    });

    /** Submits a write that is identified by its deadline. */
    private void write(int epoch, long deadlineMs) {
        TransactionalWriter writer = new TransactionalWriter("t", 7, (short) epoch, false);
        joins.add(new AppendTask(List.of(), true, deadlineMs, Optional.of(writer), Optional.empty(), () -> {}));
    }

    private void respond(Errors error, long stamp) {
        joins.onJoined(requested.get(requested.size() - 1), new Joined(error, stamp));
    }

    private static TransactionEnd end(int epoch, long stamp) {
        return new TransactionEnd(7, (short) epoch, true, stamp);
    }

    @Test
    void batchesWaitInOrderForTheFirstJoinOnly() {
        write(0, 1);
        write(0, 2);
        assertThat(done).isEmpty();
        assertThat(requested).hasSize(1);

        respond(Errors.NONE, 10);
        write(0, 3);

        assertThat(done).containsExactly("staged 1", "staged 2", "staged 3");
        assertThat(requested).hasSize(1);
    }

    @Test
    void rejectionReachesTheProducerAndTheNextBatchJoinsAgain() {
        write(0, 1);
        respond(Errors.CONCURRENT_TRANSACTIONS, -1);
        write(0, 2);
        respond(Errors.PRODUCER_FENCED, -1);

        assertThat(done).containsExactly("NOT_ENOUGH_REPLICAS 1", "INVALID_PRODUCER_EPOCH 2");
        assertThat(requested).hasSize(2);
    }

    @Test
    void nextTransactionIsJoinedAgain() {
        write(0, 1);
        respond(Errors.NONE, 10);

        assertThat(joins.onEnd(end(0, 10))).isTrue();
        write(0, 2);

        assertThat(requested).hasSize(2);
        assertThat(done).containsExactly("staged 1");
    }

    @Test
    void endOfAnEarlierTransactionIsIgnored() {
        write(0, 1);
        respond(Errors.NONE, 11);

        assertThat(joins.onEnd(end(0, 10))).isFalse();
        assertThat(joins.onEnd(end(0, TransactionEnd.ANY_STAMP))).isTrue();
    }

    @Test
    void joinIsRepeatedIfTheEndOvertakesItsResponse() {
        write(0, 1);
        assertThat(joins.onEnd(end(0, 10))).isTrue();

        respond(Errors.NONE, 10);
        assertThat(done).isEmpty();
        assertThat(requested).hasSize(2);
        respond(Errors.NONE, 11);

        assertThat(done).containsExactly("staged 1");
    }

    @Test
    void olderEpochIsFencedAndNewerEpochJoins() {
        write(1, 1);
        write(2, 2);
        write(0, 3);
        respond(Errors.NONE, 10);
        assertThat(requested).extracting(Join::producerEpoch).containsExactly((short) 1, (short) 2);
        respond(Errors.NONE, 11);

        assertThat(done).containsExactly("staged 1", "staged 2", "INVALID_PRODUCER_EPOCH 3");
    }

    @Test
    void heldBatchesFailOnLeadershipLossOrTimeout() {
        write(0, 100);
        write(0, 50);
        joins.tick(60);
        Join before = requested.get(0);
        joins.onLeadLost(Errors.NOT_LEADER_OR_FOLLOWER);
        joins.onJoined(before, new Joined(Errors.NONE, 10));
        write(0, 200);

        assertThat(done).containsExactly("REQUEST_TIMED_OUT 50", "NOT_LEADER_OR_FOLLOWER 100");
        assertThat(requested).hasSize(2);
    }
}
