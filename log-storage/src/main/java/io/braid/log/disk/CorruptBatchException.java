package io.braid.log.disk;

import java.io.IOException;

/**
 * Thrown when the bytes on disk are not the batch that the index points to. The bytes are not served, and retrying does
 * not help.
 */
public final class CorruptBatchException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptBatchException(String message) {
        super(message);
    }
}
