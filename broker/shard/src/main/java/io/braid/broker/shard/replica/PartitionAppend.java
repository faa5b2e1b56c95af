package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One partition's batch to append, and the result of the append.
 *
 * <p>An event loop creates it, the shard thread owns it until the append completes, and the thread that builds the
 * response then reads it. The batch is a slice of the request's frame and is valid until the response is sent.
 *
 * <p>A feature adds a {@link Precondition}, and reports through its verdict. Only coordinators use this class itself: clients send
 * {@link ClientAppend}s, and copies from other logs are {@link CopyAppend}s.
 */
public sealed class PartitionAppend permits FencedAppend {
    private final Uuid topicId;
    private final int partition;
    private final ByteBuffer batch;
    private final Durability durability;
    private final long logAppendTimeMs;

    private Errors error = Errors.NONE;
    private String message;
    private long baseOffset = -1;
    private long logStartOffset = -1;
    private long ackLsn = -1;
    private int row = -1;
    private int leaderEpoch = -1;
    private Conditions conditions = Conditions.NONE;
    /** Null unless a condition has kept the batch out of the log. */
    private Precondition.Verdict verdict;
    /** Whether the error depends on entries that are not known to be committed. */
    private boolean provisional;

    /**
     * Creates an append.
     *
     * @param batch one validated v2 batch, positioned at its first byte
     * @param logAppendTimeMs the timestamp set in the batch, or -1 if the producer's timestamps are kept
     */
    public PartitionAppend(Uuid topicId, int partition, ByteBuffer batch, Durability durability, long logAppendTimeMs) {
        this.topicId = Objects.requireNonNull(topicId);
        this.partition = partition;
        this.batch = Objects.requireNonNull(batch);
        this.durability = durability;
        this.logAppendTimeMs = logAppendTimeMs;
    }

    /** Returns false for a producer's batch. */
    boolean isCopy() {
        return false;
    }

    /** Returns whether a mirror link has submitted this append. */
    public boolean isFromLink() {
        return false;
    }

    /** Returns whether a move copies these batches from another shard. */
    public boolean isMoved() {
        return false;
    }

    /** Returns the id of the producer in this cluster, or -1 if there is none. */
    public long producerId() {
        return BatchHeader.producerId(batch, batch.position());
    }

    /** Sets the conditions, in the order of their checks. A {@link KeyCheck} also needs {@link ClientAppend#withKeys}. */
    public PartitionAppend onlyIf(List<Precondition> all) {
        conditions = new Conditions(all);
        return this;
    }

    public Conditions conditions() {
        return conditions;
    }

    void decidedIn(int epoch) {
        leaderEpoch = epoch;
    }

    /** Returns the partition's leader epoch in which the batch was checked against the log, or -1. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** Returns the batch of a stream's query, which is never stored. */
    public static ByteBuffer noBatch() {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        BatchHeader.write(header, 0, BatchHeader.SIZE, 0, -1, 0, -1, -1, 0);
        return header;
    }

    /** Completes a batch without storing it. If the verdict awaits a commit, it is final once the LSN is committed. */
    void decided(Precondition.Verdict result, long lsn) {
        if (result.error() != Errors.NONE) {
            failProvisionally(result.error(), result.message());
        }
        verdict = result;
        ackLsn = result.awaitsCommit() ? lsn : -1;
    }

    /** Returns the result if a condition has kept the batch out of the log. */
    public Optional<Precondition.Verdict> verdict() {
        return Optional.ofNullable(verdict);
    }

    /** Returns whether the batch has no result yet, because its key must be looked up again. */
    public boolean awaitsKey() {
        return error == Errors.NONE && conditions.isOutdated();
    }

    long endOffsetFrom(long firstOffset) {
        return firstOffset + BatchHeader.lastOffsetDelta(batch, batch.position()) + 1;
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

    public Durability durability() {
        return durability;
    }

    public long logAppendTimeMs() {
        return logAppendTimeMs;
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message for the client, or null. */
    public String message() {
        return message;
    }

    /** Returns the offset of the first record, or -1 after an error. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Returns the partition's log start offset, even after an error, or -1 if the shard did not look it up. */
    public long logStartOffset() {
        return logStartOffset;
    }

    /** Returns the LSN below which entries must be committed before an acks=all response, or -1 after an error. */
    public long ackLsn() {
        return ackLsn;
    }

    public int row() {
        return row;
    }

    /** Rejects a batch for a reason that may turn out to be stale; see {@link #needsCurrentLeader}. */
    void failProvisionally(Errors reason, String sentence) {
        fail(reason, sentence);
        provisional = true;
    }

    /** Returns whether this acks=all batch was rejected for a reason that the entries of a newer leader could remove. */
    boolean needsCurrentLeader() {
        return provisional
                && durability.minInSyncReplicas() != 0
                && (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || (verdict != null && verdict.behindClient()));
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

    /** Fails the append. The first error takes precedence. */
    public void fail(Errors reason, String sentence) {
        if (error == Errors.NONE || provisional) {
            error = reason;
            message = sentence;
            baseOffset = -1;
            ackLsn = -1;
            provisional = false;
            verdict = null;
        }
    }
}
