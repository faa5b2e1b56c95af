package io.braid.broker.mirror.source;

/**
 * The state of one partition that a broker copies.
 *
 * @param endOffset the copy's committed end offset, or -1 if it is not known yet
 * @param sourceEndOffset the source's high watermark at the last fetch, or -1 if it is not known yet
 * @param lagMs the time since the copy last had everything that the source had; 0 without lag
 * @param fault the reason why the partition has stopped, or {@link CopyFault#NONE}
 * @param problem the fault's message, or an error that the fetcher is retrying, or empty
 */
public record PartitionProgress(
        String topic,
        int partition,
        long endOffset,
        long sourceEndOffset,
        long lagMs,
        CopyFault fault,
        String problem) {

    /** Returns the lag in offsets, which includes markers and compaction gaps. */
    public long lagRecords() {
        return endOffset < 0 ? 0 : Math.max(0, sourceEndOffset - endOffset);
    }

    public boolean stopped() {
        return fault != CopyFault.NONE;
    }
}
