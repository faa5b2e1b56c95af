package io.braid.broker.shard.read;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.log.read.EpochEnd;
import io.braid.log.read.ReadableRecords;
import io.braid.log.table.AbortedRanges;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state of one partition that a read needs, captured on the shard thread. Immutable.
 *
 * @param error the reason why the partition cannot be read on this broker, or NONE
 * @param leaderEpoch the partition's leader epoch as this broker knows it, or -1 if unknown
 * @param logStartOffset the first existing offset
 * @param highWatermark the first offset that consumers may not see
 * @param lastStableOffset the first offset that read_committed consumers may not see; at most the high watermark
 * @param uncommittedEnd the first offset that read_uncommitted consumers may not see, because an atomic append there is undecided;
 *     at most the high watermark
 * @param aborted the transactions whose records read_committed consumers skip
 * @param settled whether the high watermark is at least as high as any that clients have seen (KIP-207); false on a
 *     follower, and on a new leader until the start of its epoch is committed
 * @param leads whether this broker leads the shard; a follower may not have the requested offset yet
 * @param view read access to the stored batches, for ordinary topics too; empty if the partition has never had any
 */
public record PartitionSnapshot(
        Errors error,
        int leaderEpoch,
        long logStartOffset,
        long highWatermark,
        long lastStableOffset,
        long uncommittedEnd,
        AbortedRanges aborted,
        boolean settled,
        boolean leads,
        Optional<ReadableRecords> view) {
    /** The snapshot of a copy that clients no longer use. */
    static final PartitionSnapshot MOVED_AWAY = failed(Errors.NOT_LEADER_OR_FOLLOWER, -1);

    /** Creates the snapshot of a partition without an undecided atomic append. */
    public PartitionSnapshot(
            Errors error,
            int leaderEpoch,
            long logStartOffset,
            long highWatermark,
            long lastStableOffset,
            AbortedRanges aborted,
            boolean settled,
            boolean leads,
            Optional<ReadableRecords> view) {
        this(
                error,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                highWatermark,
                aborted,
                settled,
                leads,
                view);
    }

    public static PartitionSnapshot failed(Errors error, int leaderEpoch) {
        return new PartitionSnapshot(
                error, leaderEpoch, -1, -1, -1, AbortedRanges.NONE, false, false, Optional.empty());
    }

    /** Returns the snapshot of a partition that has no stored state. */
    static PartitionSnapshot empty(int leaderEpoch, boolean settled, boolean leads) {
        return new PartitionSnapshot(
                Errors.NONE, leaderEpoch, 0, 0, 0, AbortedRanges.NONE, settled, leads, Optional.empty());
    }

    /**
     * Returns the snapshot with the leader epoch of a moved partition, or with an error if the client has another epoch.
     * The shard's own epoch is valid too, because Braid's clients know only that one.
     */
    public PartitionSnapshot withEpochOffset(int epochOffset, int clientEpoch) {
        if (error != Errors.NONE) {
            return this;
        }
        int epoch = leaderEpoch + epochOffset;
        if (clientEpoch >= 0 && clientEpoch != epoch && clientEpoch != leaderEpoch) {
            return failed(clientEpoch < epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH, epoch);
        }
        return new PartitionSnapshot(
                error,
                epoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                uncommittedEnd,
                aborted,
                settled,
                leads,
                view);
    }

    /**
     * Returns the snapshot of a copy that is being handed over. The new home may already have later records, so offsets
     * and epochs beyond this copy's end must not make a consumer reset its position.
     */
    PartitionSnapshot asFollower() {
        return new PartitionSnapshot(
                error,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                uncommittedEnd,
                aborted,
                false,
                false,
                view);
    }

    /** Returns the snapshot without the records of pending erasures. */
    public PartitionSnapshot hiding(ErasureIndex erasures, Uuid topicId, int storedAs) {
        return new PartitionSnapshot(
                error,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                uncommittedEnd,
                aborted,
                settled,
                leads,
                view.map(stored -> erasures.hideIn(stored, topicId, storedAs)));
    }

    /**
     * Returns the offset at which a reader must stop.
     *
     * @param committed whether the reader uses read_committed isolation
     */
    public long endOffset(boolean committed) {
        return committed ? lastStableOffset : uncommittedEnd;
    }

    /** Returns the exact last stable offset. May block for a view, where the shard knows only an approximation. */
    public long stableOffset() throws IOException {
        return view.isPresent() ? view.get().stableOffset(lastStableOffset) : lastStableOffset;
    }

    /** Returns the log end offset, which may be beyond what consumers can see. */
    public long logEndOffset() {
        return view.map(ReadableRecords::nextOffset).orElse(highWatermark);
    }

    /**
     * Returns the end of a leader epoch, or empty if the shard has not reached it yet. May block, except for the
     * current epoch.
     *
     * @param epoch the epoch of a record, at least 0
     */
    public Optional<EpochEnd> endOfEpoch(int epoch) throws IOException {
        if (epoch > leaderEpoch) {
            return Optional.empty();
        }
        return Optional.of(
                epoch == leaderEpoch || view.isEmpty()
                        ? new EpochEnd(epoch, logEndOffset())
                        : view.get().endOfEpoch(epoch));
    }

    /** Validates a consumer's fetch offset and returns the error, or NONE. */
    public Errors check(long fetchOffset) {
        if (error != Errors.NONE) {
            return error;
        }
        if (fetchOffset < logStartOffset) {
            // On a new leader, the entry that moved the log start offset may be uncommitted and could still be
            // truncated.
            return leads && !settled ? Errors.OFFSET_NOT_AVAILABLE : Errors.OFFSET_OUT_OF_RANGE;
        }
        if (fetchOffset > (leads ? logEndOffset() : highWatermark)) {
            return leads ? Errors.OFFSET_OUT_OF_RANGE : Errors.OFFSET_NOT_AVAILABLE;
        }
        return Errors.NONE;
    }
}
