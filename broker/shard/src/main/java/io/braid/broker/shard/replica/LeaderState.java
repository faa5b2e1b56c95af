package io.braid.broker.shard.replica;

import io.braid.controller.Command;
import io.braid.log.config.Durability;
import io.braid.protocol.invariant.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state of this broker in one leader epoch: the followers' progress and the resulting ISR.
 *
 * <p>It starts with no knowledge of any follower, so that no progress from an earlier epoch applies. Owned by the shard
 * thread.
 */
final class LeaderState {
    /** The backoff after a proposal that was rejected or whose outcome is unknown. */
    private static final long RETRY_MS = 500;

    private final ReplicaConfig config;
    private final long epochStartLsn;
    private final long electedMs;
    private final InSyncSet inSync;
    private final TreeMap<Integer, FollowerProgress> followers = new TreeMap<>();
    private ShardAssignment assignment;
    private long proposeNotBeforeMs;

    /** The highest min.insync.replicas that a write in this epoch has required, or 0. A shard does not know its topics' settings. */
    private int requiredInSync;
    /** The LSN below which entries may have been acknowledged without a commit. */
    private long acknowledgedLsn;

    /**
     * Starts a leader epoch.
     *
     * @param epochStartLsn the end of the log when the epoch started, including its epoch start entry; once the
     *     commit LSN reaches it, everything that earlier leaders committed is known to be committed
     */
    LeaderState(ReplicaConfig config, ShardAssignment assignment, long epochStartLsn, long nowMs) {
        this.config = config;
        this.assignment = assignment;
        this.epochStartLsn = epochStartLsn;
        this.electedMs = nowMs;
        this.inSync = new InSyncSet(assignment.version(), assignment.inSync());
        trackReplicas(nowMs);
    }

    int leaderEpoch() {
        return assignment.leaderEpoch();
    }

    long epochStartLsn() {
        return epochStartLsn;
    }

    /** Returns the size of the committed ISR. */
    int inSyncCount() {
        return inSync.committed().size();
    }

    /** Returns whether the ISR satisfies min.insync.replicas. */
    boolean hasEnoughInSync(Durability durability) {
        int required = minInSync(durability);
        requiredInSync = Math.max(requiredInSync, required);
        return inSyncCount() >= required;
    }

    /** Replicas that a move is adding do not count, because they cannot be in sync yet. */
    int minInSync(Durability durability) {
        return durability.inSyncOf(assignment.settledReplicas());
    }

    /**
     * Applies a newer assignment in the same epoch. A follower that has left the ISR may have failed or lost entries, so
     * its earlier acknowledgments no longer count.
     */
    void assign(ShardAssignment newer, long nowMs) {
        Invariants.check(newer.leaderEpoch() == leaderEpoch(), "a leader's state belongs to one epoch");
        assignment = newer;
        if (newer.version() > inSync.version()) {
            for (int member : inSync.union()) {
                if (!newer.inSync().contains(member)) {
                    followers.computeIfPresent(member, (id, old) -> new FollowerProgress(old.brokerEpoch(), nowMs));
                }
            }
        }
        inSync.onImage(newer.version(), newer.inSync());
        trackReplicas(nowMs);
        proposeNotBeforeMs = 0;
    }

    /** See {@link ShardReplica#onEpochResumed}. */
    void onResumed() {
        inSync.onProposalLost(followers.keySet());
    }

    private void trackReplicas(long nowMs) {
        followers.keySet().removeIf(id -> assignment.replica(id).isEmpty());
        for (ShardAssignment.Replica replica : assignment.replicas()) {
            FollowerProgress known = followers.get(replica.brokerId());
            if (replica.brokerId() != config.brokerId()
                    && (known == null || known.brokerEpoch() < replica.brokerEpoch())) {
                followers.put(replica.brokerId(), new FollowerProgress(replica.brokerEpoch(), nowMs));
            }
        }
    }

    /** Returns whether this broker is the only replica that a commit requires. */
    boolean alone() {
        int[] union = inSync.union();
        return union.length == 0 || (union.length == 1 && union[0] == config.brokerId());
    }

    /** Returns whether this leader is alone in the ISR although other replicas are running, and was elected after a time. */
    boolean awaitsFollowers(long electedAfterMs) {
        return alone()
                && electedMs > electedAfterMs
                && assignment.replicas().stream()
                        .anyMatch(one -> one.unfenced() && one.brokerId() != config.brokerId());
    }

    /** Returns the replicas that must have an entry before it is committed. The array is replaced when they change. */
    int[] awaited() {
        return inSync.union();
    }

    /** Returns the LSN up to which all members have acknowledged, given this broker's own LSN. */
    long safeLsn(long ownLsn) {
        long safe = ownLsn;
        for (int member : inSync.union()) {
            if (member != config.brokerId()) {
                FollowerProgress progress = followers.get(member);
                safe = Math.min(safe, progress == null ? 0 : progress.ackLsn());
            }
        }
        return safe;
    }

    /** Validates a fetch without regard to the log's contents, and returns the error or NONE. */
    Errors validate(ReplicaFetch fetch) {
        if (fetch.leaderEpoch() != leaderEpoch()) {
            return fetch.leaderEpoch() < leaderEpoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
        }
        FollowerProgress progress = followers.get(fetch.brokerId());
        if (progress == null) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        return fetch.brokerEpoch() < progress.brokerEpoch() ? Errors.STALE_BROKER_EPOCH : Errors.NONE;
    }

    /** Returns whether the follower's log has been matched with the leader's, in this broker and leader epoch. */
    boolean matched(ReplicaFetch fetch) {
        FollowerProgress progress = followers.get(fetch.brokerId());
        return progress != null && progress.brokerEpoch() == fetch.brokerEpoch() && progress.matched();
    }

    /** Records a valid fetch that does not diverge. */
    void onFetch(ReplicaFetch fetch, long endLsn, long nowMs) {
        FollowerProgress progress = followers.get(fetch.brokerId());
        if (progress.brokerEpoch() < fetch.brokerEpoch()) {
            // Our image does not show this incarnation yet. The progress of the previous one no longer applies.
            progress = new FollowerProgress(fetch.brokerEpoch(), nowMs);
            followers.put(fetch.brokerId(), progress);
        }
        progress.onFetch(Math.min(fetch.ackLsn(), endLsn), endLsn, nowMs);
    }

    void tick(long endLsn, long nowMs) {
        for (var follower : followers.entrySet()) {
            if (!isSilent(follower.getKey(), nowMs)) {
                follower.getValue().tick(endLsn, nowMs);
            }
        }
    }

    private boolean isSilent(int brokerId, long nowMs) {
        FollowerProgress progress = followers.get(brokerId);
        return progress != null && config.contact().isSilent(brokerId, progress.sinceMs(), nowMs);
    }

    /** Records that the entries below an LSN may have been acknowledged to a client that does not wait for their commit. */
    void onAcknowledged(long lsn) {
        acknowledgedLsn = Math.max(acknowledgedLsn, lsn);
    }

    /** Returns whether another broker may take over at any moment, and would truncate all further entries. */
    boolean isLeaving() {
        return inSync.isLeaving();
    }

    /**
     * Returns whether to leave the ISR, because no in-sync follower reaches this leader but each could lead another replica.
     * The leader stays if it has the only copy of an acknowledged record.
     */
    private boolean mustHandOver(long commitLsn, long nowMs) {
        if (followers.size() < 2 || inSyncCount() < 2 || acknowledgedLsn > commitLsn) {
            return false;
        }
        FollowerContact contact = config.contact();
        boolean ready = true;
        for (int member : inSync.committed()) {
            if (member != config.brokerId()) {
                if (!isOverdue(member, nowMs)) {
                    return false;
                }
                ready &= contact.isLost(member, followers.get(member).sinceMs(), nowMs)
                        && followers.keySet().stream().anyMatch(other -> contact.reaches(other, member, nowMs));
            }
        }
        followers.keySet().forEach(id -> contact.onMissing(id, nowMs));
        return ready;
    }

    private boolean isOverdue(int brokerId, long nowMs) {
        FollowerProgress progress = followers.get(brokerId);
        return progress != null && config.contact().isOverdue(brokerId, progress.sinceMs(), nowMs);
    }

    /** Returns the next ISR change, if one is due, and marks it as proposed. */
    Optional<Command.AlterShard> proposal(long commitLsn, long endLsn, long nowMs) {
        if (followers.isEmpty() || !inSync.mayPropose() || nowMs < proposeNotBeforeMs) {
            return Optional.empty();
        }
        Optional<ShardAssignment.Replica> self = assignment.replica(config.brokerId());
        if (self.isEmpty() || !self.get().unfenced()) {
            return Optional.empty();
        }
        List<Command.InSyncReplica> wanted =
                mustHandOver(commitLsn, nowMs) ? otherMembers() : wanted(commitLsn, endLsn, nowMs);
        boolean same = wanted.size() == inSync.committed().size()
                && wanted.stream().allMatch(member -> inSync.committed().contains(member.brokerId()));
        if (same && !inSync.mustMoveOn()) {
            return Optional.empty();
        }
        Command.AlterShard command = new Command.AlterShard(
                config.brokerId(),
                self.get().brokerEpoch(),
                assignment.shardId(),
                leaderEpoch(),
                inSync.version(),
                wanted);
        inSync.onProposed(command);
        return Optional.of(command);
    }

    /**
     * Handles the result of a proposal.
     *
     * @param error the result; REQUEST_TIMED_OUT and similar errors mean that the outcome is unknown
     */
    void onProposalResult(Command.AlterShard command, Errors error, long nowMs) {
        inSync.onResult(command, error);
        if (error != Errors.NONE) {
            proposeNotBeforeMs = nowMs + RETRY_MS;
        }
    }

    private List<Command.InSyncReplica> otherMembers() {
        return assignment.replicas().stream()
                .filter(one -> one.brokerId() != config.brokerId()
                        && inSync.committed().contains(one.brokerId()))
                .map(one -> new Command.InSyncReplica(one.brokerId(), one.brokerEpoch()))
                .toList();
    }

    private List<Command.InSyncReplica> wanted(long commitLsn, long endLsn, long nowMs) {
        List<Command.InSyncReplica> wanted = new ArrayList<>();
        for (ShardAssignment.Replica replica : assignment.replicas()) {
            FollowerProgress progress = followers.get(replica.brokerId());
            boolean keep;
            if (progress == null) {
                keep = true; // this broker
            } else if (!replica.unfenced()) {
                keep = false;
            } else if (inSync.committed().contains(replica.brokerId())) {
                keep = !progress.lags(endLsn, nowMs, config.lagTimeMaxMs());
            } else {
                keep = mayJoin(progress, replica, commitLsn, nowMs);
            }
            if (keep) {
                wanted.add(new Command.InSyncReplica(replica.brokerId(), replica.brokerEpoch()));
            }
        }
        removeSilent(wanted, nowMs);
        removeDemoted(wanted);
        return wanted;
    }

    /**
     * Omits followers whose links are dead, without waiting for their lag. Another follower must be in contact. Otherwise this leader may be
     * the one that is cut off, and its followers must stay electable.
     */
    private void removeSilent(List<Command.InSyncReplica> wanted, long nowMs) {
        int heard = 0;
        for (Command.InSyncReplica member : wanted) {
            heard += isOverdue(member.brokerId(), nowMs) ? 0 : 1;
        }
        if (heard < wanted.size() && heard >= Math.max(requiredInSync, 2)) {
            wanted.removeIf(member -> isSilent(member.brokerId(), nowMs));
        }
    }

    /** Omits demoted followers that no write needs. A shard keeps two copies, and an idle shard keeps its members. */
    private void removeDemoted(List<Command.InSyncReplica> wanted) {
        if (assignment.replica(config.brokerId()).orElseThrow().demoted()) {
            return;
        }
        int needed = Math.max(requiredInSync, 2);
        for (ShardAssignment.Replica replica : assignment.replicas()) {
            if (replica.demoted()
                    && wanted.size() > needed
                    && (requiredInSync > 0 || !inSync.committed().contains(replica.brokerId()))) {
                wanted.removeIf(member -> member.brokerId() == replica.brokerId());
            }
        }
    }

    private boolean mayJoin(FollowerProgress progress, ShardAssignment.Replica replica, long commitLsn, long nowMs) {
        return progress.brokerEpoch() == replica.brokerEpoch()
                && !isSilent(replica.brokerId(), nowMs)
                && progress.ackLsn() >= commitLsn
                && progress.ackLsn() >= epochStartLsn
                && progress.caughtUpSince(nowMs - config.lagTimeMaxMs());
    }
}
