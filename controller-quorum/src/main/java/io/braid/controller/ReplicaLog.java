package io.braid.controller;

import java.util.List;

/**
 * Describes a replica's log while the shard has no leader, so that the log cannot change. Immutable.
 *
 * @param shardVersion the version of the shard that the replica has applied
 * @param epochs the latest leader epochs in the log, newest first
 * @param hasGap whether entries are missing before the end of the log; without epochs, the entire log is missing
 * @param loss what the replica may have held beyond this log
 * @param removedEndLsn the end of the committed entries that the log has lost, or 0
 * @param toleratedLsn the end of the gap if the log can serve its other entries and no repair is in sight, or 0
 */
public record ReplicaLog(
        int brokerId,
        long brokerEpoch,
        int shardVersion,
        List<Epoch> epochs,
        boolean hasGap,
        Loss loss,
        long removedEndLsn,
        long toleratedLsn) {
    /** The maximum number of epochs that a replica reports. */
    public static final int MAX_EPOCHS = 1024;

    public ReplicaLog {
        epochs = List.copyOf(epochs);
    }

    public ReplicaLog(int brokerId, long brokerEpoch, int shardVersion, List<Epoch> epochs, boolean hasGap) {
        this(brokerId, brokerEpoch, shardVersion, epochs, hasGap, Loss.NONE, 0, 0);
    }

    /** The evidence that a replica has acknowledged more than its log holds. */
    public enum Loss {
        NONE,
        /** The log has lost its end, or the broker acknowledges entries without an fsync. */
        POSSIBLE,
        /** The shard's directory or some of its committed entries are gone. */
        CERTAIN,
        /** The broker has started without the log directory, which may come back. */
        DIRECTORY
    }

    /** A leader epoch and the exclusive end of its entries. */
    public record Epoch(int leaderEpoch, long endLsn) {}

    /** Returns the last epoch, which is -1 in an empty log. */
    public Epoch end() {
        return epochs.isEmpty() ? new Epoch(-1, 0) : epochs.get(0);
    }

    public ReplicaLog with(Loss evidence, long removedEnd) {
        boolean missing = evidence == Loss.DIRECTORY && epochs.isEmpty();
        return new ReplicaLog(
                brokerId, brokerEpoch, shardVersion, epochs, hasGap || missing, evidence, removedEnd, toleratedLsn);
    }

    public ReplicaLog tolerating(long gapEndLsn) {
        return new ReplicaLog(brokerId, brokerEpoch, shardVersion, epochs, hasGap, loss, removedEndLsn, gapEndLsn);
    }

    /** Returns whether the replica's real log may be in a directory that its broker has started without. */
    public boolean isMissing() {
        return loss == Loss.DIRECTORY || (hasGap && epochs.isEmpty());
    }

    /** Returns whether the other log is known to be a prefix of this log. */
    public boolean contains(ReplicaLog other) {
        Epoch end = other.end();
        return end.endLsn() == 0
                || epochs.stream()
                        .anyMatch(own -> own.leaderEpoch() == end.leaderEpoch() && own.endLsn() >= end.endLsn());
    }

    /** Returns whether the other log is known to end with entries whose LSNs belong to a later epoch in this log. */
    public boolean replaces(ReplicaLog other) {
        return end().leaderEpoch() > other.end().leaderEpoch()
                && epochs.stream()
                        .filter(own -> own.leaderEpoch() <= other.end().leaderEpoch())
                        .findFirst()
                        .filter(shared -> shared.endLsn() < other.end().endLsn())
                        .isPresent();
    }

    @Override
    public String toString() {
        return "broker " + brokerId + " epoch " + end().leaderEpoch() + " end " + end().endLsn()
                + (isMissing() ? " without its directory" : hasGap ? " with a gap" : "")
                + (loss == Loss.CERTAIN ? " after losing files" : "");
    }
}
