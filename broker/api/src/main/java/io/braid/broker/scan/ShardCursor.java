package io.braid.broker.scan;

import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.broker.view.SkippedRecords;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** The progress of one selection in one shard, during one request. Used by one thread at a time. */
final class ShardCursor {
    private final SelectionScan selection;
    private final ShardWatch watch;

    /** The client has no batches between the requested position and this one. */
    private ShardPosition position;

    /** Whether the request needs an immediate response, because it named the end or a truncated position. */
    private boolean repositioned;

    private boolean truncated;
    private boolean overtaken;
    /** Whether the client has computed the position, instead of reaching it by reading. */
    private final boolean chosen;

    // The results of the current pass.
    private Errors error = Errors.NONE;
    private long endOffset;

    /** Null unless the log has entries after the position. */
    private LogScan scan;

    ShardCursor(SelectionScan selection, ShardWatch watch, ShardPosition position) {
        this.selection = selection;
        this.watch = watch;
        this.position = position;
        this.endOffset = position.offset();
        this.chosen = position.epoch() < 0;
    }

    ShardWatch watch() {
        return watch;
    }

    ShardPosition position() {
        return position;
    }

    LogScan scan() {
        return scan;
    }

    /** Assumes that the shard is unavailable until it provides a snapshot. */
    void awaitSnapshot() {
        error = Errors.NOT_LEADER_OR_FOLLOWER;
    }

    boolean isUnavailable() {
        return error == Errors.NOT_LEADER_OR_FOLLOWER;
    }

    /** @param unwritten whether the topic is known to have no batches after the position */
    void onSnapshot(CommittedLog log, boolean unwritten) {
        error = Errors.NONE;
        endOffset = log.endOffset();
        if (unwritten || position.offset() == ShardPosition.END) {
            repositioned = !unwritten;
            position = log.positionAt(endOffset);
        } else if (position.epoch() > log.leaderEpoch()) {
            error = Errors.UNKNOWN_LEADER_EPOCH; // Another broker may already lead the shard.
        } else {
            Optional<ShardPosition> divergence = log.divergenceBefore(position);
            truncated = divergence.isPresent();
            repositioned = truncated;
            position = divergence.orElse(log.positionAt(position.offset()));
            if (!truncated && position.offset() < endOffset) {
                scan = new LogScan(selection, watch, log, position.offset());
            }
        }
    }

    /** Reports a pass that has moved the client past records that retention deleted before it read them. */
    void checkExpiry(SkippedRecords skipped, long nowNs) {
        if (scan == null || position.offset() >= scan.expiryStamp() || scan.error() != Errors.NONE) {
            return;
        }
        ReaderTrails trails = scan.committed().log().marks().trails();
        ReaderTrails.Reader reader = selection.reader();
        long from = chosen ? 0 : position.offset();
        long next = scan.next().offset();
        ReaderTrails.Loss loss = from == 0
                ? ReaderTrails.Loss.NONE
                : trails.lossAt(reader, selection.expiryKey(), scan.expiryStamp(), from, nowNs);
        trails.onRead(reader, selection.expiryKey(), scan.expiryStamp(), from == 0 ? next : from, next, nowNs);
        overtaken = loss != ReaderTrails.Loss.NONE;
        if (loss == ReaderTrails.Loss.CERTAIN) {
            skipped.report(
                    SkippedRecords.Cause.RETENTION,
                    selection.logField() + " shard=" + watch.shardId() + " client_id=" + reader.application());
        }
    }

    boolean isOvertaken() {
        return overtaken;
    }

    /** Returns whether the pass may have skipped given-up records. They all precede the election that gave them up. */
    boolean passesLoss() {
        return scan != null && scan.hasGivenUp() && position.epoch() < selection.forcedEpoch(watch.shardId());
    }

    boolean endsWait() {
        return error != Errors.NONE || repositioned || overtaken || passesLoss() || (scan != null && scan.endsWait());
    }

    /** Filters the batches that were read before a move. A scan that has yet to read omits moved partitions itself. */
    void dropMoved() {
        if (scan != null && scan.sizeInBytes() > 0) {
            ScannedBatches.Builder kept = new ScannedBatches.Builder();
            scan.batches().forEach((partition, kind, firstOffset, batch) -> {
                if (!selection.hasMoved(partition)) {
                    kept.add(partition, kind, firstOffset, batch, 0);
                }
            });
            scan.replaceBatches(kept.build());
        }
    }

    /** Ends a pass without a response. The next pass reads any batches again, so that a waiting request holds none. */
    void endPass() {
        if (scan != null && scan.sizeInBytes() == 0) {
            position = scan.next();
        }
        scan = null;
    }

    ScanFetchResponse.Shard result() {
        Errors failure = scan == null ? error : scan.error();
        if (failure != Errors.NONE) {
            return new ScanFetchResponse.Shard(failure, position, -1, false, ScannedBatches.EMPTY);
        }
        return scan == null
                ? new ScanFetchResponse.Shard(failure, position, endOffset, truncated, ScannedBatches.EMPTY)
                : new ScanFetchResponse.Shard(failure, scan.next(), endOffset, false, scan.namedBatches());
    }
}
