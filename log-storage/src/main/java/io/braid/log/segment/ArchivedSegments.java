package io.braid.log.segment;

import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentIndexes;
import io.braid.log.rows.BinarySearch;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The archived segments that have replaced a replica's oldest segments. Partition rows and index files still name the
 * replaced ordinals, so this class translates such an ordinal to its LSN range, and searches the archived segments of
 * that range. Immutable and thread-safe.
 *
 * @param segments in log order, without compacted segments
 * @param replaced in log order
 */
public record ArchivedSegments(List<Segment> segments, List<Replaced> replaced) implements SegmentIndexes {
    public static final ArchivedSegments NONE = new ArchivedSegments(List.of(), List.of());

    /** The replica's segments after the previous range, up to an ordinal and an LSN. */
    public record Replaced(int lastOrdinal, long endLsn) {}

    /** Returns the highest replaced ordinal, or -1. */
    public int lastReplaced() {
        return replaced.isEmpty() ? -1 : replaced.get(replaced.size() - 1).lastOrdinal();
    }

    /** Returns the segment that covers an archived ordinal, or null if it was deleted. */
    public Segment get(int ordinal) {
        int i = BinarySearch.first(segments, segment -> segment.lastOrdinal() >= ordinal);
        return i < segments.size() && segments.get(i).ordinal() <= ordinal ? segments.get(i) : null;
    }

    @Override
    public Optional<SegmentIndex> find(int ordinal) throws IOException {
        Segment segment = get(ordinal);
        return segment == null ? Optional.empty() : Optional.of(segment.index());
    }

    /** Returns the archived ordinal that a partition's link to a replaced segment stands for, or -1. Blocks. */
    public int resolve(int ordinal, PartitionKey key) throws IOException {
        int i = BinarySearch.first(replaced, range -> range.lastOrdinal() >= ordinal);
        return ordinal < 0 || i == replaced.size()
                ? -1
                : newestIn(
                        i == 0 ? 0 : replaced.get(i - 1).endLsn(),
                        replaced.get(i).endLsn(),
                        key);
    }

    /** Returns a replaced ordinal that resolves to a segment, or -1 if the replica had no data there. */
    public int aliasOf(Segment segment) {
        int i = BinarySearch.first(replaced, range -> range.endLsn() >= segment.endLsn());
        return i < replaced.size() ? replaced.get(i).lastOrdinal() : lastReplaced();
    }

    /** Returns a replaced ordinal that resolves to a partition's newest archived segment, or -1. Blocks. */
    public int linkTo(PartitionKey key) throws IOException {
        int newest = newestIn(0, Long.MAX_VALUE, key);
        return newest < 0 ? -1 : aliasOf(get(newest));
    }

    /** Returns the ordinal of a partition's newest segment that overlaps an LSN range, or -1. Blocks. */
    public int newestIn(long fromLsn, long endLsn, PartitionKey key) throws IOException {
        for (int i = BinarySearch.first(segments, segment -> segment.firstLsn() >= endLsn) - 1;
                i >= 0 && segments.get(i).endLsn() > fromLsn;
                i--) {
            if (segments.get(i).index().find(key).isPresent()) {
                return segments.get(i).ordinal();
            }
        }
        return -1;
    }
}
