package io.braid.simulation;

import io.braid.image.ClusterImage;
import io.braid.image.Location;
import io.braid.image.Relocation;
import io.braid.log.index.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the copies of partitions, and checks that a move changes nothing that clients can see. The other oracles keep
 * one history per partition, made of the entries that were committed at its home.
 */
final class MoveOracle {
    static final String UNCHANGED = "a move keeps the partition's history";
    static final String EPOCHS = "a partition's epochs never decrease";

    private final SimCluster cluster;
    /** By topic and stored number. */
    private final Map<Partition, Copy> copies = new HashMap<>();

    private final Map<Partition, Integer> batchEpochs = new HashMap<>();

    private static final class Copy {
        final Partition partition;
        /** The batches that a move has copied, by offset. */
        final TreeMap<Long, LogEntry> moved = new TreeMap<>();
        /** The offset at which the copy became the home, or the maximum if it never did. */
        long homeFrom;

        long homeUntil = Long.MAX_VALUE;
        long logStart;

        Copy(Partition partition, long homeFrom) {
            this.partition = partition;
            this.homeFrom = homeFrom;
        }
    }

    MoveOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    private Copy copy(Partition stored) {
        return copies.computeIfAbsent(stored, original -> new Copy(original, 0));
    }

    /** Returns the partition that a copy belongs to, even if the metadata has forgotten the copy. */
    Partition partitionOf(Partition stored) {
        return stored.index() < PartitionKey.FIRST_MOVED ? stored : copy(stored).partition;
    }

    /** Returns a partition's entry with the number that clients know, or empty if its copy is not the home now. */
    Optional<LogEntry> atHome(LogEntry entry) {
        int partition = cluster.oracle.topic(entry.topicPartition().topicId()).partitionAt(entry.partition());
        return partition < 0 ? Optional.empty() : Optional.of(entry.withPartition(partition));
    }

    /** Returns whether a move has copied a stored batch from another shard. */
    boolean isMoved(LogEntry batch) {
        return batch.offset() < copy(batch.topicPartition()).homeFrom;
    }

    /** Returns the committed log start offset of a copy. */
    long logStart(Partition stored) {
        return copy(stored).logStart;
    }

    /** Returns whether the partition still has records that were written to a former home. */
    boolean hasOwnRecords(Partition stored) {
        Copy copy = copy(stored);
        return Math.max(copy.logStart, logStart(copy.partition.storedIn(cluster.oracle.newestImage())))
                < copy.homeUntil;
    }

    void onCommitted(LogEntry entry) {
        entry.logStarts().forEach(this::onLogStart);
        if (!entry.isBatch()) {
            return;
        }
        Copy copy = copy(entry.topicPartition());
        if (isMoved(entry)) {
            copy.moved.put(entry.offset(), entry);
        } else if (atHome(entry).isPresent()) {
            checkEpoch(copy.partition, entry);
        } else if (BatchHeader.isControl(entry.payload(), 0)) {
            cluster.oracle.transactions().onMarkerInLeftover(entry);
        } else {
            throw Oracle.violation(UNCHANGED, "%s was committed after its partition had left", entry);
        }
    }

    private void checkEpoch(Partition partition, LogEntry batch) {
        int epoch = BatchHeader.leaderEpoch(batch.payload(), 0);
        Integer before = batchEpochs.put(partition, epoch);
        if (before != null && epoch < before && !cluster.oracle.deleted(partition.topicId())) {
            throw Oracle.violation(EPOCHS, "%s has epoch %d after %d", batch, epoch, before);
        }
    }

    private void onLogStart(LogEntry start) {
        Copy copy = copy(start.topicPartition());
        copy.logStart = Math.max(copy.logStart, start.offset());
        boolean viewed = cluster.oracle.topic(copy.partition.topicId()).name().startsWith(SimCluster.TOPIC)
                && cluster.settings.has(Feature.VIEWS);
        if (viewed && atHome(start).isEmpty()) {
            ShardOracle history = cluster.oracle.shardOf(copy.partition);
            long kept = Math.max(copy.homeFrom, deletableBelow(copy.partition));
            if (!history.batches(copy.partition, kept, Math.min(start.offset(), copy.homeUntil))
                    .isEmpty()) {
                throw Oracle.violation(
                        UNCHANGED, "%s deletes offset %d, which a view reads", start.topicPartition(), kept);
            }
        }
    }

    private long deletableBelow(Partition partition) {
        ShardOracle history = cluster.oracle.shardOf(partition);
        return Math.max(history.logStart(partition), history.deletableBelow(partition));
    }

    void onChanged(Partition partition, ClusterImage before, ClusterImage after) {
        Relocation old = before.topic(partition.topicId()).orElseThrow().relocation(partition.index());
        Relocation now = after.topic(partition.topicId()).orElseThrow().relocation(partition.index());
        now.incoming().ifPresent(target -> {
            copies.putIfAbsent(partition.at(target), new Copy(partition, Long.MAX_VALUE));
            cluster.oracle
                    .shard(target.shardId())
                    .shareLossesWith(cluster.oracle.shard(now.home().shardId()));
        });
        if (!now.home().equals(old.home())) {
            if (epoch(now, after) <= epoch(old, before)) {
                throw Oracle.violation(EPOCHS, "%s has epoch %d after %d", now, epoch(now, after), epoch(old, before));
            }
            onSwitched(partition, old.home(), now.home());
        } else if (old.incoming().isPresent() && !old.incoming().equals(now.incoming())) {
            cluster.tally.count(now.incoming().isPresent() ? "partition moves restarted" : "partition moves cancelled");
        }
    }

    private static int epoch(Relocation relocation, ClusterImage image) {
        return image.shard(relocation.home().shardId()).orElseThrow().leaderEpoch() + relocation.epochOffset();
    }

    private void onSwitched(Partition partition, Location from, Location to) {
        cluster.tally.count(from.storedAs() == partition.index() ? "partitions moved" : "partitions moved again");
        ShardOracle history = cluster.oracle.shardOf(partition);
        Copy copy = copy(partition.at(to));
        copy.homeFrom = history.nextOffset(partition);
        copy(partition.at(from)).homeUntil = copy.homeFrom;
        if (!history.lost()) {
            checkOffsets(copy, history);
            checkBatches(copy, history);
            history.onMoved(partition, copy.logStart, copy.moved);
        }
        cluster.oracle.transactions().onMoved(partition, partition.at(from), copy.moved);
        cluster.workloads().forEach(workload -> workload.onMoved(from.shardId(), to.shardId()));
    }

    private void checkOffsets(Copy copy, ShardOracle history) {
        long end = copy.moved.isEmpty() ? 0 : copy.moved.lastEntry().getValue().lastOffset() + 1;
        long logStart = history.logStart(copy.partition);
        // Retention continues at the source during the handover, and the target repeats it.
        boolean undeleted = copy.logStart < logStart && logStart > history.expiredBelow(copy.partition);
        if (end != copy.homeFrom || undeleted || copy.logStart > deletableBelow(copy.partition)) {
            throw Oracle.violation(
                    UNCHANGED,
                    "%s has the offsets %d to %d instead of %d to %d",
                    copy.partition,
                    copy.logStart,
                    end,
                    logStart,
                    copy.homeFrom);
        }
    }

    /** Leaves the contents of compacted topics to {@link CompactedConsumer}. */
    private void checkBatches(Copy copy, ShardOracle history) {
        int epoch = -1;
        for (LogEntry batch : copy.moved.values()) {
            if (BatchHeader.leaderEpoch(batch.payload(), 0) < epoch) {
                throw Oracle.violation(EPOCHS, "%s has a lower epoch than %d", batch, epoch);
            }
            epoch = batch.lastOffset() < copy.logStart ? -1 : BatchHeader.leaderEpoch(batch.payload(), 0);
        }
        if (CompactionWorkload.compacts(cluster.oracle.topic(copy.partition.topicId()))) {
            return;
        }
        for (LogEntry batch : history.batches(copy.partition, 0, Long.MAX_VALUE)) {
            LogEntry moved = copy.moved.get(batch.offset());
            if (batch.lastOffset() >= copy.logStart
                    && (moved == null || !moved.payload().equals(batch.payload()))) {
                throw Oracle.violation(UNCHANGED, "%s arrived as %s", batch, moved);
            }
        }
    }
}
