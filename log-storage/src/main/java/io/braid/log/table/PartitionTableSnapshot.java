package io.braid.log.table;

import io.braid.log.rows.RowView;
import java.util.function.IntConsumer;

/**
 * A snapshot of the cached rows of a {@link PartitionTable}, with the same row numbers. {@link TableSnapshot} has all partitions. Immutable and thread-safe.
 *
 * @param size the number of partitions, cached or not
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PartitionTableSnapshot(
        RowView rows,
        CopyRows.Snapshot copies,
        StreamState[][] streams,
        LinearHash.Buckets byPartition,
        int size,
        int cachedRows,
        int limit) {

    /** Returns the row of a cached partition, or -1. */
    int find(long idMsb, long idLsb, int partition) {
        int row = byPartition.first(PartitionTable.hash(idMsb, idLsb, partition));
        while (row >= 0 && !is(row, idMsb, idLsb, partition)) {
            row = rows.getInt(row, PartitionRow.HASH_NEXT);
        }
        return row;
    }

    private boolean is(int row, long idMsb, long idLsb, int partition) {
        return partition(row) == partition && topicIdMsb(row) == idMsb && topicIdLsb(row) == idLsb;
    }

    public long topicIdMsb(int row) {
        return rows.getLong(row, PartitionRow.ID_MSB);
    }

    public long topicIdLsb(int row) {
        return rows.getLong(row, PartitionRow.ID_LSB);
    }

    public int partition(int row) {
        return rows.getInt(row, PartitionRow.PARTITION);
    }

    public long logStartOffset(int row) {
        return rows.getLong(row, PartitionRow.LOG_START);
    }

    public long nextOffset(int row) {
        return rows.getLong(row, PartitionRow.NEXT_OFFSET);
    }

    public long sizeBytes(int row) {
        return rows.getLong(row, PartitionRow.SIZE_BYTES);
    }

    public int newestSegment(int row) {
        return rows.getInt(row, PartitionRow.NEWEST_SEGMENT);
    }

    public int newestActiveRow(int row) {
        return rows.getInt(row, PartitionRow.NEWEST_ACTIVE_ROW);
    }

    /** Orders rows by topic id (unsigned) and partition. */
    public int compare(int row, int other) {
        int order = Long.compareUnsigned(topicIdMsb(row), topicIdMsb(other));
        order = order != 0 ? order : Long.compareUnsigned(topicIdLsb(row), topicIdLsb(other));
        return order != 0 ? order : Integer.compare(partition(row), partition(other));
    }

    PartitionState state(int row, long firstOpenOffset, AbortedRanges aborted) {
        return PartitionRow.state(rows, row, firstOpenOffset, aborted, copies.get(row), StreamRows.get(streams, row));
    }

    int generation(int row) {
        return rows.getInt(row, PartitionRow.GENERATION);
    }

    /** Returns true for one cached row of each topic. */
    public boolean isFirstOfTopic(int row) {
        return rows.getInt(row, PartitionRow.TOPIC_PREVIOUS) < 0;
    }

    boolean hasAllProducers(int row) {
        return rows.getByte(row, PartitionRow.ALL_PRODUCERS) != 0;
    }

    int producers(int row) {
        return rows.getInt(row, PartitionRow.PRODUCERS);
    }

    /** Visits the cached rows in row order. */
    public void forEach(IntConsumer visitor) {
        for (int row = 0; row < limit; row++) {
            if (rows.getInt(row, PartitionRow.PARTITION) != -1) {
                visitor.accept(row);
            }
        }
    }
}
