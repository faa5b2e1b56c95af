package io.braid.log.disk;

import java.io.IOException;

/** Thrown when a view refers to a segment that has since been deleted or rewritten. Retry with a new view. */
public final class SegmentDeletedException extends IOException {
    private static final long serialVersionUID = 1L;

    public SegmentDeletedException(String message) {
        super(message);
    }
}
