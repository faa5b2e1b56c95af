package io.braid.log.read;

import io.braid.log.table.LogTables;

/**
 * Maps LSNs to log-wide offsets, which number the records of all partitions in append order. Consumers of a view topic
 * see these offsets. They increase, are consecutive within a batch, and do not change when segments are rewritten.
 *
 * <p>Entries in the current format use one LSN per record, so offsets and LSNs advance together. Entries in the older
 * format use one LSN regardless of their contents; each is given {@value #ROOM} offsets, and a batch with more records
 * gets none. Immutable.
 *
 * @param countedFrom see {@link LogTables#countedFrom}
 */
public record LogOffsets(long countedFrom) {
    private static final int ROOM_BITS = 16;

    /** The number of offsets given to each entry that uses a single LSN. */
    static final int ROOM = 1 << ROOM_BITS;

    /**
     * Returns the offset of an entry's first record. For an end LSN, such as the commit LSN, returns the end offset.
     */
    public long of(long lsn) {
        return lsn <= countedFrom ? lsn << ROOM_BITS : (countedFrom << ROOM_BITS) + (lsn - countedFrom);
    }

    /** Returns an LSN within the entry that holds an offset. */
    public long lsn(long offset) {
        boolean counted = countedFrom != LogTables.NEVER && offset >= countedFrom << ROOM_BITS;
        return counted ? countedFrom + (offset - (countedFrom << ROOM_BITS)) : offset >>> ROOM_BITS;
    }

    /** Returns the LSN that follows a batch entry. */
    long nextLsn(long lsn, long records) {
        return lsn + (lsn >= countedFrom ? records : 1);
    }

    /** Returns whether every record of the batch has an offset. */
    boolean hasRoom(long lsn, long records) {
        return lsn >= countedFrom || records <= ROOM;
    }
}
