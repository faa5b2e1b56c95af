package io.braid.broker.shard.replica;

import io.braid.log.table.EpochEndLsn;
import io.braid.log.table.EpochTable;

/**
 * A follower's state in one leader epoch. Owned by the shard thread.
 *
 * <p>The log is <em>matched</em> once the leader has accepted its end position, and may be truncated only until then.
 * All later entries come from this leader, so any divergence that is still reported is stale.
 */
final class FollowerState {
    private final int leaderId;
    private final int leaderEpoch;
    private boolean matched;
    private boolean beyondRepair;
    private boolean refuses;

    FollowerState(int leaderId, int leaderEpoch) {
        this.leaderId = leaderId;
        this.leaderEpoch = leaderEpoch;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    boolean follows(ShardAssignment assignment) {
        return leaderId == assignment.leader() && leaderEpoch == assignment.leaderEpoch();
    }

    boolean matched() {
        return matched;
    }

    void onMatched() {
        matched = true;
    }

    /** Records that the log cannot be truncated to match the leader's, so none of its responses can be applied. */
    void onBeyondRepair() {
        beyondRepair = true;
    }

    boolean beyondRepair() {
        return beyondRepair;
    }

    /** Records that the leader lacks entries that are committed here, and that no operator has accepted their loss. */
    void onRefused() {
        refuses = true;
    }

    boolean refuses() {
        return refuses;
    }

    /** Returns the truncation LSN for a divergence (KIP-595): the end of the last epoch that both logs can share. */
    static long truncationPoint(EpochEndLsn leaders, EpochTable own, long nextLsn) {
        return Math.min(
                leaders.endLsn(), own.endOf(leaders.leaderEpoch(), nextLsn).endLsn());
    }
}
