package io.braid.log;

import io.braid.log.table.CopyState;
import io.braid.log.table.LogTables;
import io.braid.log.table.StreamState;
import io.braid.log.table.TransactionTable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A copy of a deleted topic's cached rows, flattened into an array, from which a truncation can restore the topic. Owned
 * by the shard thread.
 */
final class DeletedTopic {
    private final long idMsb;
    private final long idLsb;
    private long[] fields = new long[64];
    private int size;
    private LogTables.Deletion deletion;
    /** Transaction state by partition, for the partitions that have any. */
    private final Map<Integer, TransactionTable.SavedPartition> transactions = new HashMap<>();

    /** The state of the partitions that have copies. */
    private final Map<Integer, CopyState> copies = new HashMap<>();

    private final Map<Integer, StreamState> streams = new HashMap<>();

    private DeletedTopic(long idMsb, long idLsb) {
        this.idMsb = idMsb;
        this.idLsb = idLsb;
    }

    /** Deletes a topic from the tables, and returns what is needed to restore it. */
    static DeletedTopic delete(LogTables tables, long idMsb, long idLsb) {
        DeletedTopic topic = new DeletedTopic(idMsb, idLsb);
        tables.partitions.forEachCachedOfTopic(idMsb, idLsb, row -> topic.save(tables, row));
        topic.deletion = tables.onTopicDeleted(idMsb, idLsb);
        return topic;
    }

    private void save(LogTables tables, int row) {
        add(tables.partitions.partition(row));
        add(tables.partitions.logStartOffset(row));
        add(tables.partitions.nextOffset(row));
        add(tables.partitions.sizeBytes(row));
        add(pack(tables.partitions.newestSegment(row), tables.partitions.newestActiveRow(row)));
        tables.transactions.save(row).ifPresent(any -> transactions.put(tables.partitions.partition(row), any));
        if (!tables.partitions.copy(row).isNone()) {
            copies.put(tables.partitions.partition(row), tables.partitions.copy(row));
        }
        if (!tables.partitions.stream(row).isNone()) {
            streams.put(tables.partitions.partition(row), tables.partitions.stream(row));
        }
        int count = size;
        add(0);
        tables.producers.forEachCached(row, producer -> {
            fields[count]++;
            add(tables.producers.producerId(producer));
            add(pack(tables.producers.firstSequence(producer), tables.producers.epoch(producer)));
            add(pack(tables.producers.lastSequence(producer), tables.producers.lastOffsetDelta(producer)));
            add(tables.producers.lastOffset(producer));
            add(tables.producers.timestampMs(producer));
        });
    }

    static long pack(int high, int low) {
        return ((long) high << 32) | Integer.toUnsignedLong(low);
    }

    private void add(long field) {
        if (size == fields.length) {
            fields = Arrays.copyOf(fields, size * 2);
        }
        fields[size++] = field;
    }

    void restore(LogTables tables) {
        tables.undo(deletion, () -> restoreRows(tables));
    }

    private void restoreRows(LogTables tables) {
        for (int i = 0; i < size; ) {
            int row = tables.partitions.findOrAdd(idMsb, idLsb, (int) fields[i]);
            tables.partitions.setLogStartOffset(row, fields[i + 1]);
            tables.partitions.setNextOffset(row, fields[i + 2]);
            tables.partitions.addBytes(row, fields[i + 3] - tables.partitions.sizeBytes(row));
            tables.partitions.setNewest(row, (int) (fields[i + 4] >> 32), (int) fields[i + 4]);
            tables.partitions.setCopy(row, copies.getOrDefault((int) fields[i], CopyState.NONE));
            tables.partitions.setStream(row, streams.getOrDefault((int) fields[i], StreamState.NONE));
            TransactionTable.SavedPartition any = transactions.get((int) fields[i]);
            if (any != null) {
                tables.transactions.restore(row, any);
            }
            long producers = fields[i + 5];
            i += 6;
            for (; producers > 0; producers--, i += 5) {
                int producer = tables.producers.put(
                        row,
                        fields[i],
                        (short) fields[i + 1],
                        (int) (fields[i + 2] >> 32),
                        fields[i + 3],
                        (int) fields[i + 2],
                        fields[i + 4]);
                tables.producers.setFirstSequence(producer, (int) (fields[i + 1] >> 32));
            }
        }
    }
}
