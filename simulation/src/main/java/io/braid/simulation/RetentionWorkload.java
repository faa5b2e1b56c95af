package io.braid.simulation;

import io.braid.log.entry.EntryType;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.retention.RetentionScan;
import io.braid.protocol.records.BatchHeader;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Expires records by their timestamps. A model replaces the scan of segment indexes; the production
 * {@code ShardRetention} decides how far the log start offset really moves. Checks that retention deletes only expired
 * batches, and never a batch of an open transaction.
 */
final class RetentionWorkload implements Workload {
    private static final long SHORT_LIVED_MS = 500;
    private static final int SLICE_PARTITIONS = 2;

    private final SimCluster cluster;
    private final long retentionMs;
    /** The batches that a scan found expired in any copy. */
    private final Set<BatchId> expired = new HashSet<>();

    private record BatchId(Partition partition, long offset, long timestampMs) {}

    RetentionWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.retentionMs = cluster.chance.between(1_000, 30_000);
    }

    /** Does nothing, because the brokers act in {@link #tick}. */
    @Override
    public void start() {}

    @Override
    public void tick(SimBroker broker) {
        for (SimShard shard : broker.shards()) {
            if (shard.leaderEpoch() >= 0 && cluster.writing() && cluster.chance.oneIn(8)) {
                shard.deletions().retain(this::retentionOf, broker.clock.wallMs());
            }
        }
    }

    private Retention retentionOf(Uuid topicId) {
        String name = cluster.oracle.topic(topicId).name();
        if (name.equals(SimCluster.TOPIC)) {
            return new Retention(retentionMs, -1);
        }
        return name.startsWith(TopicWorkload.PREFIX) ? new Retention(SHORT_LIVED_MS, -1) : Retention.UNLIMITED;
    }

    /** Returns a scan over a snapshot of a log, which includes uncommitted entries. Its slices are very small. */
    RetentionScan scan(List<LogEntry> log) {
        return new RetentionScan() {
            private List<LogStartAdvance> rest;

            @Override
            public Slice next(RetentionPolicy policy, long nowMs) {
                rest = rest == null ? advances(log, policy, nowMs) : rest;
                List<LogStartAdvance> some = rest.subList(0, Math.min(SLICE_PARTITIONS, rest.size()));
                rest = rest.subList(some.size(), rest.size());
                return new Slice(some, rest.isEmpty());
            }
        };
    }

    private List<LogStartAdvance> advances(List<LogEntry> log, RetentionPolicy policy, long nowMs) {
        Map<Partition, LogStartAdvance> advances = new LinkedHashMap<>();
        Set<Partition> retained = new HashSet<>();
        for (LogEntry entry : log) {
            Partition partition = entry.topicPartition();
            if (!entry.isBatch() || retained.contains(partition)) {
                continue;
            }
            long ms = policy.of(partition.topicId()).ms();
            if (ms >= 0 && BatchHeader.maxTimestamp(entry.payload(), 0) < nowMs - ms) {
                expired.add(idOf(entry));
                advances.put(
                        partition,
                        new LogStartAdvance(entry.idMsb(), entry.idLsb(), entry.partition(), entry.lastOffset() + 1));
            } else {
                retained.add(partition);
            }
        }
        advances.forEach((stored, advance) -> {
            Partition partition = cluster.oracle.moves().partitionOf(stored);
            cluster.oracle.shardOf(partition).onExpired(partition, advance.newLogStart());
        });
        return List.copyOf(advances.values());
    }

    private BatchId idOf(LogEntry batch) {
        return new BatchId(
                cluster.oracle.moves().partitionOf(batch.topicPartition()),
                batch.offset(),
                BatchHeader.maxTimestamp(batch.payload(), 0));
    }

    @Override
    public void onCommitted(int shardId, LogEntry entry) {
        if (entry.is(EntryType.LOG_STARTS)) {
            cluster.tally.count("packed log starts");
        }
        entry.logStarts().stream()
                .flatMap(start -> cluster.oracle.moves().atHome(start).stream())
                .filter(start -> cluster.oracle
                        .topic(start.topicPartition().topicId())
                        .mirror()
                        .isEmpty())
                .forEach(start -> checkDeleted(shardId, start));
    }

    private void checkDeleted(int shardId, LogEntry entry) {
        Partition partition = entry.topicPartition();
        ShardOracle shard = cluster.oracle.shard(shardId);
        cluster.tally.count("log starts moved");
        for (LogEntry batch : shard.batches(partition, shard.deleteRequestedBelow(partition), entry.offset())) {
            if (!expired.contains(idOf(batch))) {
                throw Oracle.violation(
                        "retention deletes only expired records", "%s is deleted, but no scan found it expired", batch);
            }
            if (cluster.oracle.transactions().isOpen(batch)) {
                throw Oracle.violation(
                        "retention never cuts an open transaction",
                        "%s is deleted by log start offset %d",
                        batch,
                        entry.offset());
            }
        }
    }
}
