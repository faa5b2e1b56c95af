package io.braid.log.compact;

import java.io.IOException;

/** Throttles the reads and writes of a compaction pass. Used by the thread that runs the pass. */
public interface CompactionBudget {
    CompactionBudget UNLIMITED = bytes -> {};

    /**
     * Accounts for bytes read or written, and may block.
     *
     * @throws IOException if the pass must end, for example because the node is shutting down
     */
    void spend(long bytes) throws IOException;
}
