package io.braid.broker.queue.store;

import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The rows of one queue while its log is replayed. Owned by the shard thread. */
public final class ReplayedRows {
    private static final int ROW_BYTES = 100;

    private final Map<Row.Table, TreeMap<Long, Row>> tables = new EnumMap<>(Row.Table.class);
    private long heapBytes;

    public void apply(QueueRecord record) {
        if (record.replaces()) {
            tables.clear();
            heapBytes = 0;
        }
        for (Row row : record.rows()) {
            TreeMap<Long, Row> table = tables.computeIfAbsent(row.table(), any -> new TreeMap<>());
            Row old = row.isDeletion() ? table.remove(row.key()) : table.put(row.key(), row);
            heapBytes += bytesOf(row) - bytesOf(old);
        }
    }

    private static long bytesOf(Row row) {
        return row == null || row.isDeletion() ? 0 : ROW_BYTES + (long) Long.BYTES * row.width();
    }

    /** Returns a table's rows in key order. */
    public Collection<Row> of(Row.Table table) {
        return tables.containsKey(table) ? tables.get(table).values() : List.of();
    }

    public long heapBytes() {
        return heapBytes;
    }
}
