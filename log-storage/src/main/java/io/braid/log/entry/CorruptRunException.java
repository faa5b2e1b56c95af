package io.braid.log.entry;

import java.io.IOException;

/**
 * Thrown when a run of entries from another replica is corrupt or does not follow the log's end. Nothing was appended;
 * fetch the run again.
 */
public final class CorruptRunException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptRunException(String reason) {
        super(reason);
    }
}
