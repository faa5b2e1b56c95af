package io.braid.protocol.cursor;

import io.braid.protocol.scan.ShardPosition;
import java.util.Optional;

/** The part of a {@link Cursor} for one scanned shard. With a mark, the reader has also passed all records up to the marked one. */
public record ShardProgress(ShardPosition position, Optional<Mark> mark) {
    /**
     * The last record that a reader has passed. Leaders report positions only between responses, but a page or a stream
     * can end after any record.
     *
     * @param before a log-wide offset that follows the record
     */
    public record Mark(int partition, long offset, int leaderEpoch, long before) {}

    public static ShardProgress at(ShardPosition position) {
        return new ShardProgress(position, Optional.empty());
    }

    public boolean isStart() {
        return position.offset() == 0 && mark.isEmpty();
    }
}
