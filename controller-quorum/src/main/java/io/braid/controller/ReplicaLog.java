package io.braid.controller;

import java.util.List;

/**
 * Describes a replica's log while the shard has no leader, so that the log cannot change. Immutable.
 *
 * @param shardVersion the version of the shard that the replica has applied
 * @param epochs the latest leader epochs in the log, newest first
 * @param hasGap whether entries are missing before the end of the log; without epochs, the entire log is missing
 */
public record ReplicaLog(int brokerId, long brokerEpoch, int shardVersion, List<Epoch> epochs, boolean hasGap) {
    /** The maximum number of epochs that a replica reports. */
    public static final int MAX_EPOCHS = 1024;

    public ReplicaLog {
        epochs = List.copyOf(epochs);
    }

    /** A leader epoch and the exclusive end of its entries. */
    public record Epoch(int leaderEpoch, long endLsn) {}

    /** Returns the last epoch, which is -1 in an empty log. */
    public Epoch end() {
        return epochs.isEmpty() ? new Epoch(-1, 0) : epochs.get(0);
    }

    public ReplicaLog asMissing() {
        return new ReplicaLog(brokerId, brokerEpoch, shardVersion, List.of(), true);
    }

    /** Returns whether the replica's log is in a directory that its broker no longer has. */
    public boolean isMissing() {
        return hasGap && epochs.isEmpty();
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
                + (isMissing() ? " without its directory" : hasGap ? " with a gap" : "");
    }
}
