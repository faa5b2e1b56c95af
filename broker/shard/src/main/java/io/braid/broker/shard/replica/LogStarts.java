package io.braid.broker.shard.replica;

import io.braid.log.retention.ExpiryHistory;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.state.StateBudget;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.Map;

/** A snapshot of the log start offsets that readers see in a shard. Immutable and usable from any thread. */
public final class LogStarts {
    /** The log start offsets of a shard from which nothing has been deleted. */
    public static final LogStarts ZERO = new LogStarts(new LogTables(new StateBudget(0), 0).snapshot(), Map.of());

    record Key(long topicIdMsb, long topicIdLsb, int partition) {}

    private final TableSnapshot partitions;
    private final Map<Key, Long> uncommitted;

    /**
     * Creates a snapshot.
     *
     * @param uncommitted the visible log start offsets of partitions whose latest change of that offset is
     *     uncommitted and may be truncated
     */
    LogStarts(TableSnapshot partitions, Map<Key, Long> uncommitted) {
        this.partitions = partitions;
        this.uncommitted = uncommitted;
    }

    /** Returns the highest of a selection's {@link ExpiryMarks}, or 0. May block, and fails like {@link Reader#of}. */
    public long expiryMark(int key) throws IOException {
        try (Reader reader = reader()) {
            return reader.of(
                    ExpiryMarks.TOPIC.getMostSignificantBits(), ExpiryMarks.TOPIC.getLeastSignificantBits(), key);
        }
    }

    /** Returns {@link ExpiryHistory#stampFrom} for a selection. May block, and fails like {@link Reader#of}. */
    public long expiryStamp(int key, long fromOffset) throws IOException {
        try (Reader reader = reader()) {
            return ExpiryHistory.stampFrom(
                    row -> reader.of(ExpiryMarks.TOPIC.getMostSignificantBits(), row, key), fromOffset);
        }
    }

    /** Returns a reader for one pass over the log. */
    public Reader reader() {
        return new Reader();
    }

    /** Keeps the snapshot's runs open from its first lookup on, so that a long pass can finish. Used by one thread. */
    public final class Reader implements AutoCloseable {
        private TableReader table;

        private Reader() {}

        /**
         * Returns the first visible offset of a partition. May block.
         *
         * @throws io.braid.log.disk.SegmentDeletedException if the snapshot is outdated; retry with a new one
         */
        public long of(long topicIdMsb, long topicIdLsb, int partition) throws IOException {
            if (partitions.size() == 0) {
                return 0;
            }
            Long before = uncommitted.isEmpty() ? null : uncommitted.get(new Key(topicIdMsb, topicIdLsb, partition));
            if (before != null) {
                return before;
            }
            table = table == null ? partitions.reader() : table;
            PartitionState state = table.find(topicIdMsb, topicIdLsb, partition);
            return state == null ? 0 : state.logStartOffset();
        }

        @Override
        public void close() {
            if (table != null) {
                table.close();
            }
        }
    }
}
