package io.braid.log.table;

import io.braid.log.rows.RowView;
import java.util.function.IntConsumer;

/**
 * A snapshot of a {@link ProducerTable}, valid with the {@link PartitionTableSnapshot} taken at the same time.
 * Immutable and thread-safe.
 */
public final class ProducerSnapshot {
    private final RowView rows;
    private final int size;

    ProducerSnapshot(RowView rows, int size) {
        this.rows = rows;
        this.size = size;
    }

    /** Returns the number of producers across all partitions. */
    public int size() {
        return size;
    }

    /** Visits the producers of a partition by ascending id. */
    public void forEach(PartitionTableSnapshot partitions, int partitionRow, IntConsumer visitor) {
        ProducerRow.forEach(rows, partitions.producers(partitionRow), visitor);
    }

    /**
     * Visits the {@code max} highest producer ids of a partition in descending order.
     *
     * @param tree the result of {@link ProducerTable#tree} at the time of this snapshot
     */
    public void forGreatest(int tree, int max, IntConsumer visitor) {
        ProducerRow.forGreatest(rows, tree, max, visitor);
    }

    public long producerId(int row) {
        return rows.getLong(row, ProducerRow.PRODUCER_ID);
    }

    public short epoch(int row) {
        return rows.getShort(row, ProducerRow.EPOCH);
    }

    public int lastSequence(int row) {
        return rows.getInt(row, ProducerRow.LAST_SEQUENCE);
    }

    public long lastOffset(int row) {
        return rows.getLong(row, ProducerRow.LAST_OFFSET);
    }

    public int lastOffsetDelta(int row) {
        return rows.getInt(row, ProducerRow.LAST_OFFSET_DELTA);
    }

    public long timestampMs(int row) {
        return rows.getLong(row, ProducerRow.TIMESTAMP);
    }
}
