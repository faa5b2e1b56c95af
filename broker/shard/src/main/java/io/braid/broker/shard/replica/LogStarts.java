package io.braid.broker.shard.replica;

import io.braid.log.table.PartitionTable;
import io.braid.log.table.PartitionTableSnapshot;
import java.util.Map;

/** A snapshot of the log start offsets that readers see in a shard. Immutable and usable from any thread. */
public final class LogStarts {
    /** The log start offsets of a shard from which nothing has been deleted. */
    public static final LogStarts ZERO = new LogStarts(new PartitionTable().snapshot(), Map.of());

    private final PartitionTableSnapshot partitions;
    private final Map<Long, Long> uncommitted;

    /**
     * Creates a snapshot.
     *
     * @param uncommitted the visible log start offsets, by row, of partitions whose latest change of that offset is
     *     uncommitted and may be truncated
     */
    LogStarts(PartitionTableSnapshot partitions, Map<Long, Long> uncommitted) {
        this.partitions = partitions;
        this.uncommitted = uncommitted;
    }

    /** Returns the first visible offset of a partition. */
    public long of(long topicIdMsb, long topicIdLsb, int partition) {
        int row = partitions.size() == 0 ? -1 : partitions.find(topicIdMsb, topicIdLsb, partition);
        if (row < 0) {
            return 0;
        }
        Long before = uncommitted.isEmpty() ? null : uncommitted.get((long) row);
        return before == null ? partitions.logStartOffset(row) : before;
    }
}
