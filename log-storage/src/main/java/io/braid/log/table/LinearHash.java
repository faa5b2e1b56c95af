package io.braid.log.table;

import io.braid.log.rows.RowChunks;
import io.braid.log.rows.RowView;

/**
 * A hash table of row numbers that grows one bucket at a time (linear hashing, Litwin 1980), so that no insertion has
 * to rehash millions of rows. The rows of a bucket are chained through one of their fields. Owned by the shard thread.
 */
final class LinearHash {
    /** Provides access to the hashed rows. */
    interface Rows {
        int hash(int row);

        int next(int row);

        void setNext(int row, int next);
    }

    private static final int NONE = -1;

    private final Rows rows;
    private final int load;
    /** The first row of each bucket, stored as the row number plus one so that a zeroed bucket is empty. */
    private final RowChunks heads = new RowChunks(Integer.BYTES);

    private int buckets = 1;
    private int mask;
    private int size;

    /** @param load the average number of rows per bucket */
    LinearHash(Rows rows, int load) {
        this.rows = rows;
        this.load = load;
        heads.ensure(1);
    }

    /** Returns the first row of the bucket for this hash, or -1 if it is empty. */
    int first(int hash) {
        return head(bucket(hash));
    }

    void add(int row) {
        int bucket = bucket(rows.hash(row));
        rows.setNext(row, head(bucket));
        setHead(bucket, row);
        size++;
        if (size / load >= buckets) {
            split();
        }
    }

    void remove(int row) {
        int bucket = bucket(rows.hash(row));
        int next = rows.next(row);
        size--;
        if (head(bucket) == row) {
            setHead(bucket, next);
            return;
        }
        int before = head(bucket);
        while (rows.next(before) != row) {
            before = rows.next(before);
        }
        rows.setNext(before, next);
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
            int next = rows.next(row);
            if ((rows.hash(row) & mask) == added) {
                rows.setNext(row, move);
                move = row;
            } else {
                rows.setNext(row, stay);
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
    static final class Buckets {
        private final RowView heads;
        private final int count;
        private final int mask;

        private Buckets(RowView heads, int count, int mask) {
            this.heads = heads;
            this.count = count;
            this.mask = mask;
        }

        /** See {@link LinearHash#first}. */
        int first(int hash) {
            return heads.getInt(bucket(hash, count, mask), 0) - 1;
        }
    }

    long heapBytes() {
        return heads.heapBytes();
    }
}
