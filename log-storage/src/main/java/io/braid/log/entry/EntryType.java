package io.braid.log.entry;

/** The entry types as numbered on disk. Numbers are never reused. */
public final class EntryType {
    /** The payload is a v2 record batch. */
    public static final byte BATCH = 1;

    /** The start of a leader epoch. */
    public static final byte EPOCH_START = 2;

    /** Advances a partition's log start offset to the header's base offset. */
    public static final byte LOG_START = 3;

    /** Deletes a topic and all its data in this log. */
    public static final byte TOPIC_DELETED = 4;

    /**
     * Invalidates the entries in earlier files that have this entry's LSN or a higher one. A truncation entry is always
     * the first in its file, and the next entry reuses its LSN.
     */
    public static final byte TRUNCATION = 5;

    /** Advances the log start offsets in its {@link PackedLogStarts} payload. Requires {@code metadata.version} 10. */
    public static final byte LOG_STARTS = 6;

    /**
     * Updates the state of a copied partition with the header's {@link io.braid.log.table.CopyNote}. Requires
     * {@code metadata.version} 11.
     */
    public static final byte COPY_NOTE = 7;

    /** Starts a new segment on every replica. Requires {@code metadata.version} 13. */
    public static final byte ARCHIVE_CUT = 8;

    /** Names the archive's catalog: its epoch in the header's partition, and its id in the topic id's low half. */
    public static final byte ARCHIVE_CATALOG = 9;

    private static final byte LAST = ARCHIVE_CATALOG;

    private EntryType() {}

    /** Returns the display name of the type. */
    public static String name(byte type) {
        return switch (type) {
            case BATCH -> "batch";
            case EPOCH_START -> "epoch-start";
            case LOG_START -> "log-start";
            case LOG_STARTS -> "log-starts";
            case COPY_NOTE -> "copy-note";
            case ARCHIVE_CUT -> "archive-cut";
            case ARCHIVE_CATALOG -> "archive-catalog";
            case TOPIC_DELETED -> "topic-deleted";
            case TRUNCATION -> "truncation";
            default -> "type-" + type;
        };
    }

    static boolean known(byte type) {
        return type >= BATCH && type <= LAST;
    }
}
