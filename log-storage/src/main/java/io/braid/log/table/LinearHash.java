package io.braid.log.table;

import io.braid.log.rows.RowChunks;
import io.braid.log.rows.RowView;
import java.util.function.IntUnaryOperator;

/**
 * A hash table of row numbers that grows one bucket at a time (linear hashing, Litwin 1980), so that no insertion has
 * to rehash millions of rows. The rows of a bucket are chained through one of their fields. Owned by the shard thread.
 */
final class LinearHash {

    private static final int NONE = -1;

    private final RowChunks rows;
    private final int nextField;
    private final IntUnaryOperator hashOfRow;
    private final int load;
    /** The first row of each bucket, stored as the row number plus one so that a zeroed bucket is empty. */
    private final RowChunks heads = new RowChunks(Integer.BYTES);

    private int buckets = 1;
    private int mask;
    private int size;

    /**
     * Creates an empty table.
     *
     * @param nextField the field that links a row to the next one in its bucket
     * @param load the average number of rows per bucket
     */
    LinearHash(RowChunks rows, int nextField, IntUnaryOperator hashOfRow, int load) {
        this.rows = rows;
        this.nextField = nextField;
        this.hashOfRow = hashOfRow;
        this.load = load;
        heads.ensure(1);
    }

    /** Returns the first row of the bucket for this hash, or -1 if it is empty. */
    int first(int hash) {
        return head(bucket(hash));
    }

    void add(int row) {
        int bucket = bucket(hashOfRow.applyAsInt(row));
        rows.setInt(row, nextField, head(bucket));
        setHead(bucket, row);
        size++;
        if (size / load >= buckets) {
            split();
        }
    }

    void remove(int row) {
        int bucket = bucket(hashOfRow.applyAsInt(row));
        int next = rows.getInt(row, nextField);
        size--;
        if (head(bucket) == row) {
            setHead(bucket, next);
            return;
        }
        int before = head(bucket);
        while (rows.getInt(before, nextField) != row) {
            before = rows.getInt(before, nextField);
        }
        rows.setInt(before, nextField, next);
    }

    private void split() {
        int added = buckets++;
        heads.ensure(buckets);
        mask = (Integer.highestOneBit(added) << 1) - 1;
        int from = added ^ Integer.highestOneBit(added);
        int row = head(from);
        int stay = NONE;
        int move = NONE;
        while (row != NONE) {
            int next = rows.getInt(row, nextField);
            if ((hashOfRow.applyAsInt(row) & mask) == added) {
                rows.setInt(row, nextField, move);
                move = row;
            } else {
                rows.setInt(row, nextField, stay);
                stay = row;
            }
            row = next;
        }
        setHead(from, stay);
        setHead(added, move);
    }

    private int bucket(int hash) {
        return bucket(hash, buckets, mask);
    }

    private static int bucket(int hash, int buckets, int mask) {
        int bucket = hash & mask;
        return bucket < buckets ? bucket : hash & (mask >>> 1);
    }

    private int head(int bucket) {
        return heads.getInt(bucket, 0) - 1;
    }

    private void setHead(int bucket, int row) {
        heads.setInt(bucket, 0, row + 1);
    }

    /** Returns a thread-safe snapshot of the buckets. Use it with a snapshot of the rows taken at the same time. */
    Buckets snapshot() {
        return new Buckets(heads.snapshot(), buckets, mask);
    }

    /** The heads of the bucket chains. Immutable and thread-safe. */
    record Buckets(RowView heads, int count, int mask) {

        /** See {@link LinearHash#first}. */
        int first(int hash) {
            return heads.getInt(bucket(hash, count, mask), 0) - 1;
        }
    }

    long heapBytes() {
        return heads.heapBytes();
    }
}
