package io.braid.log.table;

import io.braid.log.rows.RowView;
import java.util.function.IntConsumer;

/**
 * A snapshot of the cached rows of a {@link ProducerTable}, valid with the {@link PartitionTableSnapshot} taken at the
 * same time. Immutable and thread-safe.
 *
 * @param expiredBeforeMs producers with an earlier timestamp do not exist
 */
record ProducerSnapshot(RowView rows, long expiredBeforeMs) {
    /** Visits the cached rows of a partition by ascending id, including those of expired and absent producers. */
    void forEach(PartitionTableSnapshot partitions, int partitionRow, IntConsumer visitor) {
        ProducerRow.forEach(rows, partitions.producers(partitionRow), visitor);
    }

    /** Returns the cached row of a producer, or -1. */
    int find(PartitionTableSnapshot partitions, int partitionRow, long producerId) {
        int row = partitions.producers(partitionRow);
        while (row >= 0 && producerId(row) != producerId) {
            row = rows.getInt(row, producerId < producerId(row) ? ProducerRow.LEFT : ProducerRow.RIGHT);
        }
        return row;
    }

    long producerId(int row) {
        return rows.getLong(row, ProducerRow.PRODUCER_ID);
    }

    int generation(int row) {
        return rows.getInt(row, ProducerRow.GENERATION);
    }

    ProducerState state(int row) {
        return new ProducerState(
                producerId(row),
                rows.getShort(row, ProducerRow.EPOCH),
                rows.getInt(row, ProducerRow.LAST_SEQUENCE),
                rows.getLong(row, ProducerRow.LAST_OFFSET),
                rows.getInt(row, ProducerRow.LAST_OFFSET_DELTA),
                rows.getLong(row, ProducerRow.TIMESTAMP),
                rows.getInt(row, ProducerRow.FIRST_SEQUENCE));
    }
}
