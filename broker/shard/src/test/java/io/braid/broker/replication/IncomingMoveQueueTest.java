package io.braid.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.replication.IncomingMoveQueue.Waiting;
import org.junit.jupiter.api.Test;

class IncomingMoveQueueTest {
    private final IncomingMoveQueue arrivals = new IncomingMoveQueue(2);

    private static Waiting shard(int id) {
        return new Waiting(id, 1, 5);
    }

    @Test
    void limitsConcurrentMovesInArrivalOrder() {
        assertThat(arrivals.enter(shard(10))).isTrue();
        assertThat(arrivals.enter(shard(11))).isTrue();
        assertThat(arrivals.enter(shard(13))).isFalse();
        assertThat(arrivals.enter(shard(12))).isFalse();
        assertThat(arrivals.next()).isEmpty();

        arrivals.leave(11);
        assertThat(arrivals.next()).containsExactly(shard(13));
        arrivals.leave(10);
        arrivals.leave(13);
        assertThat(arrivals.next()).containsExactly(shard(12));
    }

    @Test
    void runningMoveKeepsItsSlotWhenTheLeaderChanges() {
        arrivals.enter(shard(10));
        arrivals.enter(shard(11));

        assertThat(arrivals.enter(new Waiting(10, 2, 6))).isTrue();
    }

    @Test
    void queuedMoveFollowsTheLatestLeader() {
        arrivals.enter(shard(10));
        arrivals.enter(shard(11));
        arrivals.enter(shard(12));
        arrivals.enter(new Waiting(12, 2, 6));
        arrivals.leave(10);

        assertThat(arrivals.next()).containsExactly(new Waiting(12, 2, 6));
    }

    @Test
    void canceledMoveLeavesTheQueue() {
        arrivals.enter(shard(10));
        arrivals.enter(shard(11));
        arrivals.enter(shard(12));
        arrivals.leave(12);
        arrivals.leave(10);

        assertThat(arrivals.next()).isEmpty();
        assertThat(arrivals.enter(shard(14))).isTrue();
    }

    @Test
    void higherLimitStartsMoreMovesAndLowerLimitStopsNone() {
        arrivals.enter(shard(10));
        arrivals.enter(shard(11));
        arrivals.enter(shard(12));
        arrivals.limit(3);
        assertThat(arrivals.next()).containsExactly(shard(12));

        arrivals.limit(1);
        arrivals.leave(10);
        arrivals.leave(11);
        assertThat(arrivals.enter(shard(13))).isFalse();
        assertThat(arrivals.enter(shard(12))).isTrue();
    }
}
