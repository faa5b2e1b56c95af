package io.braid.broker.scan;

import io.braid.broker.shard.CommittedLog;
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

    boolean endsWait() {
        return error != Errors.NONE || repositioned || (scan != null && scan.endsWait());
    }

    void dropMoved() {
        if (scan != null) {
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
