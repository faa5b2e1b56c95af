package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Derives a new directory entry's jump link and running maximum timestamp from the partition's earlier segments. Keys
 * must be queried in ascending order. Owned by one thread; blocks.
 */
final class SegmentLinks {
    /** The maximum number of cached directory searches. Each one buffers a page. */
    private static final int MAX_SEARCHES = 1024;

    /** An upper bound for the timestamps of a lost segment. Its difference from any timestamp fits in a long. */
    private static final long UNKNOWN_TIMESTAMP = Long.MAX_VALUE - 1;

    /**
     * The links of a directory entry.
     *
     * @param previousSegment the previous segment, or -1 if the chain starts here
     * @param runningMaxTimestamp the highest timestamp in the earlier segments
     */
    record Links(int previousSegment, int jumpSegment, int jumpRank, long runningMaxTimestamp) {
        static final Links NONE = new Links(-1, -1, 0, Long.MIN_VALUE);
    }

    private final SegmentIndexes older;
    private final IdentityHashMap<SegmentIndex, DirectorySearch> searches = new IdentityHashMap<>();

    SegmentLinks(SegmentIndexes older) {
        this.older = older;
    }

    /**
     * Returns the links of an entry whose previous segment is {@code linked}, or {@link Links#NONE} if that segment was
     * deleted. A link to a lost segment stays, because a repair could otherwise not reach its batches.
     */
    Links of(PartitionKey key, int linked) throws IOException {
        int previousSegment = linked;
        DirectoryEntry previous = find(key, previousSegment);
        if (previous == null && linked >= 0) {
            if (older.mayReturn(linked)) {
                return new Links(linked, linked, 1, UNKNOWN_TIMESTAMP);
            }
            previousSegment = older.previousBeforeLost(linked, key);
            previous = find(key, previousSegment);
        }
        if (previous == null) {
            return Links.NONE;
        }
        if (Ordinals.isArchived(previousSegment) && !Ordinals.isArchived(linked)) {
            // A link is stored as a distance, so it must keep the ordinal that the archive has replaced.
            return new Links(linked, linked, 1, previous.runningMaxTimestamp());
        }
        int jumpSegment = previousSegment;
        int rank = 1;
        if (previous.previousSegment() >= 0) {
            DirectoryEntry jump = find(key, previous.jumpSegment());
            if (jump != null && jump.jumpRank() == previous.jumpRank()) {
                jumpSegment = jump.previousSegment() >= 0 ? jump.jumpSegment() : previous.jumpSegment();
                rank = previous.jumpRank() + 1;
            }
        }
        return new Links(previousSegment, jumpSegment, rank, previous.runningMaxTimestamp());
    }

    private DirectoryEntry find(PartitionKey key, int segment) throws IOException {
        Optional<SegmentIndex> index = segment < 0 ? Optional.empty() : older.find(segment);
        if (index.isEmpty()) {
            return null;
        }
        DirectorySearch search = searches.get(index.get());
        if (search == null && searches.size() < MAX_SEARCHES) {
            search = new DirectorySearch(index.get().directory());
            searches.put(index.get(), search);
        }
        return (search == null ? index.get().find(key) : search.find(key)).orElse(null);
    }
}
