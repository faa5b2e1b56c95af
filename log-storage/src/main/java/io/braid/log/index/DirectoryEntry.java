package io.braid.log.index;

import io.braid.log.table.PartitionKey;

/**
 * Summarizes one partition's batches in a sealed segment.
 *
 * @param firstRow the first batch row in the index file; the rows are contiguous and in offset order
 * @param batches the number of batches
 * @param bytes the total size of the batches
 * @param maxTimestamp the highest timestamp in this segment
 * @param runningMaxTimestamp the highest timestamp in this and all earlier segments
 * @param lastLeaderEpoch the leader epoch of the newest batch in this segment
 * @param previousSegment the ordinal of the partition's previous segment, or -1
 * @param jumpSegment an earlier segment, for logarithmic searches
 * @param jumpRank the length of the jump: 2^rank - 1 links
 */
public record DirectoryEntry(
        long topicIdMsb,
        long topicIdLsb,
        int partition,
        long firstOffset,
        long lastOffset,
        int firstRow,
        int batches,
        long bytes,
        long maxTimestamp,
        long runningMaxTimestamp,
        int lastLeaderEpoch,
        int previousSegment,
        int jumpSegment,
        int jumpRank) {
    public PartitionKey key() {
        return new PartitionKey(topicIdMsb, topicIdLsb, partition);
    }
}
