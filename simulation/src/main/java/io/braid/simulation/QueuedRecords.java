package io.braid.simulation;

import io.braid.broker.config.QueueOrdering;
import io.braid.broker.config.QueueSettings;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** Derives the contents of the share group's queues from the committed logs. */
final class QueuedRecords {
    /** @param key null for all records of the partition */
    private record PartitionKey(Partition partition, ByteBuffer key) {}

    private final SimCluster cluster;
    private final QueueSettings settings;
    private final boolean view;
    private final Map<Partition, TreeMap<Long, QueuedRecord>> byPartition = new HashMap<>();
    /** By shard and view offset. */
    private final Map<Integer, TreeMap<Long, QueuedRecord>> byShard = new TreeMap<>();

    private final Map<PartitionKey, QueuedRecord> newest = new HashMap<>();

    QueuedRecords(SimCluster cluster, QueueSettings settings, boolean view) {
        this.cluster = cluster;
        this.settings = settings;
        this.view = view;
    }

    void onCommitted(int shardId, String topic, LogEntry batch, Partition copy) {
        if (!QueueWorkload.consumes(topic, view) || BatchHeader.isControl(batch.payload(), 0)) {
            return;
        }
        Partition partition = batch.topicPartition();
        Partition ordered = view ? copy : partition; // A view has no order across a move.
        long viewOffset =
                Lsns.offsets(cluster.oracle.shard(shardId).committed()).of(batch.lsn());
        for (Record stored :
                MemoryRecords.readableRecords(batch.payload().duplicate()).records()) {
            QueuedRecord record = new QueuedRecord(batch, stored, copy);
            Map.Entry<Long, QueuedRecord> previous = (view ? inShard(shardId) : of(partition)).lastEntry();
            record.required = settings.startAgeMs() == QueueSettings.EARLIEST
                    || (previous != null && previous.getValue().required);
            QueuedRecord samePartition = newest.put(new PartitionKey(ordered, null), record);
            QueuedRecord sameKey = stored.hasKey() ? newest.put(new PartitionKey(ordered, stored.key()), record) : null;
            record.predecessor = switch (ordering()) {
                case KEY -> sameKey;
                case PARTITION -> samePartition;
                default -> null;
            };
            if (sameKey != null && topic.equals(CompactionWorkload.TOPIC)) {
                sameKey.superseded = true;
            }
            of(partition).put(stored.offset(), record);
            inShard(shardId).put(viewOffset + stored.offset() - batch.offset(), record);
        }
    }

    boolean isView() {
        return view;
    }

    QueueOrdering ordering() {
        return settings.ordering().resolve(view);
    }

    /** Returns the records of a partition of a topic or view, by offset. */
    NavigableMap<Long, QueuedRecord> of(Partition partition) {
        return cluster.oracle.topic(partition.topicId()).isView()
                ? inShard(cluster.oracle.shardIdOf(partition))
                : byPartition.computeIfAbsent(partition, any -> new TreeMap<>());
    }

    /** Returns the records that the queues of a shard may hold, including those of all moved partitions. */
    Stream<QueuedRecord> servedBy(int shardId) {
        return byShard.entrySet().stream().flatMap(shard -> shard.getValue().values().stream()
                .filter(record -> shard.getKey() == shardId || mayMove(record)));
    }

    private boolean mayMove(QueuedRecord record) {
        return !view
                && cluster.oracle.topic(record.copy.topicId()).relocations().get(record.batch.partition()) != null;
    }

    NavigableMap<Long, QueuedRecord> inShard(int shardId) {
        return byShard.computeIfAbsent(shardId, any -> new TreeMap<>());
    }

    /** Returns whether the group's isolation level shows a record. */
    boolean isVisible(QueuedRecord record) {
        return !settings.readCommitted()
                || isCommitted(record)
                || cluster.oracle.transactions().isSplit(record.batch);
    }

    private boolean isCommitted(QueuedRecord record) {
        return !BatchHeader.isTransactional(record.batch.payload(), 0)
                || cluster.oracle.transactions().outcome(record.batch).orElse(false);
    }

    /** Returns whether retention, compaction or a deletion may have removed a record. */
    boolean mayBeDeleted(QueuedRecord record) {
        Partition partition = record.batch.topicPartition();
        return record.superseded
                || cluster.oracle.deleted(partition.topicId())
                || record.stored.offset()
                        < (view
                                ? cluster.oracle.moves().logStart(record.copy)
                                : cluster.oracle.shardOf(partition).logStart(partition))
                || (!isCommitted(record)
                        && cluster.oracle.topic(partition.topicId()).name().equals(CompactionWorkload.TOPIC));
    }

    /** Returns whether a transaction that never ends may stop the queues of a shard at a record. */
    boolean mayBlock(QueuedRecord record) {
        return settings.readCommitted() && cluster.oracle.transactions().mayHang(record.batch.topicPartition());
    }
}
