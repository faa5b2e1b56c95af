package io.braid.log.table;

import io.braid.log.rows.RowChunks;
import io.braid.log.rows.RowView;

/**
 * The {@link CopyState} of the cached partitions, by row number. It is separate from the partitions' rows, so that a log
 * without copies needs no memory for it. A zeroed row means {@link CopyState#NONE}. Owned by the shard thread.
 */
final class CopyRows {
    private static final int END_OFFSET = 0;
    /** The timestamp and the epoch are stored plus one. */
    private static final int LAST_TIMESTAMP = 8;

    private static final int SOURCE_EPOCH = 16;
    private static final int LAST_CRC = 20;
    private static final int SYNCED_SECONDS = 24;
    private static final int FAULT = 28;
    static final int BYTES = 29;

    /** Null until a partition has a state. */
    private RowChunks rows;

    private int limit;

    /** The rows at one moment. Immutable and thread-safe. */
    record Snapshot(RowView rows, int limit) {
        private static final Snapshot EMPTY = new Snapshot(null, 0);

        CopyState get(int row) {
            return row < limit ? read(rows, row) : CopyState.NONE;
        }
    }

    boolean isUsed() {
        return rows != null;
    }

    long endOffset(int row) {
        return row < limit ? rows.getLong(row, END_OFFSET) : 0;
    }

    CopyState get(int row) {
        return row < limit ? read(rows.view(), row) : CopyState.NONE;
    }

    private static CopyState read(RowView rows, int row) {
        return new CopyState(
                rows.getLong(row, END_OFFSET),
                rows.getInt(row, SOURCE_EPOCH) - 1,
                rows.getInt(row, LAST_CRC),
                rows.getLong(row, LAST_TIMESTAMP) - 1,
                Integer.toUnsignedLong(rows.getInt(row, SYNCED_SECONDS)) * 1000,
                rows.getByte(row, FAULT));
    }

    void set(int row, CopyState state) {
        if (row >= limit) {
            if (state.isNone()) {
                return;
            }
            rows = rows == null ? new RowChunks(BYTES) : rows;
            limit = row + 1;
            rows.ensure(limit);
        }
        rows.setLong(row, END_OFFSET, state.endOffset());
        rows.setInt(row, SOURCE_EPOCH, state.sourceEpoch() + 1);
        rows.setInt(row, LAST_CRC, state.lastCrc());
        rows.setLong(row, LAST_TIMESTAMP, state.lastTimestampMs() + 1);
        rows.setInt(row, SYNCED_SECONDS, (int) (state.syncedMs() / 1000));
        rows.setByte(row, FAULT, state.fault());
    }

    /** Releases the rows at or above a number, which must be zeroed. */
    void truncate(int newLimit) {
        if (newLimit < limit) {
            limit = newLimit;
            rows.truncate(limit);
        }
    }

    Snapshot snapshot() {
        return rows == null ? Snapshot.EMPTY : new Snapshot(rows.snapshot(), limit);
    }

    long heapBytes() {
        return rows == null ? 0 : rows.heapBytes();
    }
}
