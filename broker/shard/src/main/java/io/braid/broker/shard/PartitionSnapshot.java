package io.braid.broker.shard;

import io.braid.log.read.EpochEnd;
import io.braid.log.read.ReadableRecords;
import io.braid.log.table.AbortedRanges;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a read needs to know of one partition, taken on the shard thread at one moment. Immutable.
 *
 * @param error          why the partition cannot be read here, or NONE
 * @param leaderEpoch    the shard's leader epoch as this broker knows it, -1 when unknown
 * @param logStartOffset first offset that exists
 * @param highWatermark  first offset that consumers may not see
 * @param lastStableOffset first offset that consumers of committed transactions may not see, at most the high watermark
 * @param aborted        the transactions whose records such consumers leave out
 * @param settled        whether the high watermark is at or above all that clients have ever seen of it (KIP-207); false on a
 *                       follower, and on a new leader until the start of its epoch is committed
 * @param leads          whether this broker leads the shard; a follower may simply not have yet what it is asked for
 * @param view           the stored batches, empty while the partition has never had one
 */
public record PartitionSnapshot(
        Errors error,
        int leaderEpoch,
        long logStartOffset,
        long highWatermark,
        long lastStableOffset,
        AbortedRanges aborted,
        boolean settled,
        boolean leads,
        Optional<ReadableRecords> view) {
    static PartitionSnapshot failed(Errors error, int leaderEpoch) {
        return new PartitionSnapshot(
                error, leaderEpoch, -1, -1, -1, AbortedRanges.NONE, false, false, Optional.empty());
    }

    /** A partition without data: nothing is stored of it. */
    static PartitionSnapshot empty(int leaderEpoch, boolean settled, boolean leads) {
        return new PartitionSnapshot(
                Errors.NONE, leaderEpoch, 0, 0, 0, AbortedRanges.NONE, settled, leads, Optional.empty());
    }

    /**
     * Where a reader has to stop.
     *
     * @param committed whether it wants committed transactions only
     */
    public long endOffset(boolean committed) {
        return committed ? lastStableOffset : highWatermark;
    }

    /** Where a reader of committed transactions has to stop. Of a view the shard knows that only roughly, and this may block. */
    public long stableOffset() throws IOException {
        return view.isPresent() ? view.get().stableOffset(lastStableOffset) : lastStableOffset;
    }

    /** First offset that no batch here has; consumers may see less. */
    public long logEndOffset() {
        return view.map(ReadableRecords::nextOffset).orElse(highWatermark);
    }

    /**
     * Where a leader epoch ends here; empty when the shard has not had it yet. May block, unless it is the present one.
     *
     * @param epoch of a record, 0 or more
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

    /** Why a consumer's fetch offset is refused, or NONE. */
    public Errors check(long fetchOffset) {
        if (error != Errors.NONE) {
            return error;
        }
        if (fetchOffset < logStartOffset) {
            // What moved the log start may be in the log of a new leader and not be committed: it may still be taken
            // back.
            return leads && !settled ? Errors.OFFSET_NOT_AVAILABLE : Errors.OFFSET_OUT_OF_RANGE;
        }
        if (fetchOffset > (leads ? logEndOffset() : highWatermark)) {
            return leads ? Errors.OFFSET_OUT_OF_RANGE : Errors.OFFSET_NOT_AVAILABLE;
        }
        return Errors.NONE;
    }
}
