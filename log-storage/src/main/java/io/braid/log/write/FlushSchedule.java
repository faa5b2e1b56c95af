package io.braid.log.write;

/**
 * Spreads the shards' periodic fsyncs evenly over the flush interval. Shards whose load started together would otherwise stay
 * in step, and their simultaneous fsyncs would delay requests. Pure.
 */
public final class FlushSchedule {
    /** Its multiples have evenly distributed fractions, however many shards there are. */
    private static final double GOLDEN_RATIO = 1.618033988749895;

    private FlushSchedule() {}

    /** Returns the time of the shard's first fsync after {@code sinceMs}, which is at most one interval later. */
    public static long nextMs(int shard, long sinceMs, long intervalMs) {
        long phaseMs = (long) (shard * GOLDEN_RATIO % 1 * intervalMs);
        return sinceMs + intervalMs - Math.floorMod(sinceMs - phaseMs, intervalMs);
    }
}
