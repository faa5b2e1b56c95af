package io.braid.log.table;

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
    /** The next row in the bucket, or the next free row if this row is free. */
    static final int HASH_NEXT = 56;
    /** The next row of the same topic. */
    static final int TOPIC_NEXT = 60;
    /** Used only in a topic's first row: the first row of the next topic in the same hash bucket. */
    static final int TOPIC_HASH_NEXT = 64;

    static final int BYTES = 68;

    private PartitionRow() {}
}
