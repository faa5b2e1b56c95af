package io.braid.broker.coordinator;

import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The persistent state of a core, divided into entries that can be written independently. Owned by the core's thread.
 *
 * @param <R> the record type
 */
public interface CoordinatorState<R> {
    /** Returns the keys of the entries, such as group ids, in ascending order. */
    SortedSet<String> keys();

    /** Emits the minimal sequence of records that rebuilds one entry, or nothing if the entry no longer exists. */
    void snapshot(String key, Consumer<R> records);

    /**
     * Schedules the part of an entry that {@link #snapshot} omits because it is on disk. The core writes its records in
     * later decisions.
     */
    default void snapshotStored(String key) {}

    /** Returns whether any records that {@link #snapshotStored} scheduled are still to be written. */
    default boolean isSnapshottingStored() {
        return false;
    }

    /** Returns true, once, when the log needs a snapshot although it has few records, because they are large. */
    default boolean takeSnapshotRequest() {
        return false;
    }

    /** Returns the approximate number of records in a full snapshot. */
    long size();
}
