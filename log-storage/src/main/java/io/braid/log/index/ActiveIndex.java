package io.braid.log.index;

import io.braid.log.rows.RowChunks;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * The in-memory index of a segment that has no index file yet. It has one <em>row</em>, a fixed-size record, per batch,
 * in log order. Each segment gets a new instance; the previous one stays readable through its views until its index
 * file is written.
 *
 * <p>A partition's rows are chained from newest to oldest. Each row also has a <em>jump pointer</em> that skips several
 * rows of the chain (Myers 1983, "An applicative random-access stack"), so searches take logarithmic time even though
 * rows are only added at the head. The oldest row links to the partition's previous segment. Owned by the shard thread.
 */
public final class ActiveIndex {
    /** The number of rows at which the segment should be rolled. */
    public static final int MAX_ROWS = 262_144;

    public static final int ROW_BYTES = ActiveRow.BYTES;

    private final int segment;
    private final RowChunks rows = new RowChunks(ActiveRow.BYTES);
    private final LsnMarker marker = new LsnMarker();
    private int size;
    private long skippedBytes;

    /**
     * Creates an empty index.
     *
     * @param segment the segment's ordinal: 0, 1, 2, ... in log order
     */
    public ActiveIndex(int segment) {
        if (segment < 0) {
            throw new IllegalArgumentException("segment=" + segment);
        }
        this.segment = segment;
    }

    public int segment() {
        return segment;
    }

    /** Returns the number of rows, including the rows of undone appends. */
    public int rows() {
        return size;
    }

    public boolean isFull() {
        return size >= MAX_ROWS;
    }

    /**
     * Appends a batch to its partition's chain and records it as the partition's newest segment and row in
     * {@code partitions}, which is otherwise unchanged. To undo an append, restore the previous segment and row; the
     * new row becomes unreachable.
     *
     * @param position the position of the batch in the segment file, below 4 GiB
     * @return the batch's row
     * @throws IllegalArgumentException if the position is out of range or the partition has batches in a later
     *     segment
     */
    public int add(
            PartitionTable partitions,
            int partitionRow,
            long baseOffset,
            int lastOffsetDelta,
            long position,
            int size,
            int leaderEpoch,
            long maxTimestamp) {
        int newestSegment = partitions.newestSegment(partitionRow);
        if (position < 0 || position > 0xFFFF_FFFFL || newestSegment > segment) {
            throw new IllegalArgumentException(
                    "position=" + position + " segment=" + segment + " newestSegment=" + newestSegment);
        }
        int row = this.size;
        rows.ensure(row + 1);
        rows.setLong(row, ActiveRow.BASE_OFFSET, baseOffset);
        rows.setInt(row, ActiveRow.LAST_OFFSET_DELTA, lastOffsetDelta);
        rows.setInt(row, ActiveRow.POSITION, (int) position);
        rows.setInt(row, ActiveRow.SIZE, size);
        rows.setInt(row, ActiveRow.LEADER_EPOCH, leaderEpoch);
        rows.setLong(row, ActiveRow.MAX_TIMESTAMP, maxTimestamp);
        int newestRow = partitions.newestActiveRow(partitionRow);
        if (newestSegment == segment) {
            linkToRow(row, newestRow, maxTimestamp);
        } else {
            linkToSegment(row, newestSegment, newestRow, maxTimestamp);
        }
        this.size = row + 1;
        partitions.setNewest(partitionRow, segment, row);
        return row;
    }

    /**
     * Appends a batch, reading its fields from the batch header.
     *
     * @param batch a buffer with the batch at index {@code at}
     */
    public int add(PartitionTable partitions, int partitionRow, ByteBuffer batch, int at, long position) {
        return add(
                partitions,
                partitionRow,
                BatchHeader.baseOffset(batch, at),
                BatchHeader.lastOffsetDelta(batch, at),
                position,
                BatchHeader.sizeInBytes(batch, at),
                BatchHeader.leaderEpoch(batch, at),
                BatchHeader.newestTimestamp(batch, at));
    }

    /** Counts a replayed batch that gets no row, because its topic has been deleted. */
    public void skip(int sizeBytes) {
        skippedBytes += sizeBytes;
    }

    private void linkToRow(int row, int previous, long maxTimestamp) {
        int jump = jump(previous);
        int rank = rows.getByte(previous, ActiveRow.RANK);
        boolean joins = rank == rows.getByte(jump, ActiveRow.RANK);
        rows.setInt(row, ActiveRow.PREVIOUS, previous);
        rows.setInt(row, ActiveRow.JUMP, joins ? jump(jump) : previous);
        rows.setByte(row, ActiveRow.RANK, (byte) (joins ? rank + 1 : 1));
        rows.setLong(
                row,
                ActiveRow.RUNNING_MAX_TIMESTAMP,
                Math.max(maxTimestamp, rows.getLong(previous, ActiveRow.RUNNING_MAX_TIMESTAMP)));
    }

    private void linkToSegment(int row, int previousSegment, int previousSegmentRow, long maxTimestamp) {
        rows.setInt(row, ActiveRow.PREVIOUS, ActiveRow.encodeSegmentRow(previousSegmentRow));
        rows.setInt(row, ActiveRow.JUMP, previousSegment);
        rows.setLong(row, ActiveRow.RUNNING_MAX_TIMESTAMP, maxTimestamp);
    }

    /** Follows a row's jump pointer. Returns the row itself if it is the partition's oldest. */
    private int jump(int row) {
        return rows.getInt(row, ActiveRow.PREVIOUS) < 0 ? row : rows.getInt(row, ActiveRow.JUMP);
    }

    /** Records the start of a document: the LSN of its first entry and the position of its frame. */
    public void mark(long lsn, long framePosition) {
        marker.add(lsn, framePosition);
    }

    /** Returns the LSN-to-position marks recorded so far. */
    public LsnMarks marks() {
        return marker.marks();
    }

    /** Removes the marks starting at {@code lsn}, to undo appends. */
    public void cutMarks(long lsn) {
        marker.cut(lsn);
    }

    /**
     * Returns a view of the current rows. Cheap. Publish it to other threads safely, through a final or volatile field
     * or a queue.
     */
    public ActiveIndexView view() {
        return new ActiveIndexView(segment, rows.view(), size, marker.marks(), skippedBytes);
    }

    /** Returns the exact heap size of this index's arrays. */
    public long heapBytes() {
        return rows.heapBytes() + marker.heapBytes();
    }
}
