package io.braid.broker.shard.replica;

import io.braid.log.table.PartitionTable;
import io.braid.log.table.PartitionTableSnapshot;
import java.util.Map;

/** Where the partitions of a shard began for readers at one moment. Immutable; any thread. */
public final class LogStarts {
    /** Of a shard that has lost nothing. */
    public static final LogStarts ZERO = new LogStarts(new PartitionTable().snapshot(), Map.of());

    private final PartitionTableSnapshot partitions;
    private final Map<Long, Long> uncommitted;

    /** @param uncommitted by row, where readers see another log start than the table has, since its move may be taken back */
    LogStarts(PartitionTableSnapshot partitions, Map<Long, Long> uncommitted) {
        this.partitions = partitions;
        this.uncommitted = uncommitted;
    }

    /** First offset of a partition that counts. */
    public long of(long topicIdMsb, long topicIdLsb, int partition) {
        int row = partitions.size() == 0 ? -1 : partitions.find(topicIdMsb, topicIdLsb, partition);
        if (row < 0) {
            return 0;
        }
        Long before = uncommitted.isEmpty() ? null : uncommitted.get((long) row);
        return before == null ? partitions.logStartOffset(row) : before;
    }
}
