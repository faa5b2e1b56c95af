package io.braid.log.merge;

import io.braid.log.compact.CompactionBudget;
import java.io.IOException;

/**
 * Passes many small charges on as one, because each charge reads a clock and takes a lock. Used by one thread.
 */
public final class BatchedBudget implements CompactionBudget {
    private static final int MAX_BYTES = 32 << 10;
    private static final int MAX_CHARGES = 256;

    private final CompactionBudget target;
    private long bytes;
    private int charges;

    public BatchedBudget(CompactionBudget target) {
        this.target = target;
    }

    @Override
    public void spend(long more) throws IOException {
        bytes += more;
        // The first charge is passed on immediately, so that even a short pass notices that it must end.
        if (charges++ % MAX_CHARGES == 0 || bytes >= MAX_BYTES) {
            settle();
        }
    }

    /** Passes on the remaining charges. */
    public void settle() throws IOException {
        long owed = bytes;
        bytes = 0;
        target.spend(owed);
    }
}
