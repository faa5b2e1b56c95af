package io.braid.log.read;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.table.ProducerSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A snapshot of a partition's idempotent producers. Immutable and thread-safe. */
public final class PartitionProducers {
    private final ProducerSnapshot producers;
    private final int tree;
    private final PartitionView view;
    private final Map<Long, Long> transactions;

    /**
     * Creates a snapshot.
     *
     * @param transactions the first offset of each open transaction, by producer id
     */
    public PartitionProducers(ProducerSnapshot producers, int tree, PartitionView view, Map<Long, Long> transactions) {
        this.producers = producers;
        this.tree = tree;
        this.view = view;
        this.transactions = transactions;
    }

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
     * Returns the producers with the highest ids, which started most recently, in descending order. Looks up each
     * producer's newest batch in the index, which may block.
     */
    public List<Producer> newest(int max) throws IOException {
        List<Integer> rows = new ArrayList<>();
        producers.forGreatest(tree, max, rows::add);
        List<Producer> found = new ArrayList<>(rows.size());
        for (int row : rows) {
            found.add(new Producer(
                    producers.producerId(row),
                    producers.epoch(row),
                    producers.lastSequence(row),
                    lastTimestampMs(row),
                    transactions.getOrDefault(producers.producerId(row), -1L)));
        }
        return found;
    }

    private long lastTimestampMs(int row) throws IOException {
        try {
            return view.timestampOfBatch(producers.lastOffset(row)).orElse(producers.timestampMs(row));
        } catch (SegmentDeletedException e) {
            return producers.timestampMs(row);
        }
    }
}
