package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.ShardAssignment;
import java.util.List;

/**
 * Carries a leader's state across a rebuild of its shard, as far as the log does not hold it. A leader that continues in
 * the same epoch must keep the promises of its predecessor, because nothing else in the cluster can tell the two apart.
 * Owned by the shard thread.
 */
public final class EpochResumption {
    private final int brokerId;
    private final ClosedTopics closed;
    private final TransactionParticipant transactions;

    /** The epoch in which the leader went offline, or -1. */
    private int leaderEpoch = -1;

    private List<ProducerJoins.Membership> joined = List.of();

    public EpochResumption(int brokerId, ClosedTopics closed, TransactionParticipant transactions) {
        this.brokerId = brokerId;
        this.closed = closed;
        this.transactions = transactions;
    }

    /** Saves the state of a leader that is going offline. Call before its transactions are failed. */
    public void onInterrupted(int epoch) {
        leaderEpoch = epoch;
        joined = transactions.joined();
    }

    /** Takes over the predecessor's state if the assignment continues its epoch, and returns whether it does. */
    public boolean inherit(EpochResumption previous, ShardAssignment assignment) {
        if (assignment.leader() != brokerId || assignment.leaderEpoch() != previous.leaderEpoch) {
            return false;
        }
        leaderEpoch = previous.leaderEpoch;
        joined = previous.joined;
        closed.inherit(previous.closed);
        transactions.restore(joined);
        return true;
    }
}
