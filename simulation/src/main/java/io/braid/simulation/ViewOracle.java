package io.braid.simulation;

import io.braid.log.read.LogOffsets;
import io.braid.protocol.records.BatchHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Compares the responses of a view with the committed log. A response must contain each record between the fetch offset
 * and the next position exactly once and in order, unless the record was deleted. With {@code read_committed}, it must
 * contain no aborted or open transactions.
 */
final class ViewOracle {
    private static final String COMPLETE = "a view returns every record once";

    private final SimCluster cluster;
    private final boolean committed;

    /** The way in which the view must treat a record. */
    private enum Expected {
        RETURN,
        /** The record was deleted, perhaps after the read. */
        RETURN_OR_SKIP,
        SKIP,
        /** The record's transaction is open, so the view must not advance past it. */
        STOP
    }

    ViewOracle(SimCluster cluster, boolean committed) {
        this.cluster = cluster;
        this.committed = committed;
    }

    void check(int shardId, long from, Errors error, MemoryRecords response) {
        ShardOracle shard = cluster.oracle.shard(shardId);
        if (shard.lost()) {
            return;
        }
        if (error == Errors.OFFSET_OUT_OF_RANGE || error == Errors.KAFKA_STORAGE_ERROR) {
            throw Oracle.violation(COMPLETE, "shard %d: %s at view offset %d", shardId, error, from);
        }
        Deque<Record> returned = new ArrayDeque<>();
        long to = from;
        for (RecordBatch batch : response.batches()) {
            batch.ensureValid();
            batch.forEach(returned::add);
            to = Math.max(to, batch.nextOffset());
        }
        if (to == from) {
            return;
        }
        LogOffsets offsets = Lsns.offsets(shard.committed());
        if (to > offsets.of(Lsns.end(shard.committed()))) {
            throw Oracle.violation(COMPLETE, "shard %d: view offset %d is not committed", shardId, to);
        }
        checkEpochs(shard, offsets, response);
        for (LogEntry batch : Lsns.batches(shard.committed(), offsets, from, to)) {
            long first = offsets.of(batch.lsn());
            for (long offset = Math.max(first, from);
                    offset < to && offset - first <= batch.lastOffset() - batch.offset();
                    offset++) {
                boolean present = !returned.isEmpty() && returned.peek().offset() == offset;
                check(batch, batch.offset() + offset - first, present ? returned.remove() : null);
            }
        }
        if (!returned.isEmpty()) {
            throw Oracle.violation(
                    COMPLETE,
                    "shard %d: unexpected view offset %d in a fetch from %d",
                    shardId,
                    returned.peek().offset(),
                    from);
        }
    }

    private static void checkEpochs(ShardOracle shard, LogOffsets offsets, MemoryRecords response) {
        for (RecordBatch batch : response.batches()) {
            for (LogEntry stored : Lsns.batches(shard.committed(), offsets, batch.lastOffset(), batch.nextOffset())) {
                if (stored.leaderEpoch() != batch.partitionLeaderEpoch()) {
                    throw Oracle.violation(
                            MoveOracle.EPOCHS,
                            "a view returned %s with epoch %d",
                            stored,
                            batch.partitionLeaderEpoch());
                }
            }
        }
    }

    /** @param returned null if the view skipped the record */
    private void check(LogEntry batch, long offset, Record returned) {
        Expected expected = expected(batch, offset);
        if (returned == null) {
            if (expected == Expected.RETURN || expected == Expected.STOP) {
                throw Oracle.violation(COMPLETE, "offset %d of %s was skipped", offset, batch);
            }
            return;
        }
        if (expected == Expected.SKIP || expected == Expected.STOP) {
            throw Oracle.violation(
                    "a view returns no aborted, open or foreign record", "offset %d of %s was returned", offset, batch);
        }
        List<String> source =
                List.of(name(batch), Integer.toString(partitionOf(batch).index()), Long.toString(offset));
        List<String> headers = Arrays.stream(returned.headers())
                .map(header -> new String(header.value(), StandardCharsets.UTF_8))
                .toList();
        if (!headers.equals(source)
                || returned.value().getInt()
                        != SimBatches.valueAt(batch.payload(), offset).orElseThrow()) {
            throw Oracle.violation(
                    COMPLETE, "offset %d of %s has another value or the headers %s", offset, batch, headers);
        }
    }

    private Partition partitionOf(LogEntry stored) {
        return cluster.oracle.moves().partitionOf(stored.topicPartition());
    }

    private Expected expected(LogEntry stored, long offset) {
        Partition partition = partitionOf(stored);
        LogEntry batch = stored.withPartition(partition.index());
        if (cluster.oracle.moves().isMoved(stored)
                || BatchHeader.isControl(batch.payload(), 0)
                || !name(batch).startsWith(SimCluster.TOPIC)
                || SimBatches.valueAt(batch.payload(), offset).isEmpty()) {
            return Expected.SKIP;
        }
        boolean deleted = cluster.oracle.deleted(partition.topicId())
                || offset < cluster.oracle.moves().logStart(stored.topicPartition());
        if (cluster.oracle.transactions().isSplit(batch)) {
            return Expected.RETURN_OR_SKIP;
        }
        if (committed && BatchHeader.isTransactional(batch.payload(), 0)) {
            Optional<Boolean> outcome = cluster.oracle.transactions().outcome(batch);
            if (!outcome.orElse(false)) {
                return outcome.isEmpty() && !deleted ? Expected.STOP : Expected.SKIP;
            }
        }
        return deleted ? Expected.RETURN_OR_SKIP : Expected.RETURN;
    }

    private String name(LogEntry batch) {
        return cluster.oracle.topic(batch.topicPartition().topicId()).name();
    }

    /** Returns the first batch that a consumer at this view offset can still read. */
    Optional<LogEntry> firstUnread(int shardId, long from) {
        ShardOracle shard = cluster.oracle.shard(shardId);
        if (shard.lost()) {
            return Optional.empty();
        }
        for (LogEntry batch : Lsns.batches(shard.committed(), Lsns.offsets(shard.committed()), from, Long.MAX_VALUE)) {
            int records = BatchHeader.count(batch.payload(), 0);
            Expected expected =
                    records == 0 ? Expected.SKIP : expected(batch, SimBatches.offset(batch.payload(), records - 1));
            if (expected == Expected.STOP
                    || (committed && cluster.oracle.transactions().mayHang(partitionOf(batch)))) {
                break;
            }
            if (expected == Expected.RETURN) {
                return Optional.of(batch);
            }
        }
        return Optional.empty();
    }
}
