package io.braid.log.compact;

import io.braid.log.disk.SegmentDeletedException;
import java.io.IOException;

/**
 * Finds the partitions that are due for compaction in an immutable view of a log, and compacts them. Run one scan per
 * log at a time on a background thread, and pass the result to {@code SharedLog.onCompacted}.
 */
public interface CompactionScan {
    /**
     * Compacts the partitions that are due. Blocks.
     *
     * @param policy the topic settings
     * @param nowMs the wall-clock time
     * @throws SegmentDeletedException if the log's segments changed during the scan; the next scan retries
     * @throws IOException if the pass failed; its output is deleted
     */
    CompactionResult run(CompactionPolicy policy, CompactionLimits limits, CompactionBudget budget, long nowMs)
            throws IOException;
}
