package io.braid.broker.shard.replica;

import io.braid.protocol.AppendCondition;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One partition's batch on its way into the log, and the answer to it.
 *
 * <p>Filled by an event loop, then owned by the shard thread until the append is done, then read by whoever
 * builds the response. The batch is a view of the request's frame and valid until the request is answered.
 */
public final class PartitionAppend {
    private static final long ANYWHERE = -1;

    private final Uuid topicId;
    private final int partition;
    private final ByteBuffer batch;
    private final int minInSyncReplicas;
    private final long logAppendTimeMs;

    private Errors error = Errors.NONE;
    private String message;
    private long baseOffset = -1;
    private long logStartOffset = -1;
    private long ackLsn = -1;
    private int row = -1;
    private long onlyAt = ANYWHERE;
    private long end = -1;
    /** Null for batches of internal topics, which are never deleted. */
    private MetadataFence fence;
    /** Null for batches of internal topics. */
    private PartitionBudget budget;
    /** Whether the error rests on what is not known to be committed. */
    private boolean provisional;

    /**
     * @param batch             one checked v2 batch, position at its first byte
     * @param minInSyncReplicas in-sync replicas that acks=all asks for; 0 when the request does not
     * @param logAppendTimeMs   the time set in the batch, or -1 when the producer's timestamps stand
     */
    public PartitionAppend(Uuid topicId, int partition, ByteBuffer batch, int minInSyncReplicas, long logAppendTimeMs) {
        this.topicId = Objects.requireNonNull(topicId);
        this.partition = partition;
        this.batch = Objects.requireNonNull(batch);
        this.minInSyncReplicas = minInSyncReplicas;
        this.logAppendTimeMs = logAppendTimeMs;
    }

    /** Has the batch appended only if the partition ends at this offset. */
    public PartitionAppend onlyAt(long offset) {
        onlyAt = offset;
        return this;
    }

    /** Whether the batch may be appended where the partition ends. */
    boolean fits(long offset) {
        return onlyAt == ANYWHERE || onlyAt == offset;
    }

    /** Makes the append depend on the metadata against which the batch was validated. */
    public PartitionAppend fencedBy(MetadataFence metadata) {
        fence = metadata;
        return this;
    }

    /** Makes the append fail if it is the partition's first one and the budget is used up. */
    public PartitionAppend within(PartitionBudget partitions) {
        budget = partitions;
        return this;
    }

    /** Charges a new partition to the budget; if there is no room, fails the append and returns false. */
    boolean addsPartition() {
        if (budget == null || budget.tryAdd()) {
            return true;
        }
        fail(Errors.POLICY_VIOLATION, budget.rejection());
        return false;
    }

    boolean isFenced(int leaderEpoch) {
        return fence != null && fence.fences(leaderEpoch);
    }

    boolean isTopicDeleted() {
        return fence != null && fence.isDeleted(topicId);
    }

    public Uuid topicId() {
        return topicId;
    }

    public int partition() {
        return partition;
    }

    public ByteBuffer batch() {
        return batch;
    }

    public int minInSyncReplicas() {
        return minInSyncReplicas;
    }

    public long logAppendTimeMs() {
        return logAppendTimeMs;
    }

    public Errors error() {
        return error;
    }

    /** A sentence for the client, or null. */
    public String message() {
        return message;
    }

    /** Offset of the first record, or -1 after an error. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Where the partition's log starts, also after an error; -1 when the shard did not look. */
    public long logStartOffset() {
        return logStartOffset;
    }

    /** The entries below this LSN must be committed before acks=all is answered; -1 after an error. */
    public long ackLsn() {
        return ackLsn;
    }

    public int row() {
        return row;
    }

    /** Where the partition ends, if the batch was refused because that is elsewhere than its producer wants; else -1. */
    public long end() {
        return end;
    }

    /** The partition ends elsewhere, which holds once all entries below the LSN are committed. */
    void endsAt(long offset, long lsn) {
        error = AppendCondition.REFUSED;
        message = "the partition ends at " + offset + ", not at " + onlyAt;
        end = offset;
        ackLsn = lsn;
        provisional = true;
    }

    void onLogStart(long offset) {
        logStartOffset = offset;
    }

    void staged(int partitionRow, long firstOffset) {
        row = partitionRow;
        baseOffset = firstOffset;
    }

    void appended(long lsnAfter) {
        ackLsn = lsnAfter;
    }

    /** Answers with an error; the first one stands. */
    public void fail(Errors why, String sentence) {
        if (error == Errors.NONE || provisional) {
            error = why;
            message = sentence;
            baseOffset = -1;
            ackLsn = -1;
            end = -1;
            provisional = false;
        }
    }
}
