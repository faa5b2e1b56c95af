package io.braid.log.index;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** A partition's batches in a segment that is indexed in memory. */
final class MemoryPart implements SegmentPart {
    private static final int NONE = -1;

    private final PartitionChain chain;
    private final ActiveIndexView view;
    private final int head;
    private final int oldest;

    MemoryPart(PartitionChain chain, ActiveIndexView view, int head) {
        this.chain = chain;
        this.view = view;
        this.head = head;
        this.oldest = view.oldest(head);
    }

    @Override
    public int segment() {
        return view.segment();
    }

    @Override
    public long firstOffset() {
        return view.baseOffset(oldest);
    }

    @Override
    public long lastOffset() {
        return view.lastOffset(head);
    }

    @Override
    public int lastLeaderEpoch() {
        return view.leaderEpoch(head);
    }

    @Override
    public long bytes() {
        long bytes = 0;
        for (int row = head; row != NONE; row = view.previous(row)) {
            bytes += view.sizeBytes(row);
        }
        return bytes;
    }

    @Override
    public long maxTimestamp() {
        return view.runningMaxTimestamp(head);
    }

    @Override
    public long sealedMs() {
        return Long.MAX_VALUE;
    }

    @Override
    public Optional<SegmentPart> previous() throws IOException {
        return chain.find(view.previousSegment(oldest), view.previousSegmentRow(oldest), segment());
    }

    @Override
    public Optional<SegmentPart> jump() {
        return Optional.empty();
    }

    @Override
    public Optional<BatchLocation> floor(long offset) {
        return batch(view.floor(head, offset));
    }

    @Override
    public Optional<BatchLocation> firstAfterEpoch(int leaderEpoch) {
        return batch(view.firstAfterEpoch(head, leaderEpoch));
    }

    private Optional<BatchLocation> batch(int row) {
        return row == NONE ? Optional.empty() : Optional.of(view.batch(row));
    }

    @Override
    public Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset) {
        int first = view.ceiling(head, fromOffset);
        int found = view.firstReaching(head, timestamp);
        if (first == NONE || found == NONE || found >= first) {
            return first == NONE ? Optional.empty() : batch(found);
        }
        // A batch before fromOffset reached the timestamp first, so the running maximum is useless. Scan the rest.
        RowsForward rows = new RowsForward(first);
        for (int row = rows.next(); row != NONE; row = rows.next()) {
            if (view.maxTimestamp(row) >= timestamp) {
                return batch(row);
            }
        }
        return Optional.empty();
    }

    @Override
    public Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) {
        int first = view.ceiling(head, fromOffset);
        int last = view.floor(head, endOffset - 1);
        if (first == NONE || last < first) {
            return Optional.empty();
        }
        int best = view.firstReaching(last, view.runningMaxTimestamp(last));
        if (best < first) {
            best = last;
            for (int row = last; row >= first; row = view.previous(row)) {
                best = view.maxTimestamp(row) >= view.maxTimestamp(best) ? row : best;
            }
        }
        return batch(best);
    }

    @Override
    public BatchRun from(long offset) {
        RowsForward rows = new RowsForward(view.ceiling(head, offset));
        return cursor -> {
            int row = rows.next();
            if (row == NONE) {
                return false;
            }
            cursor.set(
                    view.segment(),
                    view.position(row),
                    view.sizeBytes(row),
                    view.baseOffset(row),
                    view.lastOffset(row),
                    view.leaderEpoch(row),
                    view.maxTimestamp(row),
                    sealedMs(),
                    -1);
            return true;
        };
    }

    /**
     * Iterates from oldest to newest, against the direction of the links. Keeps a stack of the rows on the path from
     * the head to the current row, and descends from its top to find the next row. Each row is pushed once.
     */
    private final class RowsForward {
        private int[] path = new int[16];
        private int depth;
        /** The exclusive lower bound of the next row. */
        private int below;

        RowsForward(int first) {
            if (first != NONE) {
                below = first - 1;
                push(head);
            }
        }

        int next() {
            if (depth == 0) {
                return NONE;
            }
            int row = path[depth - 1];
            int lower = lower(row);
            while (lower != NONE) {
                push(lower);
                row = lower;
                lower = lower(row);
            }
            depth--;
            below = row;
            return row;
        }

        /** Returns the oldest row above {@link #below} that is one link away from this row, or -1. */
        private int lower(int row) {
            int jump = view.jump(row);
            if (jump < row && jump > below) {
                return jump;
            }
            int previous = view.previous(row);
            return previous > below ? previous : NONE;
        }

        private void push(int row) {
            if (depth == path.length) {
                path = Arrays.copyOf(path, depth * 2);
            }
            path[depth++] = row;
        }
    }
}
