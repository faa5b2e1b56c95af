package io.braid.broker.shard;

import io.braid.broker.shard.replica.ReplicaFetch;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a follower's fetch has to wake the shard's thread: only if there are entries for the follower, or if its
 * acknowledgement may commit some. An entry is committed when the last follower has it, so most acknowledgements can wait until the
 * thread runs anyway.
 *
 * <p>The shard thread publishes its state at the end of each poll. Any other thread asks <em>after</em> it has put its message into the
 * thread's inbox. So either it sees the new state, or the thread finds the message.
 */
final class FollowerWakeups {
    private static final State NOT_LEADING = new State(0, 0, new int[0]);

    private final int brokerId;
    private final Map<Integer, Long> acked = new ConcurrentHashMap<>();
    private volatile State state = NOT_LEADING;

    /** Immutable. */
    private static final class State {
        final long nextLsn;
        final long commitLsn;
        final int[] awaited; // everybody who must have an entry for it to be committed

        State(long nextLsn, long commitLsn, int[] awaited) {
            this.nextLsn = nextLsn;
            this.commitLsn = commitLsn;
            this.awaited = awaited;
        }
    }

    FollowerWakeups(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Publishes the state of the shard. Shard thread. */
    void publish(long nextLsn, long commitLsn, int[] awaited) {
        State before = state;
        if (before.nextLsn != nextLsn || before.commitLsn != commitLsn || before.awaited != awaited) {
            state = new State(nextLsn, commitLsn, awaited);
        }
    }

    /** This broker does not lead: nothing can wait. Shard thread. */
    void stopLeading() {
        state = NOT_LEADING;
    }

    /** Whether the thread must see to a fetch, or an acknowledgement, that is in its inbox. */
    boolean isUrgent(ReplicaFetch fetch) {
        acked.merge(fetch.brokerId(), fetch.ackLsn(), Math::max);
        State now = state;
        boolean allCommitted = now.commitLsn >= now.nextLsn;
        boolean toBeCompared = fetch.lastEpoch() != ReplicaFetch.CONTINUES;
        boolean hasEntries = fetch.maxBytes() > 0 && fetch.fetchLsn() != now.nextLsn;
        if (allCommitted || toBeCompared || hasEntries) {
            return true;
        }
        for (int member : now.awaited) {
            if (member != brokerId && acked.getOrDefault(member, 0L) <= now.commitLsn) {
                return false;
            }
        }
        return true;
    }
}
