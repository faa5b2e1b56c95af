package io.braid.log.compact;

/**
 * The clean and dirty sizes of a partition.
 *
 * @param cleanBytes the size of the batches that are already compacted
 * @param dirtyBytes the size of the other batches that may be compacted now
 * @param oldestDirtyMs the timestamp of the first dirty batch; undefined if there is none
 */
public record DirtyPart(long cleanBytes, long dirtyBytes, long oldestDirtyMs) {
    /** Returns the fraction of the bytes that is not compacted yet, or 0 for an empty partition. */
    public double dirtyRatio() {
        long bytes = cleanBytes + dirtyBytes;
        return bytes == 0 ? 0 : (double) dirtyBytes / bytes;
    }

    /** Returns when {@code max.compaction.lag.ms} forces a compaction, or {@code Long.MAX_VALUE} if never. */
    public long dueMs(TopicCompaction settings) {
        long lag = settings.maxLagMs();
        return dirtyBytes == 0 || lag > Long.MAX_VALUE - Math.max(0, oldestDirtyMs)
                ? Long.MAX_VALUE
                : Math.max(0, oldestDirtyMs) + lag;
    }
}
