package io.braid.log.index;

/** The byte layout of a row in an {@link ActiveIndex}. */
final class ActiveRow {
    /** The partition's previous row. Negative in the oldest row; see {@link #encodeSegmentRow}. */
    static final int PREVIOUS = 0;
    /** The jump pointer: an older row of the partition. The oldest row holds the previous segment instead, or -1. */
    static final int JUMP = 4;
    /** The jump skips 2^rank - 1 rows. The oldest row has rank 0. */
    static final int RANK = 8;

    static final int BASE_OFFSET = 9;
    static final int LAST_OFFSET_DELTA = 17;
    static final int POSITION = 21;
    static final int SIZE = 25;
    static final int LEADER_EPOCH = 29;
    static final int MAX_TIMESTAMP = 33;
    /** The highest timestamp of this row and the partition's earlier rows in this segment. */
    static final int RUNNING_MAX_TIMESTAMP = 41;

    static final int BYTES = 49;

    private ActiveRow() {}

    /**
     * Encodes the partition's newest row in its previous segment, or -1, for storage in the oldest row. That row number
     * is valid only while the previous segment is indexed in memory.
     */
    static int encodeSegmentRow(int row) {
        return -2 - row;
    }

    static int decodeSegmentRow(int previous) {
        return -2 - previous;
    }
}
