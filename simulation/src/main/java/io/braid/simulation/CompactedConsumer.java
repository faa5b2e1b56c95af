package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.ClientMessages.Fetch;
import io.braid.simulation.ClientMessages.Fetched;
import io.braid.simulation.ClientMessages.Route;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/**
 * Repeatedly reads a compacted partition with {@code read_committed}. Checks that it receives only committed records,
 * and that every omitted record has a newer committed record with the same key.
 */
final class CompactedConsumer {
    private static final String INVARIANT = "compaction keeps the newest committed record of each key";

    private final SimCluster cluster;
    private final SimClient client;
    private final Partition partition;
    private long position;

    CompactedConsumer(SimCluster cluster, SimClient client, Partition partition) {
        this.cluster = cluster;
        this.client = client;
        this.partition = partition;
    }

    void fetchLater() {
        client.after(cluster.chance.between(1, 600), this::fetch);
    }

    private void fetch() {
        if (topicDeleted()) {
            return;
        }
        if (!cluster.healed() && cluster.chance.percent(25)) {
            position = cluster.chance.between(0, position);
        }
        Route route = client.route(partition);
        Runnable retry = () -> {
            client.refresh();
            fetchLater();
        };
        if (route.leader() < 0) {
            retry.run();
            return;
        }
        client.fetch(
                route.leader(),
                new Fetch(partition, route.leaderEpoch(), position, true, client.fetchLimit()),
                response -> {
                    if (response.error() != Errors.NONE) {
                        retry.run();
                        return;
                    }
                    if (!response.batches().isEmpty()
                            && !cluster.oracle.shardOf(partition).lost()) {
                        long next = response.batches()
                                        .get(response.batches().size() - 1)
                                        .lastOffset()
                                + 1;
                        check(values(response), next);
                        position = next;
                    }
                    fetchLater();
                },
                retry);
    }

    private boolean topicDeleted() {
        return cluster.oracle.topic(partition.topicId()) != null && cluster.oracle.deleted(partition.topicId());
    }

    /** Returns the values that the application receives, by offset. */
    private Map<Long, Integer> values(Fetched response) {
        Map<Long, Integer> values = new HashMap<>();
        AbortFilter filter = new AbortFilter(response.aborted());
        for (LogEntry batch : response.batches()) {
            if (filter.passes(batch)) {
                for (Record record : MemoryRecords.readableRecords(
                                batch.payload().duplicate())
                        .records()) {
                    values.put(record.offset(), record.value().getInt());
                }
            }
        }
        return values;
    }

    private void check(Map<Long, Integer> received, long next) {
        Collection<LogEntry> batches = cluster.oracle.shardOf(partition).batches(partition, 0, Long.MAX_VALUE);
        Map<Byte, Long> newest = new HashMap<>();
        for (LogEntry batch : batches) {
            for (int i = 0; isCommitted(batch) && i < BatchHeader.count(batch.payload(), 0); i++) {
                newest.put(SimBatches.key(batch.payload(), i), SimBatches.offset(batch.payload(), i));
            }
        }
        for (LogEntry batch : batches) {
            for (long offset = Math.max(position, batch.offset());
                    offset <= batch.lastOffset() && offset < next;
                    offset++) {
                Integer value = received.get(offset);
                if (value == null && newest.containsValue(offset)) {
                    throw Oracle.violation(INVARIANT, "offset %d of %s is missing", offset, batch);
                }
                if (value != null
                        && (!isCommitted(batch)
                                || !SimBatches.valueAt(batch.payload(), offset).equals(OptionalInt.of(value)))) {
                    throw Oracle.violation(
                            INVARIANT,
                            "offset %d of %s was read, but is not committed or has another value",
                            offset,
                            batch);
                }
            }
        }
    }

    private boolean isCommitted(LogEntry batch) {
        return !BatchHeader.isTransactional(batch.payload(), 0)
                || cluster.oracle.transactions().outcome(batch).orElse(false);
    }

    List<String> missing() {
        ShardOracle shard = cluster.oracle.shardOf(partition);
        boolean behind = !shard.lost()
                && !topicDeleted()
                && !cluster.oracle.transactions().mayHang(partition)
                && position < shard.nextOffset(partition);
        return behind
                ? List.of("a consumer at the end of compacted partition " + partition + ", not at " + position)
                : List.of();
    }
}
