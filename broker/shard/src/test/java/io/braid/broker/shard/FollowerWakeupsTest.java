package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.ReplicaFetch;
import org.junit.jupiter.api.Test;

/** A follower's fetch wakes the shard thread if and only if it can change something. */
class FollowerWakeupsTest {
    private static final int LEADER = 1;

    private final FollowerWakeups wakeups = new FollowerWakeups(LEADER);

    private boolean isUrgent(int follower, long fetchLsn, long ackLsn) {
        return wakeups.isUrgent(fetch(follower, fetchLsn, ackLsn, 1000));
    }

    private boolean isAckUrgent(int follower, long ackLsn) {
        return wakeups.isUrgent(fetch(follower, ackLsn, ackLsn, 0));
    }

    private static ReplicaFetch fetch(int follower, long fetchLsn, long ackLsn, int maxBytes) {
        return new ReplicaFetch(7, follower, 20, 5, fetchLsn, ReplicaFetch.CONTINUES, ackLsn, maxBytes);
    }

    @Test
    void ackFromTheLastAwaitedFollowerIsUrgent() {
        wakeups.publish(10, 8, new int[] {LEADER, 2, 3});

        assertThat(isAckUrgent(2, 10)).isFalse();
        assertThat(isAckUrgent(3, 8))
                .as("the follower has no uncommitted entries")
                .isFalse();
        assertThat(isAckUrgent(3, 9)).isTrue();
    }

    @Test
    void ackFromAFollowerOutsideTheIsrIsNotUrgent() {
        wakeups.publish(10, 8, new int[] {LEADER, 2});

        assertThat(isAckUrgent(3, 10)).isFalse();
        assertThat(isAckUrgent(2, 10)).isTrue();
    }

    @Test
    void fetchWaitsOnlyAtTheEndOfTheLog() {
        wakeups.publish(10, 8, new int[] {LEADER, 2, 3});

        assertThat(isUrgent(2, 10, 8)).isFalse();
        assertThat(isUrgent(2, 9, 8))
                .as("an entry is available for the follower")
                .isTrue();
    }

    @Test
    void fetchWithANewPositionIsUrgent() {
        wakeups.publish(10, 8, new int[] {LEADER, 2, 3});

        assertThat(wakeups.isUrgent(new ReplicaFetch(7, 2, 20, 5, 10, 4, 8, 1000)))
                .isTrue();
    }

    @Test
    void fetchOnAnIdleShardIsUrgent() {
        wakeups.publish(10, 10, new int[] {LEADER, 2, 3});

        assertThat(isUrgent(2, 10, 10))
                .as("the follower must learn the commit LSN")
                .isTrue();
    }

    @Test
    void fetchOnANonLeaderIsUrgent() {
        wakeups.publish(10, 8, new int[] {LEADER, 2, 3});
        wakeups.stopLeading();

        assertThat(isUrgent(2, 10, 8)).isTrue();
        assertThat(isAckUrgent(2, 8)).isTrue();
    }
}
