package io.braid.broker.shard.read;

import io.braid.log.table.EpochEndLsn;
import io.braid.protocol.scan.ShardPosition;
import java.util.Optional;

/**
 * A shard's log on a leader that knows everything that earlier leaders committed. Usable from any thread.
 *
 * @param endOffset the log-wide offset after the last committed entry
 */
public record CommittedLog(SharedLogSnapshot log, int leaderEpoch, long endOffset) {
    /** Returns the position at a log-wide offset. */
    public ShardPosition positionAt(long offset) {
        return new ShardPosition(
                log.shardId(),
                offset,
                offset == 0 ? -1 : log.epochs().epochAt(log.offsets().lsn(offset - 1)));
    }

    /** Returns the position at which this log diverges from the one that a client has read, unless it has all of it. */
    public Optional<ShardPosition> divergenceBefore(ShardPosition position) {
        long commonEnd = log.endOffset();
        boolean hasEpoch = true;
        if (position.epoch() >= 0 && position.offset() > 0) {
            EpochEndLsn end = log.epochs().endOf(position.epoch(), log.entries().nextLsn());
            commonEnd = log.offsets().of(end.endLsn());
            hasEpoch = end.leaderEpoch() == position.epoch();
        }
        return hasEpoch && position.offset() <= commonEnd
                ? Optional.empty()
                : Optional.of(positionAt(Math.min(position.offset(), Math.min(commonEnd, endOffset))));
    }
}
