package io.braid.log.compact;

import io.braid.log.index.PartitionKey;
import java.util.List;

/**
 * What a scan found and did. Immutable.
 *
 * @param maxDirtyRatio greatest share of uncompacted bytes among the partitions looked at, before the pass
 * @param partitions compacted
 * @param bytesRead by the pass
 * @param bytesWritten by the pass
 * @param recordsRead by the pass
 * @param recordsKept of those
 * @param again whether there is more to do soon: dirty records that the map had no room for, or those of a segment that is sealed first
 * @param skipped for each partition with a batch that exceeds a memory limit, the partition, the offset and the reason
 * @param install what the log makes of it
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
     * @param bytes the change of its size
     * @param compactedEnd the offset below which it has no records of aborted transactions left
     */
    public record Change(PartitionKey key, long bytes, long compactedEnd) {}

    /**
     * For the shard thread: the log that it is of, changes of the partitions' sizes, and the ordinal of the active segment if it is to be sealed, -1 if
     * not. The new segments are the log's already.
     */
    public static final class Install {
        /** Whose it is: compared, not used. */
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
