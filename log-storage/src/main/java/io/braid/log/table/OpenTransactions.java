package io.braid.log.table;

import io.braid.log.rows.RowChunks;
import java.util.function.IntConsumer;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Long2LongHashMap;

/**
 * The open transactions, with one row per producer and partition. Rows can be found by producer and partition together,
 * by partition (oldest first), and by producer. An ended transaction may stay in its partition's list until its marker
 * is committed. Owned by the shard thread.
 */
final class OpenTransactions {
    static final int NONE = -1;

    private static final int PARTITION = 0;
    private static final int PRODUCER_ID = 4;
    private static final int FIRST_OFFSET = 12;
    /** The LSN and offset of the marker, or {@link #NONE} while the transaction is open. */
    private static final int END_LSN = 20;

    private static final int END_OFFSET = 28;
    private static final int EPOCH = 36;
    /** Links of the partition's list. The first row's predecessor is the last row. */
    private static final int PREVIOUS = 38;

    private static final int NEXT = 42;
    private static final int PRODUCER_PREVIOUS = 46;
    private static final int PRODUCER_NEXT = 50;
    /** The next row in the bucket, or the next free row if this row is free. */
    private static final int HASH_NEXT = 54;

    private static final int BYTES = 58;

    /** The memory of a row, including its share of the hash tables. */
    static final int ROW_BYTES = BYTES + 20;

    /** An empty table is reallocated only if it has more rows than this. */
    private static final int KEPT_ROWS = 1024;

    private RowChunks rows = new RowChunks(BYTES);
    private LinearHash byBoth = newByBoth();
    private final Int2IntHashMap firstOfPartition = new Int2IntHashMap(NONE);
    private final Long2LongHashMap firstOfProducer = new Long2LongHashMap(NONE);
    private int size;
    private int limit;
    private int firstFree = NONE;

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Returns the row of a producer's open transaction in a partition, or {@link #NONE}. */
    int find(int partition, long producerId) {
        int row = size == 0 ? NONE : byBoth.first(hash(partition, producerId));
        while (row != NONE && (partition(row) != partition || producerId(row) != producerId)) {
            row = rows.getInt(row, HASH_NEXT);
        }
        return row;
    }

    /** Adds a transaction that started after all others in the partition. */
    int add(int partition, long producerId, short epoch, long firstOffset) {
        int row = allocate();
        rows.setInt(row, PARTITION, partition);
        rows.setLong(row, PRODUCER_ID, producerId);
        rows.setLong(row, FIRST_OFFSET, firstOffset);
        rows.setShort(row, EPOCH, epoch);
        int first = firstOfPartition.get(partition);
        rows.setInt(row, NEXT, NONE);
        if (first == NONE) {
            rows.setInt(row, PREVIOUS, row);
            firstOfPartition.put(partition, row);
        } else {
            int last = rows.getInt(first, PREVIOUS);
            rows.setInt(last, NEXT, row);
            rows.setInt(row, PREVIOUS, last);
            rows.setInt(first, PREVIOUS, row);
        }
        size++;
        open(row);
        return row;
    }

    private int allocate() {
        if (firstFree == NONE) {
            rows.ensure(limit + 1);
            return limit++;
        }
        int row = firstFree;
        firstFree = rows.getInt(row, HASH_NEXT);
        return row;
    }

    private void open(int row) {
        rows.setLong(row, END_LSN, NONE);
        rows.setLong(row, END_OFFSET, NONE);
        byBoth.add(row);
        int next = (int) firstOfProducer.get(producerId(row));
        rows.setInt(row, PRODUCER_PREVIOUS, NONE);
        rows.setInt(row, PRODUCER_NEXT, next);
        if (next != NONE) {
            rows.setInt(next, PRODUCER_PREVIOUS, row);
        }
        firstOfProducer.put(producerId(row), row);
    }

    /** Ends a transaction but keeps it in its partition's list. */
    void end(int row, long lsn, long offset) {
        byBoth.remove(row);
        int previous = rows.getInt(row, PRODUCER_PREVIOUS);
        int next = rows.getInt(row, PRODUCER_NEXT);
        if (next != NONE) {
            rows.setInt(next, PRODUCER_PREVIOUS, previous);
        }
        if (previous != NONE) {
            rows.setInt(previous, PRODUCER_NEXT, next);
        } else if (next != NONE) {
            firstOfProducer.put(producerId(row), next);
        } else {
            firstOfProducer.remove(producerId(row));
        }
        rows.setLong(row, END_LSN, lsn);
        rows.setLong(row, END_OFFSET, offset);
    }

    /** Undoes {@link #end}. */
    void reopen(int row) {
        open(row);
    }

    /** Removes an ended transaction. */
    void remove(int row) {
        int partition = partition(row);
        int first = firstOfPartition.get(partition);
        int previous = rows.getInt(row, PREVIOUS);
        int next = rows.getInt(row, NEXT);
        if (row != first) {
            rows.setInt(previous, NEXT, next);
            rows.setInt(next == NONE ? first : next, PREVIOUS, previous);
        } else if (next == NONE) {
            firstOfPartition.remove(partition);
        } else {
            rows.setInt(next, PREVIOUS, previous);
            firstOfPartition.put(partition, next);
        }
        rows.setInt(row, PARTITION, NONE);
        rows.setInt(row, HASH_NEXT, firstFree);
        firstFree = row;
        size--;
        if (size == 0 && limit > KEPT_ROWS) {
            rows = new RowChunks(BYTES);
            byBoth = newByBoth();
            firstOfPartition.clear();
            firstOfPartition.compact();
            limit = 0;
            firstFree = NONE;
        }
    }

    /** Returns the partition's oldest transaction, ended or not. */
    int first(int partition) {
        return size == 0 ? NONE : firstOfPartition.get(partition);
    }

    int last(int partition) {
        int first = first(partition);
        return first == NONE ? NONE : rows.getInt(first, PREVIOUS);
    }

    /** Returns the partition's next newer transaction. */
    int next(int row) {
        return rows.getInt(row, NEXT);
    }

    int partition(int row) {
        return rows.getInt(row, PARTITION);
    }

    long producerId(int row) {
        return rows.getLong(row, PRODUCER_ID);
    }

    short epoch(int row) {
        return rows.getShort(row, EPOCH);
    }

    long firstOffset(int row) {
        return rows.getLong(row, FIRST_OFFSET);
    }

    boolean hasEnded(int row) {
        return rows.getLong(row, END_LSN) != NONE;
    }

    long endLsn(int row) {
        return rows.getLong(row, END_LSN);
    }

    long endOffset(int row) {
        return rows.getLong(row, END_OFFSET);
    }

    /** Visits a producer's open transactions in no particular order. The visitor must not change the table. */
    void forEachOf(long producerId, IntConsumer visitor) {
        for (int row = (int) firstOfProducer.get(producerId); row != NONE; row = rows.getInt(row, PRODUCER_NEXT)) {
            visitor.accept(row);
        }
    }

    /**
     * Visits the partitions that have transactions, ended or not, in no particular order. The visitor must not change
     * the table.
     */
    void forEachPartition(IntConsumer visitor) {
        firstOfPartition.forEachInt((partition, row) -> visitor.accept(partition));
    }

    /** Visits all transactions that have not ended, in no particular order. */
    void forEachOpen(IntConsumer visitor) {
        for (int row = 0; row < limit; row++) {
            if (partition(row) != NONE && !hasEnded(row)) {
                visitor.accept(row);
            }
        }
    }

    private static int hash(int partition, long producerId) {
        long hash = (producerId + partition * 0x9E3779B97F4A7C15L) * 0xD6E8FEB86659FD93L;
        hash = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        return (int) (hash ^ (hash >>> 32));
    }

    private LinearHash newByBoth() {
        return new LinearHash(rows, HASH_NEXT, row -> hash(partition(row), producerId(row)), 1);
    }
}
