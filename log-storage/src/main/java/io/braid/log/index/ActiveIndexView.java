package io.braid.log.index;

import io.braid.log.rows.RowView;

/**
 * An immutable view of the rows that an {@link ActiveIndex} had when the view was taken. Row numbers increase along a
 * partition's chain from oldest to newest; a {@code head} parameter is the partition's newest row to consider.
 * Thread-safe; never blocks.
 *
 * @param marks the marks for finding entries by LSN
 */
public record ActiveIndexView(int segment, RowView fields, int rows, LsnMarks marks, long skippedBytes) {
    /** A predicate that is false for a partition's older rows and true for its newer rows. */
    interface RowTest {
        boolean holds(ActiveIndexView view, int row, long argument);
    }

    private static final int NONE = -1;

    /** Returns the size of the batches before a position, including those of deleted topics. */
    long bytesBefore(long endPosition) {
        long bytes = skippedBytes;
        for (int row = 0; row < rows; row++) {
            bytes += position(row) < endPosition ? sizeBytes(row) : 0;
        }
        return bytes;
    }

    /** Returns the partition's previous row in this segment, or -1. */
    public int previous(int row) {
        return Math.max(NONE, fields.getInt(row, ActiveRow.PREVIOUS));
    }

    /**
     * Follows a row's jump pointer, which skips ahead to an older row of the same partition. Returns the row itself if
     * it is the partition's oldest.
     */
    int jump(int row) {
        return fields.getInt(row, ActiveRow.PREVIOUS) < 0 ? row : fields.getInt(row, ActiveRow.JUMP);
    }

    /** Returns the partition's previous segment, or -1. */
    public int previousSegment(int oldestRow) {
        return fields.getInt(oldestRow, ActiveRow.JUMP);
    }

    /** Returns the partition's newest row in its previous segment, if that segment is still indexed in memory. */
    public int previousSegmentRow(int oldestRow) {
        return ActiveRow.decodeSegmentRow(fields.getInt(oldestRow, ActiveRow.PREVIOUS));
    }

    public BatchLocation batch(int row) {
        return row(row).location(segment);
    }

    BatchRow row(int row) {
        return new BatchRow(
                baseOffset(row),
                fields.getInt(row, ActiveRow.LAST_OFFSET_DELTA),
                position(row),
                sizeBytes(row),
                leaderEpoch(row),
                maxTimestamp(row),
                runningMaxTimestamp(row),
                -1);
    }

    public long baseOffset(int row) {
        return fields.getLong(row, ActiveRow.BASE_OFFSET);
    }

    /** Returns the batch's last offset, inclusive. */
    public long lastOffset(int row) {
        return baseOffset(row) + fields.getInt(row, ActiveRow.LAST_OFFSET_DELTA);
    }

    /** Returns the position of the batch in the segment file. */
    public long position(int row) {
        return Integer.toUnsignedLong(fields.getInt(row, ActiveRow.POSITION));
    }

    public int sizeBytes(int row) {
        return fields.getInt(row, ActiveRow.SIZE);
    }

    public int leaderEpoch(int row) {
        return fields.getInt(row, ActiveRow.LEADER_EPOCH);
    }

    public long maxTimestamp(int row) {
        return fields.getLong(row, ActiveRow.MAX_TIMESTAMP);
    }

    /** Returns the highest timestamp of this row and the partition's earlier rows in this segment. */
    public long runningMaxTimestamp(int row) {
        return fields.getLong(row, ActiveRow.RUNNING_MAX_TIMESTAMP);
    }

    /** Returns the partition's oldest row in this segment. O(log n). */
    public int oldest(int head) {
        return oldestWhere(head, (view, row, none) -> true, 0);
    }

    /** Returns the newest row whose base offset is at or below {@code offset}, or -1. O(log n). */
    public int floor(int head, long offset) {
        int above = oldestWhere(head, (view, row, limit) -> view.baseOffset(row) > limit, offset);
        return above == NONE ? head : previous(above);
    }

    /** Returns the oldest row that ends at or after {@code offset}, or -1. O(log n). */
    public int ceiling(int head, long offset) {
        return oldestWhere(head, (view, row, limit) -> view.lastOffset(row) >= limit, offset);
    }

    /** Returns the oldest row with a leader epoch above {@code leaderEpoch}, or -1. O(log n). */
    public int firstAfterEpoch(int head, int leaderEpoch) {
        return oldestWhere(head, (view, row, limit) -> view.leaderEpoch(row) > limit, leaderEpoch);
    }

    /** Returns the oldest row whose running maximum timestamp is at least {@code timestamp}, or -1. O(log n). */
    int firstReaching(int head, long timestamp) {
        return oldestWhere(head, (view, row, limit) -> view.runningMaxTimestamp(row) >= limit, timestamp);
    }

    /** Returns the oldest row of the chain that passes the test, or -1 if the head does not. */
    int oldestWhere(int head, RowTest test, long argument) {
        if (!test.holds(this, head, argument)) {
            return NONE;
        }
        int row = head;
        while (true) {
            int jump = jump(row);
            int previous = previous(row);
            if (jump != row && test.holds(this, jump, argument)) {
                row = jump;
            } else if (previous != NONE && test.holds(this, previous, argument)) {
                row = previous;
            } else {
                return row;
            }
        }
    }
}
