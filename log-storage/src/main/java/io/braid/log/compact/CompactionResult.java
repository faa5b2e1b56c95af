package io.braid.log.compact;

import io.braid.log.index.PartitionKey;
import java.util.List;

/**
 * The result of a compaction scan. Immutable.
 *
 * @param maxDirtyRatio the highest dirty ratio among the scanned partitions before the pass
 * @param partitions the number of partitions compacted
 * @param bytesRead the bytes read by the pass
 * @param bytesWritten the bytes written by the pass
 * @param recordsRead the records read by the pass
 * @param recordsKept the records that survived
 * @param again whether another scan is needed soon, because dirty records did not fit in the map or are in a
 *     segment that must be sealed first
 * @param skipped the partition, offset and reason for each partition with a batch that exceeds a memory limit
 * @param install the changes to apply to the log
 */
public record CompactionResult(
        double maxDirtyRatio,
        int partitions,
        long bytesRead,
        long bytesWritten,
        long recordsRead,
        long recordsKept,
        boolean again,
        List<String> skipped,
        Install install) {

    /**
     * The effect of a pass on one partition.
     *
     * @param bytes the change in the partition's size
     * @param compactedEnd the offset below which no records of aborted transactions remain
     */
    public record Change(PartitionKey key, long bytes, long compactedEnd) {}

    /**
     * The changes for the shard thread to apply: the log they belong to, the size changes of the partitions, and the
     * ordinal of the active segment if it should be sealed (otherwise -1). The new segments are not listed, because
     * they already belong to the log.
     */
    public static final class Install {
        /** Identifies the log; used only for comparison. */
        public final Object log;

        public final List<Change> changes;
        public final int sealOrdinal;

        public Install(Object log, List<Change> changes, int sealOrdinal) {
            this.log = log;
            this.changes = List.copyOf(changes);
            this.sealOrdinal = sealOrdinal;
        }
    }
}
