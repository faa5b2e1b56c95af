package io.braid.log.read;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.ProducerState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of a partition's idempotent producers. Immutable and thread-safe.
 *
 * @param transactions the first offset of each open transaction, by producer id
 */
public record PartitionProducers(
        TableSnapshot tables, PartitionViews views, PartitionKey partition, Map<Long, Long> transactions) {

    /**
     * The state of one producer.
     *
     * @param lastSequence the last sequence number of its newest batch
     * @param transactionStart the first offset of its open transaction, or -1 if it has none
     * @param lastTimestampMs the highest timestamp of its newest batch or, if that batch was deleted, the time used
     *     for producer expiration
     */
    public record Producer(long id, short epoch, int lastSequence, long lastTimestampMs, long transactionStart) {}

    /**
     * Returns the producers with the highest ids, which started most recently, in descending order, and no finished commands. Looks up each
     * producer's newest batch in the index, which may block.
     */
    public List<Producer> newest(int max) throws IOException {
        Deque<ProducerState> newest = new ArrayDeque<>();
        PartitionState state;
        try (TableReader reader = tables.reader()) {
            state = reader.find(partition.idMsb(), partition.idLsb(), partition.partition());
            if (state == null) {
                return List.of();
            }
            reader.forEachProducer(partition.idMsb(), partition.idLsb(), partition.partition(), producer -> {
                if (!CommandId.isCommand(producer.producerId()) || transactions.containsKey(producer.producerId())) {
                    newest.addFirst(producer);
                }
                if (newest.size() > max) {
                    newest.removeLast();
                }
            });
        }
        PartitionView view = views.of(state);
        List<Producer> found = new ArrayList<>(newest.size());
        for (ProducerState producer : newest) {
            found.add(new Producer(
                    producer.producerId(),
                    producer.epoch(),
                    producer.lastSequence(),
                    lastTimestampMs(view, producer),
                    transactions.getOrDefault(producer.producerId(), -1L)));
        }
        return found;
    }

    private static long lastTimestampMs(PartitionView view, ProducerState producer) throws IOException {
        try {
            return view.timestampOfBatch(producer.lastOffset()).orElse(producer.timestampMs());
        } catch (SegmentDeletedException e) {
            return producer.timestampMs();
        }
    }
}
