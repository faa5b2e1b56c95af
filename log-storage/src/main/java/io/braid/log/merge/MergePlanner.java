package io.braid.log.merge;

import io.braid.log.compact.DirtyPart;
import io.braid.log.compact.TopicCompaction;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides what to merge. {@link #plan} selects adjacent segments in this order of priority: segments that free the most
 * space per byte copied, segments with data that has been dead for a long time, many small segments that fit into one,
 * and old segments with interleaved partitions. For compacted topics, {@link #isDue} selects the partitions, and
 * {@link #shouldAbsorb} selects the older runs of compacted segments whose live data the same pass copies. Pure: uses
 * no files and no clock.
 */
record MergePlanner(Limits limits) {
    /** The {@link Candidate#deadSinceMs} of a segment that must be rewritten regardless of the age of its dead bytes. */
    static final long ERASE_NOW = Long.MIN_VALUE;

    /** A segment is small if it is at most the maximum size divided by this value. */
    private static final int SMALL_SHARE = 4;

    /** A young segment is small only if it has at most the maximum number of batches divided by this value. */
    private static final int YOUNG_SHARE = 32;
    /** A segment is young for this fraction of the age at which it is sorted; an hour by default. */
    private static final int YOUNG_AGE_SHARE = 24;

    /**
     * The thresholds for starting a merge and the limits on its size.
     *
     * @param minDeadRatio the minimum fraction of a file that a merge must free
     * @param minReclaimBytes the minimum number of bytes that a merge must free
     * @param maxDeadAgeMs the age of dead bytes at which both minimums are ignored
     * @param sortAfterMs the age at which a scattered segment is sorted
     * @param mergeSegments the minimum number of small adjacent segments to merge
     * @param maxBytes the maximum size of a segment merged from several
     * @param maxBatches the maximum number of batches in such a segment
     */
    public record Limits(
            double minDeadRatio,
            long minReclaimBytes,
            long maxDeadAgeMs,
            long sortAfterMs,
            int mergeSegments,
            long maxBytes,
            int maxBatches) {}

    /**
     * A sealed segment.
     *
     * @param eligible whether it may be merged
     * @param fileBytes its current size
     * @param keptBytes its size after a merge
     * @param keptBatches its number of batches after a merge
     * @param deadSinceMs the wall-clock time since which it has had dead bytes, or -1 if it has none
     * @param sealedMs the wall-clock time of sealing
     * @param scattered whether it is unsorted and sorting would allow longer sequential reads
     */
    public record Candidate(
            boolean eligible,
            long fileBytes,
            long keptBytes,
            int keptBatches,
            long deadSinceMs,
            long sealedMs,
            boolean scattered) {
        long reclaimable() {
            return fileBytes - keptBytes;
        }

        double deadRatio() {
            return fileBytes == 0 ? 0 : (double) reclaimable() / fileBytes;
        }
    }

    /** The reason for a merge. */
    public enum Reason {
        /** Much of the data is dead. */
        RECLAIM,
        /** Some data has been dead for a long time. */
        AGE,
        /** The segments are small. */
        MERGE,
        /** The partitions are interleaved. */
        SORT
    }

    /** A plan to merge the candidates {@code from} through {@code to}, inclusive, into one segment. */
    public record Plan(int from, int to, Reason reason) {}

    /**
     * Returns the next merge of adjacent segments.
     *
     * @param candidates all sealed segments in log order; any segments between two consecutive candidates have been
     *     deleted
     * @param nowMs the wall-clock time
     * @param spaceBytes the disk space available for the new segment
     */
    public Optional<Plan> plan(List<Candidate> candidates, long nowMs, long spaceBytes) {
        Optional<Plan> plan = reclaim(candidates, spaceBytes);
        if (plan.isEmpty()) {
            plan = first(candidates, spaceBytes, Reason.AGE, i -> isLongDead(candidates.get(i), nowMs));
        }
        if (plan.isEmpty()) {
            plan = merge(candidates, nowMs, spaceBytes);
        }
        if (plan.isEmpty()) {
            plan = first(candidates, spaceBytes, Reason.SORT, i -> isToBeSorted(candidates.get(i), nowMs));
        }
        return plan;
    }

    private Optional<Plan> reclaim(List<Candidate> candidates, long spaceBytes) {
        int best = -1;
        for (int i = 0; i < candidates.size(); i++) {
            Candidate one = candidates.get(i);
            boolean fits = one.eligible() && isWorth(one) && one.keptBytes() <= spaceBytes;
            if (fits && (best < 0 || one.deadRatio() > candidates.get(best).deadRatio())) {
                best = i;
            }
        }
        return best < 0
                ? Optional.empty()
                : Optional.of(grow(candidates, best, spaceBytes, Reason.RECLAIM, i -> isWorth(candidates.get(i))));
    }

    private boolean isWorth(Candidate one) {
        return one.deadRatio() >= limits.minDeadRatio() && one.reclaimable() >= limits.minReclaimBytes();
    }

    boolean isLongDead(Candidate one, long nowMs) {
        return one.deadSinceMs() == ERASE_NOW
                || (one.deadSinceMs() >= 0 && nowMs - one.deadSinceMs() >= limits.maxDeadAgeMs());
    }

    private boolean isToBeSorted(Candidate one, long nowMs) {
        return one.scattered() && nowMs - one.sealedMs() >= limits.sortAfterMs();
    }

    /** Starts at the oldest wanted segment. One with erased data goes first, because an erasure has a deadline. */
    private Optional<Plan> first(List<Candidate> candidates, long spaceBytes, Reason reason, IntPredicate wanted) {
        return IntStream.range(0, candidates.size())
                .filter(i -> candidates.get(i).eligible() && candidates.get(i).keptBytes() <= spaceBytes)
                .filter(wanted)
                .boxed()
                .min(Comparator.comparing((Integer i) -> candidates.get(i).deadSinceMs() != ERASE_NOW)
                        .thenComparing(Comparator.naturalOrder()))
                .map(seed -> grow(candidates, seed, spaceBytes, reason, wanted));
    }

    /** Adds adjacent segments that qualify for the same reason, as long as the result fits into one segment. */
    private Plan grow(List<Candidate> candidates, int seed, long spaceBytes, Reason reason, IntPredicate wanted) {
        int from = seed;
        int to = seed;
        long bytes = candidates.get(seed).keptBytes();
        int batches = candidates.get(seed).keptBatches();
        while (true) {
            int next = to + 1;
            if (!joins(candidates, to, next)
                    || !wanted.test(next)
                    || !fits(candidates, next, bytes, batches, spaceBytes)) {
                next = from - 1;
                if (!joins(candidates, next, from)
                        || !wanted.test(next)
                        || !fits(candidates, next, bytes, batches, spaceBytes)) {
                    return new Plan(from, to, reason);
                }
            }
            from = Math.min(from, next);
            to = Math.max(to, next);
            bytes += candidates.get(next).keptBytes();
            batches += candidates.get(next).keptBatches();
        }
    }

    private boolean fits(List<Candidate> candidates, int next, long bytes, int batches, long spaceBytes) {
        Candidate one = candidates.get(next);
        return bytes + one.keptBytes() <= Math.min(limits.maxBytes(), spaceBytes)
                && batches + one.keptBatches() <= limits.maxBatches();
    }

    /** Returns whether both candidates exist and are eligible. */
    private static boolean joins(List<Candidate> candidates, int older, int newer) {
        return older >= 0
                && newer < candidates.size()
                && candidates.get(older).eligible()
                && candidates.get(newer).eligible();
    }

    /**
     * Finds the oldest sequence of adjacent small segments in which none makes up more than half of the total size. The
     * sequence is made as long as possible. Fewer segments suffice if they reach the limit on batches.
     */
    private Optional<Plan> merge(List<Candidate> candidates, long nowMs, long spaceBytes) {
        for (int from = 0; from < candidates.size(); from++) {
            int to = from - 1;
            long bytes = 0;
            long largest = 0;
            int batches = 0;
            while (to + 1 < candidates.size()
                    && isSmall(candidates.get(to + 1), nowMs)
                    && (to < from || joins(candidates, to, to + 1))
                    && fits(candidates, to + 1, bytes, batches, spaceBytes)) {
                to++;
                bytes += candidates.get(to).keptBytes();
                batches += candidates.get(to).keptBatches();
                largest = Math.max(largest, candidates.get(to).keptBytes());
            }
            boolean full = to + 1 < candidates.size()
                    && isSmall(candidates.get(to + 1), nowMs)
                    && batches + candidates.get(to + 1).keptBatches() > limits.maxBatches();
            int needed = full ? Math.min(SMALL_SHARE, limits.mergeSegments()) : limits.mergeSegments();
            if (to - from + 1 >= needed && largest <= bytes / 2) {
                return Optional.of(new Plan(from, to, Reason.MERGE));
            }
        }
        return Optional.empty();
    }

    /** Copying many batches is expensive, so it waits until they have outlived short retention times. */
    private boolean isSmall(Candidate one, long nowMs) {
        boolean young = nowMs - one.sealedMs() < limits.sortAfterMs() / YOUNG_AGE_SHARE;
        return one.eligible()
                && !(young && one.keptBatches() > limits.maxBatches() / YOUNG_SHARE)
                && one.keptBytes() <= limits.maxBytes() / SMALL_SHARE;
    }

    /** Returns whether a partition's dirty ratio or the age of its dirty data makes it due for compaction. */
    static boolean isDue(DirtyPart part, TopicCompaction topic, long nowMs) {
        return part.dirtyBytes() > 0 && (part.dirtyRatio() > topic.minDirtyRatio() || nowMs >= part.dueMs(topic));
    }

    /**
     * Returns whether a compaction pass should copy the live data of an older run of compacted segments, so that the
     * run can be deleted. This keeps the runs few and mostly live.
     *
     * @param bytes the size of the run
     * @param liveBytes the live bytes in the run
     * @param smallest whether neither this run nor any newer run has more live bytes than the pass would write
     *     without that run
     */
    static boolean shouldAbsorb(long bytes, long liveBytes, boolean smallest) {
        return smallest || (liveBytes > 0 && liveBytes < bytes / 2);
    }
}
