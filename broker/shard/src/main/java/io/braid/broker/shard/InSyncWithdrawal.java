package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.controller.Command;
import io.braid.controller.Command.InSyncReplica;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Optional;

/**
 * Removes an unreliable replica from the ISR of its shard, which also ends its leadership. A replica withdraws if its
 * log lost entries that it had acknowledged, if its log can no longer be written or must be replaced, or if the disk is full, because it
 * would otherwise block every write to the shard. The proposal is repeated until a metadata image shows the replica
 * outside the ISR.
 *
 * <p>A replica that lost entries neither leads nor fetches until it has been outside the ISR. It can then return only through a
 * leader that saw it catch up, a comparison of all logs, or an unclean election. If it is the last member, its
 * withdrawal makes the ISR empty, which starts that comparison. Does no I/O; owned by the shard
 * thread.
 */
public final class InSyncWithdrawal {
    private static final long RETRY_MS = 1000;

    private final int brokerId;
    private final boolean lostCommitted;
    private boolean lostEntries;
    private boolean failed;
    private boolean full;
    private boolean wantsCopy;
    private Optional<ShardAssignment> newest = Optional.empty();
    private boolean inFlight;
    private long notBeforeMs = Long.MIN_VALUE;

    /**
     * Creates the state of one replica.
     *
     * @param lostEntries whether the log was opened without entries that it had acknowledged
     * @param lostCommitted whether it ends before entries that it knew to be committed, so that even the only replica of a shard must not simply continue
     */
    public InSyncWithdrawal(int brokerId, boolean lostEntries, boolean lostCommitted) {
        this.brokerId = brokerId;
        this.lostCommitted = lostCommitted;
        this.lostEntries = lostEntries;
    }

    /** Applies an assignment, unless it is older than the current one. */
    public void onImage(ShardAssignment assignment) {
        if (newest.isPresent() && assignment.version() < newest.get().version()) {
            return;
        }
        if (!(assignment.replicated() || lostCommitted) || !assignment.inSync().contains(brokerId)) {
            lostEntries = false;
            full = false;
        }
        newest = Optional.of(assignment);
        notBeforeMs = Long.MIN_VALUE;
    }

    /** Records that the replay after a truncation has found entries missing. */
    public void onLostEntries() {
        lostEntries = true;
        newest.ifPresent(this::onImage);
    }

    /** Records that the log is permanently unusable. */
    public void onFailed() {
        failed = true;
    }

    /** Records that entries were rejected because the disk is full. */
    public void onFull() {
        full = true;
    }

    /** Sets whether the log is damaged and is to be replaced with another replica's. */
    public void wantCopy(boolean wanted) {
        wantsCopy = wanted;
    }

    public boolean wantsCopy() {
        return wantsCopy;
    }

    /** Records that entries were appended. */
    public void onAppended() {
        full = false;
    }

    /** Returns whether this replica must not lead, regardless of the latest image. */
    public boolean refusesToLead() {
        return lostEntries;
    }

    /** Returns whether a failed replica is still in an ISR whose other members could take over. */
    public boolean isPending() {
        return failed
                && newest.filter(shard ->
                                shard.inSync().size() > 1 && shard.inSync().contains(brokerId))
                        .isPresent();
    }

    /** Returns the command that removes this replica from the ISR, if one is due. */
    public Optional<Command.AlterShard> proposal(long nowMs) {
        if (inFlight || nowMs < notBeforeMs || newest.isEmpty() || !(lostEntries || failed || full || wantsCopy)) {
            return Optional.empty();
        }
        ShardAssignment shard = newest.get();
        List<Integer> others =
                shard.inSync().stream().filter(id -> id != brokerId).toList();
        boolean last = others.isEmpty() && (!lostEntries || shard.leader() == ShardImage.NO_LEADER);
        Optional<ShardAssignment.Replica> self = shard.replica(brokerId);
        if (self.isEmpty() || last || !shard.inSync().contains(brokerId)) {
            return Optional.empty();
        }
        inFlight = true;
        return Optional.of(new Command.AlterShard(
                brokerId,
                self.get().brokerEpoch(),
                shard.shardId(),
                shard.leaderEpoch(),
                shard.version(),
                others.stream()
                        .map(id -> new InSyncReplica(
                                id,
                                shard.replica(id)
                                        .map(ShardAssignment.Replica::brokerEpoch)
                                        .orElse(-1L)))
                        .toList()));
    }

    /** Records that a proposal completed or timed out. It is retried unless the next image shows the removal. */
    public void onResult(long nowMs) {
        inFlight = false;
        notBeforeMs = nowMs + RETRY_MS;
    }
}
