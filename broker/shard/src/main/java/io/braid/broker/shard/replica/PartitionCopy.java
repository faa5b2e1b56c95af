package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import io.braid.protocol.records.BatchHeader;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One change of a mirrored, moving or restored partition, and its result. The change applies only if the partition ends at
 * {@link CopiedBatches#fromOffset}, so several can be in flight and a failed one leaves no gap. Submit it only once.
 *
 * <p>The fetcher creates it, the shard thread owns it until the append completes, and the fetcher then reads it.
 */
public final class PartitionCopy {
    private final CopyAppend append;
    private final CopiedBatches batches;
    private long logStartOffset;
    private long endOffset;
    private long syncedMs;
    private byte fault;
    private long mirroredEnd = Long.MAX_VALUE;
    /** The partition's leader epoch at the source if the batches keep their epochs, otherwise -1. */
    private int sourceEpoch = -1;

    private long restoreId;
    private CopyRejection rejection;
    private CopyPosition position;

    /** @param durability the topic's conditions for a write with acks=all */
    public PartitionCopy(Uuid topicId, int partition, CopiedBatches batches, Durability durability) {
        this.batches = batches;
        this.endOffset = batches.endOffset();
        this.append = new CopyAppend(topicId, partition, this, durability);
    }

    /**
     * Follows the source's log start offset, up to the end of the copy. If the offset is beyond
     * {@link CopiedBatches#fromOffset}, the source has deleted records that were never copied, so the partition also
     * drops its open transactions along with their records.
     */
    public PartitionCopy logStart(long offset) {
        logStartOffset = offset;
        return this;
    }

    /**
     * Extends the copy to an offset, if the source has no batch between the end of the batches and that offset. An empty
     * batch marks the gap, so that consumers can reach the end. Together with {@link #logStart}, this copies an empty
     * partition that does not start at 0. The offset must not lie inside a batch of the source, so a log start offset
     * qualifies only if it equals the high watermark. An offset of 2^62 or more has no effect.
     */
    public PartitionCopy skipTo(long offset) {
        endOffset = CopiedBatches.isValidOffset(offset) ? Math.max(endOffset, offset) : endOffset;
        return this;
    }

    /**
     * Records a wall-clock time at which the source had no record beyond this change. Without batches, that costs an
     * entry of 64 bytes.
     */
    public PartitionCopy syncedAt(long timeMs) {
        syncedMs = timeMs;
        return this;
    }

    /** Records a reason, other than 0, why copying stops after these batches. The leader rejects all later changes. */
    public PartitionCopy fault(byte code) {
        fault = code;
        return this;
    }

    /**
     * Makes this a chunk of a partition that moves within the cluster. Its batches keep their leader epochs, and those from
     * {@code mirroredEndOffset} on update the producer table.
     */
    public PartitionCopy moved(long mirroredEndOffset, int leaderEpoch) {
        mirroredEnd = mirroredEndOffset;
        sourceEpoch = leaderEpoch;
        return this;
    }

    /**
     * Makes this a chunk of a restore.
     *
     * @param leaderEpoch the partition's epoch in the restore point if the batches keep their epochs, otherwise -1
     */
    public PartitionCopy restored(long id, int leaderEpoch) {
        restoreId = id;
        sourceEpoch = leaderEpoch;
        return this;
    }

    long restoreId() {
        return restoreId;
    }

    boolean isRestored() {
        return restoreId != 0;
    }

    boolean keepsEpochs() {
        return sourceEpoch >= 0;
    }

    boolean isMoved() {
        return keepsEpochs() && !isRestored();
    }

    long mirroredEnd() {
        return mirroredEnd;
    }

    /** Returns the leader epoch for an empty batch that marks a gap before the batches, or in place of them. */
    int gapEpoch() {
        return keepsEpochs() && batches.count() > 0 ? BatchHeader.leaderEpoch(batches.bytes(), 0) : sourceEpoch;
    }

    public Uuid topicId() {
        return append.topicId();
    }

    public int partition() {
        return append.partition();
    }

    public CopiedBatches batches() {
        return batches;
    }

    /** Returns the offset at which the partition ends after this change. */
    public long endOffset() {
        return endOffset;
    }

    /** Returns whether the metadata still expects this copy. */
    boolean isAccepted() {
        return isMoved() ? append.isIncoming() : append.acceptsCopies();
    }

    /** Returns the form in which a shard queues this change. */
    public FencedAppend asAppend() {
        return append;
    }

    /**
     * Returns NONE if the change was committed or has a {@link #rejection}. After any other error, any prefix of the
     * change may be in the log, so the caller must read the partition's position again.
     */
    public Errors error() {
        return append.error();
    }

    /** Returns the explanation of the error, or null. */
    public String message() {
        return append.message();
    }

    /** Returns the reason why nothing was appended. Valid if the error is NONE. */
    public Optional<CopyRejection> rejection() {
        return Optional.ofNullable(rejection);
    }

    /** Returns the committed position after the change or its rejection. Valid if the error is NONE. */
    public CopyPosition position() {
        return position;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    long syncedMs() {
        return syncedMs;
    }

    byte fault() {
        return fault;
    }

    /** @param reason null if the change was appended */
    void complete(CopyRejection reason, CopyPosition after, long lsnAfter) {
        rejection = reason;
        position = after;
        append.appended(lsnAfter);
    }
}
