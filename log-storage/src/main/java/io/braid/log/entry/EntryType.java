package io.braid.log.entry;

/**
 * The entry types and their numbers on disk, which are never reused.
 *
 * <p>Code that applies, undoes, replays, validates or merges entries switches over all types without a default, so the
 * build fails until each of these places handles a new type.
 */
public enum EntryType {
    /** The payload is a v2 record batch. */
    BATCH(1, "batch"),

    /** The start of a leader epoch. A leader repeats it to confirm its leadership, which changes no state. */
    EPOCH_START(2, "epoch-start"),

    /** Advances a partition's log start offset to the header's base offset. */
    LOG_START(3, "log-start"),

    /** Deletes a topic and all its data in this log. */
    TOPIC_DELETED(4, "topic-deleted"),

    /**
     * Invalidates the entries in earlier files that have this entry's LSN or a higher one. A truncation entry is always
     * the first in its file, and the next entry reuses its LSN.
     */
    TRUNCATION(5, "truncation"),

    /** Advances the log start offsets in its {@link PackedLogStarts} payload. Requires {@code metadata.version} 10. */
    LOG_STARTS(6, "log-starts"),

    /**
     * Updates the state of a copied partition with the header's {@link io.braid.log.table.CopyNote}. Requires
     * {@code metadata.version} 11.
     */
    COPY_NOTE(7, "copy-note"),

    /** Starts a new segment on every replica. Requires {@code metadata.version} 13. */
    ARCHIVE_CUT(8, "archive-cut"),

    /** Names the archive's catalog: its epoch in the header's partition, and its id in the topic id's low half. */
    ARCHIVE_CATALOG(9, "archive-catalog");

    private static final EntryType[] BY_CODE = new EntryType[1 << Byte.SIZE];

    static {
        for (EntryType type : values()) {
            BY_CODE[Byte.toUnsignedInt(type.code)] = type;
        }
    }

    private final byte code;
    private final String displayName;

    EntryType(int code, String displayName) {
        this.code = (byte) code;
        this.displayName = displayName;
    }

    /** Returns the name that {@code braid log inspect} prints. */
    public String displayName() {
        return displayName;
    }

    public byte code() {
        return code;
    }

    static boolean isKnown(byte code) {
        return BY_CODE[Byte.toUnsignedInt(code)] != null;
    }

    /** Returns the type with a number, and throws if there is none. */
    public static EntryType of(byte code) {
        EntryType type = BY_CODE[Byte.toUnsignedInt(code)];
        if (type == null) {
            throw new IllegalArgumentException("unknown entry type " + code);
        }
        return type;
    }
}
