package io.braid.broker.shard.read;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Caches the results of scanning the committed part of one shard's log for one view: the view's end offsets, the offset
 * ranges that have none of its records (<em>gaps</em>), and record counts. All readers of the view share it.
 * Thread-safe; not for event loops or shard threads, because {@link End#advance} holds a lock while it reads the log.
 */
public final class ViewMark {
    private static final int MAX_GAPS = 32;

    /** Shorter gaps are not recorded, because they are cheap to scan. */
    private static final int MIN_GAP_OFFSETS = 256;

    /** The lifetime of cached record counts, which do not reflect later deletions. */
    private static final long COUNTS_TTL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long OMISSIONS_INTERVAL_NS = TimeUnit.MINUTES.toNanos(30);

    /** The number of the view's records in the offset range that ends at {@code endOffset}. */
    public record Count(long endOffset, long records) {}

    /** Finds the end of the view's last record in a range of offsets. */
    public interface Search {
        /**
         * Searches one range.
         *
         * @param from the start of the range, or -1 for the first search, which covers the entire log
         * @return the end offset, or -1 if the range has no such record
         */
        long lastEnd(long from, long limit) throws IOException;
    }

    /** An end offset that never decreases. */
    public static final class End {
        private long searchedTo = -1;
        private volatile long offset;

        /** Returns the end of the last record below a limit. Searches only the offsets that no earlier call covered. */
        public synchronized long advance(long limit, Search search) throws IOException {
            if (limit > searchedTo) {
                offset = Math.max(offset, search.lastEnd(searchedTo, limit));
                searchedTo = limit;
            }
            return Math.min(offset, limit);
        }

        long offset() {
            return offset;
        }
    }

    private final long unknownBelow;
    private final End end = new End();
    private final End stableEnd = new End();

    /** Maps the start of each range without records to its exclusive end. The ranges are disjoint. */
    private final TreeMap<Long, Long> gaps = new TreeMap<>();

    private SoftReference<ConcurrentSkipListMap<Long, Count>> counts = new SoftReference<>(null);
    private long countsSinceNs;
    private OptionalLong omissionsCheckedNs = OptionalLong.empty();

    ViewMark(long unknownBelow) {
        this.unknownBelow = unknownBelow;
    }

    /** Returns the highest end offset that clients may have received before this cache was created. */
    public long unknownBelow() {
        return unknownBelow;
    }

    /** The high watermark. */
    public End end() {
        return end;
    }

    /** The last stable offset. */
    public End stableEnd() {
        return stableEnd;
    }

    /** Records that a range has none of the view's records. Only the longest ranges are kept. */
    public synchronized void addGap(long from, long to) {
        if (to - from < MIN_GAP_OFFSETS) {
            return;
        }
        Map.Entry<Long, Long> before = gaps.floorEntry(from);
        long start = before != null && before.getValue() >= from ? before.getKey() : from;
        long stop = gapEnd(to);
        gaps.subMap(start, true, stop, true).clear();
        gaps.put(start, stop);
        if (gaps.size() > MAX_GAPS) {
            // The newest gap is spared: consumers that have caught up are about to cross it.
            gaps.remove(Collections.min(
                            gaps.headMap(gaps.lastKey()).entrySet(),
                            Comparator.comparingLong(gap -> gap.getValue() - gap.getKey()))
                    .getKey());
        }
    }

    /** Returns the end of the gap that contains an offset, or the offset itself. */
    public synchronized long gapEnd(long offset) {
        Map.Entry<Long, Long> gap = gaps.floorEntry(offset);
        return gap == null ? offset : Math.max(offset, gap.getValue());
    }

    /** Returns the start of the gap that contains the offset before this one, or this offset itself. */
    public synchronized long gapStart(long offset) {
        Map.Entry<Long, Long> gap = gaps.lowerEntry(offset);
        return gap != null && gap.getValue() >= offset ? gap.getKey() : offset;
    }

    /**
     * Returns the cached record counts of offset ranges, keyed by the start of the range. The cache is emptied every
     * minute. Callers add to the map and bound its size.
     */
    public synchronized ConcurrentSkipListMap<Long, Count> counts(long nowNs) {
        ConcurrentSkipListMap<Long, Count> recent = counts.get();
        if (recent == null || nowNs - countsSinceNs > COUNTS_TTL_NS) {
            recent = new ConcurrentSkipListMap<>();
            counts = new SoftReference<>(recent);
            countsSinceNs = nowNs;
        }
        return recent;
    }

    /** Returns whether to search for batches that the view omits. */
    public synchronized boolean isOmissionCheckDue(long nowNs) {
        return omissionsCheckedNs.isEmpty() || nowNs - omissionsCheckedNs.getAsLong() > OMISSIONS_INTERVAL_NS;
    }

    public synchronized void onOmissionsChecked(long nowNs) {
        omissionsCheckedNs = OptionalLong.of(nowNs);
    }
}
