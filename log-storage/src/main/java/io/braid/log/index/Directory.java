package io.braid.log.index;

import io.braid.log.rows.RowCursor;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;

/**
 * The contents of an index file in either format: one directory entry per partition, sorted by key, and one row per
 * batch, in directory order and then by offset. Thread-safe; blocks.
 */
interface Directory {
    /** Returns the number of entries. */
    int size();

    int batches();

    /** Returns whether the rows store the LSNs of the batches. */
    boolean hasLsns();

    Optional<DirectoryEntry> find(RowCursor cursor, PartitionKey key) throws IOException;

    DirectoryEntry entry(RowCursor cursor, int row) throws IOException;

    BatchRow batch(RowCursor cursor, int row) throws IOException;

    /** Releases cached memory when the file is closed. */
    default void release() {}

    /** Checks what searches rely on: links point to older segments, and the entry's batch rows exist. */
    static boolean isValid(DirectoryEntry entry, int firstSegment, int batches) {
        return entry.previousSegment() < firstSegment
                && entry.jumpSegment() <= entry.previousSegment()
                && entry.batches() >= 1
                && entry.firstRow() >= 0
                && (long) entry.firstRow() + entry.batches() <= batches;
    }
}
