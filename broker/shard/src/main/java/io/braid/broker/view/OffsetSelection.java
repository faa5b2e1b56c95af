package io.braid.broker.view;

/** Selects scattered records for one read. Used by one thread, in ascending order of offsets. */
public interface OffsetSelection {
    /** Selects every record. */
    OffsetSelection ALL = offset -> offset;

    /** Returns the lowest selected offset at or after the given one, or {@code Long.MAX_VALUE}. */
    long ceiling(long offset);

    /** Reports that the result contains the records of these offsets, both inclusive. */
    default void onFound(long firstOffset, long lastOffset) {}

    /** Reports that the result had no room for the records from an offset on. */
    default void onFull(long offset) {}
}
