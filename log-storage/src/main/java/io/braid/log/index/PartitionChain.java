package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The segments that hold a partition, linked from newest to oldest, for use by a single lookup or cursor. Used by one
 * thread; blocks when it reads index files.
 */
record PartitionChain(IndexSnapshot segments, PartitionKey key, int newestSegment, int newestRow) {

    Optional<SegmentPart> newest() throws IOException {
        return find(newestSegment, newestRow, -1);
    }

    /**
     * Returns the partition's batches in a segment.
     *
     * @param row the partition's newest row there; used if the segment is indexed in memory
     * @param below the ordinal of the segment that links to it, or -1
     */
    Optional<SegmentPart> find(int segment, int row, int below) throws IOException {
        if (segment < 0) {
            return Optional.empty();
        }
        Optional<ActiveIndexView> view = segments.inMemory(segment);
        if (view.isPresent()) {
            return Optional.of(new MemoryPart(this, view.get(), row));
        }
        Optional<SegmentIndex> index = segments.sealed().find(segment);
        if (index.isEmpty()) {
            return previousBeforeLost(segment);
        }
        if (below >= 0 && !Ordinals.precedes(index.get().info().firstSegment(), below)) {
            throw new CorruptIndexException("segment " + below + " links to segment " + segment + ", found in "
                    + index.get().info());
        }
        Optional<DirectoryEntry> entry = index.get().find(key);
        return entry.isPresent()
                ? Optional.of(new SealedPart(this, index.get(), entry.get()))
                : previousBeforeLost(segment);
    }

    private Optional<SegmentPart> previousBeforeLost(int segment) throws IOException {
        int older = segments.sealed().previousBeforeLost(segment, key);
        return older < 0 ? Optional.empty() : find(older, -1, segment);
    }

    /**
     * Returns the partition's parts, one per segment, starting at the oldest one that passes the test. The test must fail
     * for the older segments and pass for the newer ones.
     */
    PartsForward oldestWhere(Predicate<SegmentPart> test) throws IOException {
        PartsForward parts = new PartsForward();
        SegmentPart part = newest().orElse(null);
        while (part != null && test.test(part)) {
            parts.path.push(part);
            SegmentPart jump = part.jump().filter(test).orElse(null);
            part = jump != null ? jump : part.previous().orElse(null);
        }
        return parts;
    }

    /** Iterates from oldest to newest, in the same way as {@code MemoryPart} iterates over rows. */
    static final class PartsForward {
        private final Deque<SegmentPart> path = new ArrayDeque<>();
        /** The ordinal of the part returned last. */
        private int below = -1;

        /** Returns the next newer part. */
        Optional<SegmentPart> next() throws IOException {
            SegmentPart part = path.peek();
            if (part == null) {
                return Optional.empty();
            }
            if (below >= 0) {
                descend(part);
            }
            SegmentPart next = path.pop();
            below = next.segment();
            return Optional.of(next);
        }

        private void descend(SegmentPart from) throws IOException {
            SegmentPart part = from;
            while (true) {
                SegmentPart lower = part.jump().filter(this::isAbove).orElse(null);
                if (lower == null) {
                    lower = part.previous().filter(this::isAbove).orElse(null);
                }
                if (lower == null) {
                    return;
                }
                path.push(lower);
                part = lower;
            }
        }

        private boolean isAbove(SegmentPart part) {
            return Ordinals.precedes(below, part.segment());
        }
    }
}
