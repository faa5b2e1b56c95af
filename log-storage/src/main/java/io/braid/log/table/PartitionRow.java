package io.braid.log.table;

import io.braid.log.rows.RowView;

/** The byte layout of a partition's row on the heap. */
final class PartitionRow {
    static final int ID_MSB = 0;
    static final int ID_LSB = 8;
    /** The partition index, or -1 in a free row. */
    static final int PARTITION = 16;

    static final int LOG_START = 20;
    static final int NEXT_OFFSET = 28;
    static final int SIZE_BYTES = 36;
    static final int NEWEST_SEGMENT = 44;
    static final int NEWEST_ACTIVE_ROW = 48;
    /** The root of the partition's producer tree. */
    static final int PRODUCERS = 52;
    /** The next row in the bucket. */
    static final int HASH_NEXT = 56;
    /** The next row of the same topic. */
    static final int TOPIC_NEXT = 60;
    /** Used only in a topic's first row: the first row of the next topic in the same hash bucket. */
    static final int TOPIC_HASH_NEXT = 64;

    /** The previous row of the same topic, or -1 in the topic's first row. */
    static final int TOPIC_PREVIOUS = 68;
    /** The generation of the last change to the partition or its producers; see {@link Generations}. */
    static final int GENERATION = 72;
    /** 1 if the runs hold no producer of this partition that is not cached. */
    static final int ALL_PRODUCERS = 76;

    static final int BYTES = 77;

    private PartitionRow() {}

    static PartitionState state(
            RowView rows, int row, long firstOpenOffset, AbortedRanges aborted, CopyState copy, StreamState stream) {
        return new PartitionState(
                rows.getLong(row, ID_MSB),
                rows.getLong(row, ID_LSB),
                rows.getInt(row, PARTITION),
                rows.getLong(row, LOG_START),
                rows.getLong(row, NEXT_OFFSET),
                rows.getLong(row, SIZE_BYTES),
                rows.getInt(row, NEWEST_SEGMENT),
                rows.getInt(row, NEWEST_ACTIVE_ROW),
                firstOpenOffset,
                aborted,
                copy,
                stream);
    }
}
