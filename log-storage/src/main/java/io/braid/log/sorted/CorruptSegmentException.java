package io.braid.log.sorted;

import java.io.IOException;

/**
 * Thrown when a merge input is corrupt. The segment is left unchanged, so that no data is lost that another replica
 * could repair.
 */
public final class CorruptSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int segment;
    private final long position;

    /**
     * Creates the exception.
     *
     * @param segment the first ordinal of the input segment
     */
    public CorruptSegmentException(int segment, long position, String reason) {
        super("segment " + segment + " at " + position + ": " + reason);
        this.segment = segment;
        this.position = position;
    }

    public int segment() {
        return segment;
    }

    public long position() {
        return position;
    }
}
