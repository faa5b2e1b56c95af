package io.braid.broker.operations;

/** Adds up the records that an offset reset replays and skips. Confined to one thread. */
public final class ResetTally {
    public static final String VIEW_CAVEAT = "at most, because the offsets of a view have gaps";

    private long replayed;
    private long skipped;

    /** Adds a partition. A group whose offset is below the log start offset would continue from that start. */
    public void add(long logStart, long committed, long target) {
        long shift = target - Math.max(logStart, committed);
        replayed += Math.max(0, -shift);
        skipped += Math.max(0, shift);
    }

    public Estimate estimate() {
        return Estimate.ofReset(replayed, skipped);
    }
}
