package io.braid.broker.mirror.source;

import java.util.List;

/**
 * The state of one link on one broker. Partitions that are caught up and idle may be missing from it.
 *
 * @param activePartitions the partitions in the active set
 * @param stoppedPartitions the partitions that a fault has stopped
 * @param failingPartitions the partitions with an error that the fetcher is retrying
 * @param lagRecords the sum of the known lags, without stopped partitions
 * @param lagMs the largest lag, without stopped partitions; it grows while the source is unreachable
 * @param copiedRecords the records that this broker has copied since it started to serve the link
 * @param copiedBytes the size of these records as stored
 * @param complete whether the broker has checked all its partitions once; until then the lag may be larger
 * @param sourceError the reason why the source, or one of its brokers, is unreachable; or empty
 * @param partitions stopped partitions first, then failing ones, then by descending lag
 */
public record LinkProgress(
        int activePartitions,
        int stoppedPartitions,
        int failingPartitions,
        long lagRecords,
        long lagMs,
        long copiedRecords,
        long copiedBytes,
        boolean complete,
        String sourceError,
        List<PartitionProgress> partitions) {

    /** The state of a link that this broker has not started to copy. */
    public static final LinkProgress UNKNOWN = new LinkProgress(0, 0, 0, 0, 0, 0, 0, false, "", List.of());

    public LinkProgress {
        partitions = List.copyOf(partitions);
    }
}
