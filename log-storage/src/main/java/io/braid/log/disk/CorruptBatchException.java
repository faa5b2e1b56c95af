package io.braid.log.disk;

import java.io.IOException;

/**
 * Thrown when the bytes on disk are not the batch that the index points to. The bytes are not served, and retrying does
 * not help.
 */
public final class CorruptBatchException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long firstOffset;
    private final long lastOffset;

    public CorruptBatchException(String message) {
        super(message);
        this.firstOffset = -1;
        this.lastOffset = -1;
    }

    /** Reports a range of a partition's offsets, with both ends inclusive. */
    public CorruptBatchException(long firstOffset, long lastOffset, String reason) {
        super("offsets " + firstOffset + ".." + lastOffset + " are corrupt on disk: " + reason);
        this.firstOffset = firstOffset;
        this.lastOffset = lastOffset;
    }

    /** Returns the first unreadable offset, or -1 if it is unknown. */
    public long firstOffset() {
        return firstOffset;
    }

    /** Returns the last unreadable offset, or -1 if it is unknown. */
    public long lastOffset() {
        return lastOffset;
    }
}
