package io.braid.log.table;

import static io.braid.log.table.ProducerRow.EPOCH;
import static io.braid.log.table.ProducerRow.LAST_OFFSET;
import static io.braid.log.table.ProducerRow.LAST_OFFSET_DELTA;
import static io.braid.log.table.ProducerRow.LAST_SEQUENCE;
import static io.braid.log.table.ProducerRow.LEFT;
import static io.braid.log.table.ProducerRow.PRODUCER_ID;
import static io.braid.log.table.ProducerRow.RIGHT;
import static io.braid.log.table.ProducerRow.TIMESTAMP;

import io.braid.log.rows.RowChunks;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * The idempotence state of each producer in each partition: its epoch and its newest batch. Earlier batches are found
 * through the index.
 *
 * <p>A partition's rows form a treap keyed by producer id (Seidel and Aragon 1996), with a hash of the id as the
 * priority. Lookups therefore stay fast for partitions with very many producers and for clients that choose adversarial
 * ids. Owned by the shard thread.
 */
public final class ProducerTable {
    private static final int NONE = -1;
    /**
     * This and the next constants bound the eviction work of one insertion into a full table: the rows evicted, the
     * partitions visited and sampled per eviction, and the tree paths followed per sample.
     */
    private static final int EVICTIONS = 2;

    private static final int EVICTION_STEPS = 256;
    private static final int EVICTION_SAMPLES = 8;
    private static final int EVICTION_PATHS = 4;

    private final PartitionTable partitions;
    private final long maxRows;
    private final long seed;
    private final RowChunks rows = new RowChunks(ProducerRow.BYTES);

    private int size;
    private int limit;
    private int firstFree = NONE;
    /** The clock hand: the partition row at which the search for idle producers resumes. */
    private int hand;

    /**
     * Creates an empty table.
     *
     * @param partitions the table of the partitions that the producers belong to
     * @param maxBytes the heap limit above which idle rows are evicted; the victim is the oldest of a sample, never
     *     the row just added
     * @param seed a number that clients cannot guess; it determines the shape of the trees
     */
    public ProducerTable(PartitionTable partitions, long maxBytes, long seed) {
        this.partitions = partitions;
        this.maxRows = Math.max(1, maxBytes / ProducerRow.BYTES);
        this.seed = seed;
    }

    /** Returns the row of a producer in a partition, or -1. A row number is valid until the next put or removal. */
    public int find(int partitionRow, long producerId) {
        int row = partitions.producers(partitionRow);
        while (row != NONE && producerId(row) != producerId) {
            row = child(row, producerId);
        }
        return row;
    }

    private int child(int row, long producerId) {
        return rows.getInt(row, side(row, producerId));
    }

    private int side(int row, long producerId) {
        return producerId < producerId(row) ? LEFT : RIGHT;
    }

    /**
     * Adds or replaces a producer's state and returns its row.
     *
     * @param lastOffset the last offset of the producer's newest batch
     * @param lastOffsetDelta that batch's delta; its base offset is {@code lastOffset - lastOffsetDelta}
     * @param timestampMs the time used for expiration
     */
    public int put(
            int partitionRow,
            long producerId,
            short epoch,
            int lastSequence,
            long lastOffset,
            int lastOffsetDelta,
            long timestampMs) {
        int row = find(partitionRow, producerId);
        boolean added = row == NONE;
        if (added) {
            row = allocate();
            rows.setLong(row, PRODUCER_ID, producerId);
            insert(partitionRow, row);
            size++;
        }
        rows.setShort(row, EPOCH, epoch);
        rows.setInt(row, LAST_SEQUENCE, lastSequence);
        rows.setLong(row, LAST_OFFSET, lastOffset);
        rows.setInt(row, LAST_OFFSET_DELTA, lastOffsetDelta);
        rows.setLong(row, TIMESTAMP, timestampMs);
        if (added && size > maxRows) {
            evict(partitionRow, row);
        }
        return row;
    }

    /**
     * Updates the producer state from a stored batch, if it has a producer id. A control batch has no sequence number:
     * in the same epoch the sequence continues, and in a newer epoch it restarts at 0.
     *
     * @param nowMs the lower bound of the state's timestamp, regardless of record timestamps
     */
    public void onBatch(int partitionRow, ByteBuffer buffer, int at, long nowMs) {
        long producerId = BatchHeader.producerId(buffer, at);
        if (producerId < 0) {
            return;
        }
        short epoch = BatchHeader.producerEpoch(buffer, at);
        long timestampMs = Math.max(nowMs, BatchHeader.maxTimestamp(buffer, at));
        if (BatchHeader.isControl(buffer, at)) {
            int known = find(partitionRow, producerId);
            if (known == NONE || epoch <= epoch(known)) {
                if (known != NONE) {
                    rows.setLong(known, TIMESTAMP, timestampMs);
                }
                return;
            }
        }
        put(
                partitionRow,
                producerId,
                epoch,
                BatchHeader.lastSequence(buffer, at),
                BatchHeader.lastOffset(buffer, at),
                BatchHeader.lastOffsetDelta(buffer, at),
                timestampMs);
    }

    private int allocate() {
        if (firstFree == NONE) {
            rows.ensure(limit + 1);
            return limit++;
        }
        int row = firstFree;
        firstFree = rows.getInt(row, LEFT);
        return row;
    }

    private void insert(int partitionRow, int added) {
        long producerId = producerId(added);
        int parent = NONE;
        int side = LEFT;
        int row = partitions.producers(partitionRow);
        while (row != NONE && isAbove(row, added)) {
            parent = row;
            side = side(row, producerId);
            row = rows.getInt(row, side);
        }
        link(partitionRow, parent, side, added);
        split(row, producerId, added);
    }

    /** Splits a subtree into the left (smaller ids) and right (larger ids) children of {@code added}. */
    private void split(int subtree, long producerId, int added) {
        int smaller = added;
        int smallerSide = LEFT;
        int greater = added;
        int greaterSide = RIGHT;
        int row = subtree;
        while (row != NONE) {
            if (producerId(row) < producerId) {
                rows.setInt(smaller, smallerSide, row);
                smaller = row;
                smallerSide = RIGHT;
            } else {
                rows.setInt(greater, greaterSide, row);
                greater = row;
                greaterSide = LEFT;
            }
            row = rows.getInt(row, producerId(row) < producerId ? RIGHT : LEFT);
        }
        rows.setInt(smaller, smallerSide, NONE);
        rows.setInt(greater, greaterSide, NONE);
    }

    /** Removes a producer if it exists, for example to undo its first append. */
    public void remove(int partitionRow, long producerId) {
        int parent = NONE;
        int side = LEFT;
        int row = partitions.producers(partitionRow);
        while (row != NONE && producerId(row) != producerId) {
            parent = row;
            side = side(row, producerId);
            row = rows.getInt(row, side);
        }
        if (row != NONE) {
            merge(partitionRow, parent, side, rows.getInt(row, LEFT), rows.getInt(row, RIGHT));
            free(row);
        }
    }

    private void merge(int partitionRow, int parent, int side, int smaller, int greater) {
        int at = parent;
        int atSide = side;
        int left = smaller;
        int right = greater;
        while (left != NONE && right != NONE) {
            if (isAbove(left, right)) {
                link(partitionRow, at, atSide, left);
                at = left;
                atSide = RIGHT;
                left = rows.getInt(left, RIGHT);
            } else {
                link(partitionRow, at, atSide, right);
                at = right;
                atSide = LEFT;
                right = rows.getInt(right, LEFT);
            }
        }
        link(partitionRow, at, atSide, left == NONE ? right : left);
    }

    private void link(int partitionRow, int parent, int side, int row) {
        if (parent == NONE) {
            partitions.setProducers(partitionRow, row);
        } else {
            rows.setInt(parent, side, row);
        }
    }

    private boolean isAbove(int row, int other) {
        int order = Long.compareUnsigned(priority(producerId(row)), priority(producerId(other)));
        return order != 0 ? order > 0 : producerId(row) < producerId(other);
    }

    private long priority(long producerId) {
        long hash = (producerId ^ seed) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * (seed | 1);
        hash = (hash ^ (hash >>> 29)) * 0xD6E8FEB86659FD93L;
        return hash ^ (hash >>> 32);
    }

    private void free(int row) {
        rows.setInt(row, LEFT, firstFree);
        firstFree = row;
        size--;
    }

    public void removePartition(int partitionRow) {
        removeIf(partitionRow, Long.MAX_VALUE, true);
    }

    public long producerId(int row) {
        return rows.getLong(row, PRODUCER_ID);
    }

    public short epoch(int row) {
        return rows.getShort(row, EPOCH);
    }

    public int lastSequence(int row) {
        return rows.getInt(row, LAST_SEQUENCE);
    }

    /** Returns the last offset of the producer's newest batch. */
    public long lastOffset(int row) {
        return rows.getLong(row, LAST_OFFSET);
    }

    /** Returns the newest batch's last offset delta. Its base offset is {@code lastOffset - lastOffsetDelta}. */
    public int lastOffsetDelta(int row) {
        return rows.getInt(row, LAST_OFFSET_DELTA);
    }

    public long timestampMs(int row) {
        return rows.getLong(row, TIMESTAMP);
    }

    /** Visits the producers of a partition by ascending id. The visitor must not change the table. */
    public void forEach(int partitionRow, IntConsumer visitor) {
        ProducerRow.forEach(rows.view(), partitions.producers(partitionRow), visitor);
    }

    /** Removes all producers with a timestamp before {@code timestampMs} and returns their number. */
    public int expireBefore(long timestampMs) {
        int before = size;
        expireBefore(timestampMs, 0, Integer.MAX_VALUE);
        return before - size;
    }

    /**
     * An incremental version of {@link #expireBefore(long)} that scans at most {@code maxRows} partition rows starting
     * at {@code fromRow}.
     *
     * @return the row to continue from, or -1 after the last row
     */
    public int expireBefore(long timestampMs, int fromRow, int maxRows) {
        int end = (int) Math.min(partitions.rowLimit(), (long) fromRow + maxRows);
        for (int row = fromRow; row < end; row++) {
            if (partitions.isUsed(row)) {
                removeIf(row, timestampMs, false);
            }
        }
        return end >= partitions.rowLimit() ? NONE : end;
    }

    private void removeIf(int partitionRow, long beforeMs, boolean always) {
        if (partitions.producers(partitionRow) == NONE) {
            return;
        }
        Collected expired = new Collected();
        forEach(partitionRow, row -> {
            if (always || timestampMs(row) < beforeMs) {
                expired.add(producerId(row));
            }
        });
        for (int i = 0; i < expired.size; i++) {
            remove(partitionRow, expired.ids[i]);
        }
    }

    /**
     * Shrinks the table toward its limit with bounded work. Samples producers of the partition just written and of the
     * partitions that {@link #hand} passes, and evicts the one that has been idle longest. If the hand finds no
     * producers, there are few of them compared with the number of partitions.
     */
    private void evict(int partitionRow, int justPut) {
        for (int round = 0; round < EVICTIONS && size > maxRows; round++) {
            int ofPartition = partitionRow;
            int oldest = sample(partitionRow, justPut);
            int slots = partitions.rowLimit();
            int sampled = 0;
            for (int step = 0; step < EVICTION_STEPS && sampled < EVICTION_SAMPLES; step++) {
                hand = hand + 1 < slots ? hand + 1 : 0;
                int candidate = partitions.isUsed(hand) ? sample(hand, justPut) : NONE;
                if (candidate != NONE) {
                    sampled++;
                    if (oldest == NONE || timestampMs(candidate) < timestampMs(oldest)) {
                        oldest = candidate;
                        ofPartition = hand;
                    }
                }
            }
            if (oldest != NONE) {
                remove(ofPartition, producerId(oldest));
            }
        }
    }

    /** Returns the longest-idle producer other than {@code except} on a few paths of a partition's tree, or -1. */
    private int sample(int partitionRow, int except) {
        int oldest = NONE;
        for (int path = 0; path < EVICTION_PATHS; path++) {
            long turns = priority(((long) hand << 8) + path + size);
            int row = partitions.producers(partitionRow);
            while (row != NONE) {
                if (row != except && (oldest == NONE || timestampMs(row) < timestampMs(oldest))) {
                    oldest = row;
                }
                row = rows.getInt(row, (turns & 1) == 0 ? LEFT : RIGHT);
                turns = Long.rotateRight(turns, 1);
            }
        }
        return oldest;
    }

    /** Returns the number of producers across all partitions. */
    public int size() {
        return size;
    }

    /** Returns the exact heap size of this table's arrays. The tree roots are stored in the partition rows. */
    public long heapBytes() {
        return rows.heapBytes();
    }

    /** Returns the root of a partition's producer tree, for {@link ProducerSnapshot#forGreatest}. */
    public int tree(int partitionRow) {
        return partitions.producers(partitionRow);
    }

    /** Returns an immutable snapshot. It is as cheap as {@link PartitionTable#snapshot}; take both together. */
    public ProducerSnapshot snapshot() {
        return new ProducerSnapshot(rows.snapshot(), size);
    }

    /** Producer ids that are about to be removed. */
    private static final class Collected {
        private long[] ids = new long[8];
        private int size;

        void add(long id) {
            if (size == ids.length) {
                ids = Arrays.copyOf(ids, size * 2);
            }
            ids[size++] = id;
        }
    }
}
