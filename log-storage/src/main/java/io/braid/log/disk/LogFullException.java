package io.braid.log.disk;

import java.io.IOException;

/**
 * Thrown when there is no disk space for an append. Nothing was written, and the append may be retried once space is
 * available.
 */
public final class LogFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public LogFullException(String message) {
        super(message);
    }
}
