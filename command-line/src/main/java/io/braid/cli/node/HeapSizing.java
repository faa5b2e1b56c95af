package io.braid.cli.node;

/**
 * Decides how much free heap the G1 collector keeps. G1 resizes the heap only at the end of a concurrent cycle, to the free
 * ratios in force at that time, and an idle process starts no cycle. A busy node therefore keeps room for a full young
 * generation, and a node that has become quiet collects until the heap stops shrinking. Pure; called once per second.
 */
final class HeapSizing {
    /** A node is busy while it allocates more than the maximum heap divided by this value per second. */
    private static final int QUIET_ALLOCATION_SHARE = 512;

    /** It must also use this much CPU time per second, because the periodic scans of many idle partitions allocate too. */
    private static final long QUIET_CPU_MS = 100;

    /** A burst, such as a metrics scrape, may exceed a quiet rate by the amount of this many seconds. */
    private static final int BURST_SECONDS = 8;

    /** The time after the last busy second at which the heap starts to shrink. */
    static final int QUIET_SECONDS = 10;

    /** The time after which a node that has stayed quiet shrinks again, if its slow allocation has enlarged the heap. */
    static final int REPEAT_SECONDS = 300;

    /** The interval at which a node that has shrunk trims again, because the compiler keeps freeing native memory. */
    private static final int TRIM_SECONDS = 30;

    /** G1 counts whole regions, which have at least 1 MiB. */
    private static final long RESOLUTION_BYTES = 2 << 20;

    /** Twice the young generation of bin/braid. With less, G1 would mark the heap after almost every collection. */
    private static final int BUSY_FREE_PERCENT = 30;

    private static final long MIN_QUIET_FREE_BYTES = 24 << 20;

    /** The live heap of an empty node. At startup, it is still in the young generation. */
    private static final long MIN_LIVE_BYTES = 16 << 20;

    /** A marking, the collection after it and a mixed collection. If none of them frees memory, no further one will. */
    static final int FRUITLESS_COLLECTIONS = 3;

    /** The time between two rounds of shrinking, as a multiple of the first round's duration. This bounds their CPU use. */
    static final int PAUSE_RATIO = 20;

    private static final int GROW_SECONDS = 3;
    private static final long GROW_INTERVAL_MS = 200;
    private static final long SHRINK_INTERVAL_MS = 1000;

    /**
     * The state of the heap.
     *
     * @param collections the number of young collections so far
     * @param edenBytes the allocation since the last collection
     * @param oldBytes the used part of the old generation, including its garbage
     * @param cpuMs the CPU time of the live threads, without the collector and the compiler
     */
    record Sample(long collections, long edenBytes, long oldBytes, long committedBytes, long cpuMs) {}

    /**
     * The settings for the next second.
     *
     * @param periodicMs the time without a collection after which G1 starts a concurrent cycle, or 0 for never
     * @param trimsNative whether to return the free memory of the C library now
     */
    record Settings(int minFreePercent, int maxFreePercent, long periodicMs, boolean trimsNative) {}

    /** A leaky bucket, which detects a rate that is exceeded by more than a burst. */
    private static final class Rate {
        private final long perSecond;
        private long excess;

        Rate(long perSecond) {
            this.perSecond = perSecond;
        }

        boolean isExceededWith(long amount) {
            long limit = BURST_SECONDS * perSecond;
            excess = Math.min(limit, Math.max(0, excess + amount - perSecond));
            return excess == limit;
        }
    }

    private final long maxBytes;
    private final Rate allocation;
    private final Rate cpu = new Rate(QUIET_CPU_MS);
    private Sample last = new Sample(0, 0, 0, 0, 0);
    private long busySeconds;
    private long quietSeconds;
    private long pauseSeconds;

    /** The heap after the last round of shrinking, or null if the node has been busy since. */
    private Sample shrunk;

    // The current round of shrinking, which has a duration of 0 if there is none.
    private long roundSeconds;
    private Sample progress;

    HeapSizing(long maxBytes) {
        this.maxBytes = maxBytes;
        this.allocation = new Rate(Math.max(RESOLUTION_BYTES, maxBytes / QUIET_ALLOCATION_SHARE));
    }

    Settings next(Sample now) {
        boolean busy = isBusy(now);
        last = now;
        busySeconds = busy ? busySeconds + 1 : 0;
        quietSeconds++;
        pauseSeconds--;
        if (busy) {
            endRound(null);
        } else if (roundSeconds > 0 || isRoundDue(now)) {
            return shrink(now);
        }
        // The round's last cycle may still be running. A later one makes room, or else every collection would start a
        // cycle.
        boolean trims = shrunk != null && quietSeconds % TRIM_SECONDS == 0;
        if (shrunk != null && shrunk.collections() == now.collections()) {
            return keeping(quietFreeBytes(), 0, trims);
        }
        long freeBytes = maxBytes / 100 * BUSY_FREE_PERCENT;
        // The time limit keeps a heap that cannot grow from being collected continuously.
        boolean cramped = busy
                && busySeconds <= GROW_SECONDS
                && now.committedBytes() < Math.min(maxBytes, now.oldBytes() + freeBytes / 2);
        return keeping(freeBytes, cramped ? GROW_INTERVAL_MS : 0, trims);
    }

    private boolean isBusy(Sample now) {
        long collections = now.collections() - last.collections();
        long allocated = collections == 0 ? now.edenBytes() - last.edenBytes() : now.edenBytes();
        // The samples miss the allocation between two collections.
        boolean allocates = allocation.isExceededWith(collections > 2 ? maxBytes : allocated);
        return cpu.isExceededWith(now.cpuMs() - last.cpuMs()) && allocates;
    }

    private boolean isRoundDue(Sample now) {
        if (shrunk == null) {
            return pauseSeconds <= 0 && quietSeconds >= QUIET_SECONDS;
        }
        return pauseSeconds <= 0
                && quietSeconds >= REPEAT_SECONDS
                && now.oldBytes() + now.edenBytes() > shrunk.committedBytes();
    }

    private Settings shrink(Sample now) {
        if (roundSeconds++ == 0 || hasDropped(now)) {
            progress = now;
        }
        boolean done = now.collections() - progress.collections() >= FRUITLESS_COLLECTIONS;
        if (done) {
            endRound(now);
        }
        return keeping(quietFreeBytes(), done ? 0 : SHRINK_INTERVAL_MS, done);
    }

    private boolean hasDropped(Sample now) {
        long step = Math.max(RESOLUTION_BYTES, progress.committedBytes() / 32);
        return progress.committedBytes() - now.committedBytes() > step || progress.oldBytes() - now.oldBytes() > step;
    }

    private void endRound(Sample result) {
        pauseSeconds = Math.max(pauseSeconds, PAUSE_RATIO * roundSeconds);
        roundSeconds = 0;
        quietSeconds = 0;
        shrunk = result;
    }

    private long quietFreeBytes() {
        return Math.max(MIN_QUIET_FREE_BYTES, last.oldBytes() / 8);
    }

    /** Keeps between once and twice this much heap free. */
    private Settings keeping(long freeBytes, long periodicMs, boolean trimsNative) {
        long usedBytes = Math.max(last.oldBytes(), MIN_LIVE_BYTES);
        return new Settings(
                (int) (100 * freeBytes / (usedBytes + freeBytes)),
                (int) (200 * freeBytes / (usedBytes + 2 * freeBytes)),
                periodicMs,
                trimsNative);
    }
}
