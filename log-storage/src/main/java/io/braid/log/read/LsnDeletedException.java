package io.braid.log.read;

import java.io.IOException;

/**
 * Thrown when the requested entries were deleted with their segment. A follower that needs them must copy a snapshot.
 */
public final class LsnDeletedException extends IOException {
    private static final long serialVersionUID = 1L;

    LsnDeletedException(long lsn, long startLsn) {
        super("LSN " + lsn + " has been deleted; the log starts at " + startLsn);
    }
}
