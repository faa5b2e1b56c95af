package io.braid.log.config;

/**
 * The conditions for acknowledging a write.
 *
 * @param minInSyncReplicas the required size of the ISR, {@link #BY_REPLICAS}, or 0 if the write does not wait for
 *     followers
 * @param flushMessages the number of records after which the replicas must fsync, or {@link #NO_FLUSH}
 */
public record Durability(int minInSyncReplicas, long flushMessages) {
    /** The default of {@code min.insync.replicas}: 2 in a shard with three or more replicas, and otherwise 1. */
    public static final int BY_REPLICAS = -1;

    public static final long NO_FLUSH = Long.MAX_VALUE;

    public static final Durability NONE = replicated(0);

    /** Returns the conditions of a write that needs no fsync. */
    public static Durability replicated(int minInSyncReplicas) {
        return new Durability(minInSyncReplicas, NO_FLUSH);
    }

    /** Returns the size of the ISR that the write requires in a shard with this many replicas. */
    public int inSyncOf(int replicas) {
        return Math.min(replicas, minInSyncReplicas == BY_REPLICAS ? defaultInSync(replicas) : minInSyncReplicas);
    }

    public static int defaultInSync(int replicas) {
        return replicas >= 3 ? 2 : 1;
    }

    /** Returns whether these conditions, in a shard with this many replicas, require more than others in theirs. */
    public boolean exceeds(int replicas, Durability other, int otherReplicas) {
        return flushMessages < other.flushMessages || inSyncOf(replicas) > other.inSyncOf(otherReplicas);
    }

    public boolean flushes() {
        return flushMessages != NO_FLUSH;
    }

    /** Returns conditions that require no less than the default size of the ISR. */
    public Durability atLeastDefault() {
        return minInSyncReplicas == 1 ? new Durability(BY_REPLICAS, flushMessages) : this;
    }

    /** Returns the weakest conditions that satisfy both. */
    public Durability and(Durability other) {
        boolean stricter =
                other.inSyncOf(Integer.MAX_VALUE) > inSyncOf(Integer.MAX_VALUE) || other.inSyncOf(2) > inSyncOf(2);
        return new Durability(
                stricter ? other.minInSyncReplicas : minInSyncReplicas, Math.min(flushMessages, other.flushMessages));
    }
}
