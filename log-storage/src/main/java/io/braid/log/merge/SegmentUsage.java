package io.braid.log.merge;

import io.braid.log.entry.EntryHeader;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentWalk;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;

/**
 * Tracks how much of a sealed segment is live and whether it is <em>scattered</em>, meaning that many of its bytes
 * belong to partitions that are stored in several short pieces. A large directory is sampled, so the
 * cost of an update does not grow with the number of partitions. Used by one background thread at a time.
 */
final class SegmentUsage {
    /** The approximate fixed size of a sorted file's header and trailer. */
    private static final int FILE_OVERHEAD = 256;

    private static final int PARTITION_OVERHEAD = 72;
    private static final int BATCH_OVERHEAD = 12;

    /** Contiguous batches of this total size are read efficiently enough without sorting. */
    private static final long LONG_RUN_BYTES = 64 << 10;

    /** Sorting copies the entire segment, which pays off once 1/n of its bytes are scattered. */
    private static final long SCATTERED_SHARE = 4;

    /** Two batches at most this far apart are read together. */
    private static final long GAP_BYTES = 256;

    /** A directory of at most this many entries is always read completely. */
    private static final int EXACT_ENTRIES = 2048;
    /** A sample has this many evenly spaced clusters of this many consecutive entries. */
    private static final int CLUSTER = 16;
    /** A sample is used only if it predicts the file's size within this factor. */
    private static final double SAMPLE_TOLERANCE = 1.35;

    private long keptBytes;
    private long keptBatches;
    private long deadBytes;
    private long deadSinceMs;
    private Boolean scattered;
    /** The value of {@link io.braid.log.retention.ReclaimSignal#deaths} at the last update, or -1. */
    private long deaths = -1;

    private boolean dying;
    private boolean exact;
    /** The time of the last exact count, or of the first update. */
    private long countedMs;

    /** The totals of some directory entries. Sizes in the file are those of a sorted segment. */
    private static final class Totals {
        long batches;
        long bytes;
        long fileBytes;
        long keptBatches;
        long keptFileBytes;
        long deadBytes;

        void add(DirectoryEntry entry, double live) {
            long liveBatches = live > 0 ? Math.max(1, Math.round(live * entry.batches())) : 0;
            long liveBytes = Math.round(live * entry.bytes());
            batches += entry.batches();
            bytes += entry.bytes();
            fileBytes += inFile(entry.batches(), entry.bytes());
            keptBatches += liveBatches;
            keptFileBytes += live > 0 ? inFile(liveBatches, liveBytes) : 0;
            deadBytes += entry.bytes() - liveBytes;
        }

        private static long inFile(long batches, long bytes) {
            return PARTITION_OVERHEAD + batches * BATCH_OVERHEAD + bytes;
        }
    }

    /** Continues from the times that {@link DeadClocks} has stored, each of which is -1 if there is none. */
    SegmentUsage(long deadSinceMs, long countedMs) {
        this.deadSinceMs = deadSinceMs;
        this.countedMs = countedMs;
    }

    long countedMs() {
        return countedMs;
    }

    boolean isKnown() {
        return deaths >= 0;
    }

    /** Returns the count of deaths at the last update; the lowest is the most outdated. */
    long deaths() {
        return deaths;
    }

    /** Returns whether the last update found newly dead data, so that the next one probably will too. */
    boolean isDying() {
        return dying;
    }

    boolean isExact() {
        return exact;
    }

    /** Returns whether samples may have missed a few dead batches since before the given time. */
    boolean mayHideDeadData(long beforeMs) {
        return countedMs >= 0 && !exact && deadSinceMs < 0 && countedMs <= beforeMs;
    }

    /**
     * Updates the usage from the segment's directory. Blocks.
     *
     * @param mustCount whether a sample is not good enough
     * @return the number of directory entries read
     */
    int update(
            Segment segment,
            TableReader partitions,
            CompactedCursor compacted,
            long deathsNow,
            boolean mustCount,
            long nowMs)
            throws IOException {
        SegmentIndex index = segment.index();
        Totals sample =
                mustCount || index.partitions() <= EXACT_ENTRIES ? null : sample(segment, partitions, compacted);
        boolean counts = sample == null || !isRepresentative(sample, segment);
        Totals totals = counts ? new Totals() : sample;
        if (counts) {
            index.forEach(entry -> {
                totals.add(entry, liveShare(segment, entry, partitions, compacted));
                return true;
            });
        }
        countedMs = Math.min(countedMs, nowMs); // A copied segment may have been sealed by a faster clock.
        long deadBefore = deadBytes;
        extrapolate(totals, counts ? 1 : (double) index.batches() / totals.batches, segment);
        deadBytes += index.omittedBytes().orElse(0);
        if (deadBytes == 0) {
            deadSinceMs = counts ? -1 : deadSinceMs;
        } else if (deadSinceMs < 0) {
            deadSinceMs = countedMs >= 0 && !exact && counts ? countedMs : nowMs;
        }
        countedMs = counts || countedMs < 0 ? nowMs : countedMs;
        dying = deadBytes != deadBefore;
        exact = counts;
        deaths = deathsNow;
        return counts ? index.partitions() : CLUSTER * CLUSTER;
    }

    private static Totals sample(Segment segment, TableReader partitions, CompactedCursor compacted)
            throws IOException {
        SegmentIndex index = segment.index();
        Totals totals = new Totals();
        SegmentWalk walk = new SegmentWalk(index);
        int stride = index.partitions() / CLUSTER;
        for (int i = 0; i < CLUSTER * CLUSTER; i++) {
            DirectoryEntry entry =
                    walk.moveTo(i / CLUSTER * stride + stride / 2 + i % CLUSTER).orElseThrow();
            totals.add(entry, liveShare(segment, entry, partitions, compacted));
        }
        return totals;
    }

    /** Returns false if a few partitions hold much of the data, or if the segment may be entirely dead. */
    private static boolean isRepresentative(Totals sample, Segment segment) throws IOException {
        double expected = (double) segment.endPosition()
                * sample.batches
                / segment.index().batches();
        long withHeaders = Math.max(sample.fileBytes, sample.bytes + sample.batches * EntryHeader.SIZE);
        return sample.keptBatches > 0
                && sample.bytes <= expected * SAMPLE_TOLERANCE
                && withHeaders >= expected / SAMPLE_TOLERANCE;
    }

    private void extrapolate(Totals totals, double scale, Segment segment) {
        keptBatches = Math.round(scale * totals.keptBatches);
        keptBytes = FILE_OVERHEAD + Math.round(scale * totals.keptFileBytes);
        deadBytes = Math.round(scale * totals.deadBytes);
        if (segment.isSorted() && totals.fileBytes > 0) {
            // Its headers and other entries have survived a merge. Counting them as dead would repeat it forever.
            keptBytes = Math.round((double) segment.endPosition() * totals.keptFileBytes / totals.fileBytes);
        }
    }

    /**
     * Estimates the live fraction from offsets. Exact except in the segment that contains the log start offset or the
     * compacted end offset. A partly deleted batch counts as live, because a merge keeps all of it, and would otherwise
     * be repeated forever.
     */
    private static double liveShare(
            Segment segment, DirectoryEntry entry, TableReader partitions, CompactedCursor compacted)
            throws IOException {
        PartitionState state = partitions.find(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
        if (state == null || entry.lastOffset() < state.logStartOffset()) {
            return 0;
        }
        long compactedEnd = compacted.supersededBelow(segment, entry.key());
        if (entry.lastOffset() < compactedEnd) {
            return 0;
        }
        long start = Math.max(compactedEnd, state.logStartOffset());
        if (start <= entry.firstOffset()) {
            return 1;
        }
        SegmentIndex index = segment.index();
        long keptFrom = index.batch(index.ceiling(entry, start)).baseOffset();
        return (entry.lastOffset() - keptFrom + 1.0) / (entry.lastOffset() - entry.firstOffset() + 1.0);
    }

    /** Returns the estimated file size after a merge. */
    long keptBytes() {
        return keptBytes;
    }

    int keptBatches() {
        return (int) keptBatches;
    }

    /** Returns the size of the dead batches. */
    long deadBytes() {
        return deadBytes;
    }

    /** Returns when a scan first found dead bytes in the segment, or -1 if there are none. */
    long deadSinceMs() {
        return deadSinceMs;
    }

    /** Returns whether sorting would allow longer sequential reads. The first call reads the entire index. */
    boolean isScattered(Segment segment) throws IOException {
        if (scattered == null) {
            scattered = !segment.isSorted() && isScattered(segment.index());
        }
        return scattered;
    }

    /**
     * Returns whether enough bytes belong to partitions that are split into several short pieces, regardless of how
     * many other partitions are contiguous.
     */
    private static boolean isScattered(SegmentIndex index) throws IOException {
        SegmentWalk walk = new SegmentWalk(index);
        long all = 0;
        long scattered = 0;
        for (var entry = walk.next(); entry.isPresent(); entry = walk.next()) {
            long runs = 0;
            long bytes = 0;
            long end = Long.MIN_VALUE;
            for (int i = 0; i < entry.get().batches(); i++) {
                BatchLocation batch = walk.batch(i);
                runs += end >= 0 && batch.position() - end <= GAP_BYTES ? 0 : 1;
                end = batch.position() + batch.sizeBytes();
                bytes += batch.sizeBytes();
            }
            all += bytes;
            scattered += runs > 1 && bytes < runs * LONG_RUN_BYTES ? bytes : 0;
        }
        return scattered > 0 && scattered >= all / SCATTERED_SHARE;
    }
}
