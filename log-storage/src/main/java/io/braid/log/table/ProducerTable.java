package io.braid.log.table;

import static io.braid.log.table.ProducerRow.EPOCH;
import static io.braid.log.table.ProducerRow.FIRST_SEQUENCE;
import static io.braid.log.table.ProducerRow.GENERATION;
import static io.braid.log.table.ProducerRow.LAST_OFFSET;
import static io.braid.log.table.ProducerRow.LAST_OFFSET_DELTA;
import static io.braid.log.table.ProducerRow.LAST_SEQUENCE;
import static io.braid.log.table.ProducerRow.LEFT;
import static io.braid.log.table.ProducerRow.PRODUCER_ID;
import static io.braid.log.table.ProducerRow.RIGHT;
import static io.braid.log.table.ProducerRow.TIMESTAMP;

import io.braid.log.rows.RowChunks;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.agrona.collections.LongArrayList;

/**
 * The idempotence state of each producer in each partition: its epoch and its newest batch. Earlier batches are found
 * through the index. Like partitions, producers are cached here and loaded from runs on demand, so memory never makes
 * the table forget one.
 *
 * <p>A partition's rows form a treap keyed by producer id (Seidel and Aragon 1996), with a hash of the id as the
 * priority. Lookups therefore stay fast for partitions with very many producers and for clients that choose adversarial
 * ids. Owned by the shard thread.
 */
public final class ProducerTable {
    private static final int NONE = -1;
    /** The timestamp of a row which records that the runs lack the producer. It always counts as expired. */
    private static final long ABSENT = Long.MIN_VALUE;

    private final PartitionTable partitions;
    private final RowLoader loader;
    private final long seed;
    private RowChunks rows = new RowChunks(ProducerRow.BYTES);
    private int cachedRows;
    private long changes;
    private int limit;
    private int firstFree = NONE;
    private long expiredBeforeMs = ABSENT + 1;

    /** @param seed a number that clients cannot guess; it determines the shape of the trees */
    ProducerTable(PartitionTable partitions, RowLoader loader, long seed) {
        this.partitions = partitions;
        this.loader = loader;
        this.seed = seed;
    }

    /**
     * Returns the row of a producer in a partition, or -1. A row number is valid until the next removal or eviction.
     * Blocks if the producer must be loaded; see {@link RowPrefetch}.
     *
     * @throws java.io.UncheckedIOException if a run cannot be read; the log is unusable
     */
    public int find(int partitionRow, long producerId) {
        int row = cached(partitionRow, producerId);
        if (row == NONE && !partitions.hasAllProducers(partitionRow) && producerId >= 0) {
            row = loader.producer(partitionRow, producerId);
        }
        return row == NONE || timestampMs(row) < expiredBeforeMs ? NONE : row;
    }

    private int cached(int partitionRow, long producerId) {
        int row = partitions.producers(partitionRow);
        while (row != NONE && producerId(row) != producerId) {
            row = child(row, producerId);
        }
        return row;
    }

    /** Returns whether only the runs can show whether the producer exists. */
    boolean mustLoad(int partitionRow, long producerId) {
        return !partitions.hasAllProducers(partitionRow) && cached(partitionRow, producerId) == NONE;
    }

    /** Adds a row for the stored state of a producer, which is null if the runs lack it. */
    int cache(int partitionRow, long producerId, ProducerState state) {
        int row = add(partitionRow, producerId);
        if (state == null) {
            rows.setLong(row, TIMESTAMP, ABSENT);
        } else {
            set(
                    row,
                    state.epoch(),
                    state.lastSequence(),
                    state.lastOffset(),
                    state.lastOffsetDelta(),
                    state.timestampMs());
            setFirstSequence(row, state.firstSequence());
        }
        return row;
    }

    private int add(int partitionRow, long producerId) {
        int row = allocate();
        rows.setLong(row, PRODUCER_ID, producerId);
        rows.setInt(row, GENERATION, Generations.LOADED);
        setFirstSequence(row, 0);
        insert(partitionRow, row);
        cachedRows++;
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
        int row = cachedOrAdded(partitionRow, producerId);
        set(row, epoch, lastSequence, lastOffset, lastOffsetDelta, timestampMs);
        onChanged(partitionRow, row);
        return row;
    }

    private void set(int row, short epoch, int lastSequence, long lastOffset, int lastOffsetDelta, long timestampMs) {
        rows.setShort(row, EPOCH, epoch);
        rows.setInt(row, LAST_SEQUENCE, lastSequence);
        rows.setLong(row, LAST_OFFSET, lastOffset);
        rows.setInt(row, LAST_OFFSET_DELTA, lastOffsetDelta);
        rows.setLong(row, TIMESTAMP, timestampMs);
    }

    private void onChanged(int partitionRow, int row) {
        partitions.onChanged(partitionRow);
        if (rows.getInt(row, GENERATION) != partitions.generations().current()) {
            rows.setInt(row, GENERATION, partitions.generations().current());
            changes++;
        }
    }

    /** Returns a counter that increases when a row changes for the first time in a generation. */
    long changes() {
        return changes;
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
        if (CommandId.isCommand(producerId)) {
            onCommand(partitionRow, buffer, at, timestampMs);
            return;
        }
        // Sequence 0 depends on no earlier state, so a replay need not load the producer.
        int known = BatchHeader.baseSequence(buffer, at) == 0 && !BatchHeader.isControl(buffer, at)
                ? NONE
                : find(partitionRow, producerId);
        if (BatchHeader.isControl(buffer, at)) {
            if (known == NONE || epoch <= epoch(known)) {
                if (known != NONE) {
                    rows.setLong(known, TIMESTAMP, timestampMs);
                    onChanged(partitionRow, known);
                }
                return;
            }
        }
        int firstSequence = firstSequenceWith(known, epoch, BatchHeader.baseSequence(buffer, at));
        int row = known == NONE ? cachedOrAdded(partitionRow, producerId) : known;
        set(
                row,
                epoch,
                BatchHeader.lastSequence(buffer, at),
                BatchHeader.lastOffset(buffer, at),
                BatchHeader.lastOffsetDelta(buffer, at),
                timestampMs);
        setFirstSequence(row, firstSequence);
        onChanged(partitionRow, row);
    }

    /**
     * A command's row describes its only batch. An abort marker replaces that with the sequence -1, and a commit marker changes nothing.
     * The field of the first sequence has the low bits of the batch's timestamp.
     */
    private void onCommand(int partitionRow, ByteBuffer buffer, int at, long timestampMs) {
        if (BatchHeader.isControl(buffer, at)
                && (BatchHeader.count(buffer, at) == 0 || EndOfTransaction.commits(buffer, at))) {
            return;
        }
        int row = put(
                partitionRow,
                BatchHeader.producerId(buffer, at),
                BatchHeader.producerEpoch(buffer, at),
                BatchHeader.lastSequence(buffer, at),
                BatchHeader.lastOffset(buffer, at),
                BatchHeader.lastOffsetDelta(buffer, at),
                timestampMs);
        setFirstSequence(row, (int) BatchHeader.maxTimestamp(buffer, at) & Integer.MAX_VALUE);
    }

    /** See {@link ProducerState#commandTimestampMs()}. */
    public long commandTimestampMs(int row) {
        return ProducerState.commandTimestampMs(timestampMs(row), firstSequence(row));
    }

    private int cachedOrAdded(int partitionRow, long producerId) {
        int row = cached(partitionRow, producerId);
        return row == NONE ? add(partitionRow, producerId) : row;
    }

    private int firstSequenceWith(int known, short epoch, int baseSequence) {
        if (known == NONE || epoch != epoch(known) || baseSequence != ((lastSequence(known) + 1) & Integer.MAX_VALUE)) {
            return Math.max(0, baseSequence);
        }
        // A distant start is forgotten before the sequence wraps around to it.
        int distance = (baseSequence - firstSequence(known)) & Integer.MAX_VALUE;
        return distance > Integer.MAX_VALUE / 2 ? 0 : firstSequence(known);
    }

    /**
     * Returns the sequence from which this log has appended all of the producer's batches. It is above 0 if the partition did not
     * know the producer, and accepted a batch from the middle of its sequence.
     */
    public int firstSequence(int row) {
        return rows.getInt(row, FIRST_SEQUENCE);
    }

    /** Completes a {@link #put}. */
    public void setFirstSequence(int row, int sequence) {
        rows.setInt(row, FIRST_SEQUENCE, sequence);
    }

    /** Sets a first sequence that the batches in this log do not show. Checkpoints store it, but a replay does not restore it. */
    public void correctFirstSequence(int partitionRow, int row, int sequence) {
        if (sequence != firstSequence(row)) {
            setFirstSequence(row, sequence);
            onChanged(partitionRow, row);
        }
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

    /** Removes a producer from the cache, to evict it or to undo its first append, which no run holds. */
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
        cachedRows--;
    }

    void removePartition(int partitionRow) {
        for (int root = partitions.producers(partitionRow); root != NONE; root = partitions.producers(partitionRow)) {
            remove(partitionRow, producerId(root));
        }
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

    /** Visits the cached producers of a partition by ascending id. The visitor must not change the table. */
    public void forEachCached(int partitionRow, IntConsumer visitor) {
        ProducerRow.forEach(rows.view(), partitions.producers(partitionRow), row -> {
            if (timestampMs(row) >= expiredBeforeMs) {
                visitor.accept(row);
            }
        });
    }

    /** Makes all producers with an earlier timestamp absent. Visits none: eviction and merges of runs remove them. */
    public void expireBefore(long timestampMs) {
        expiredBeforeMs = Math.max(expiredBeforeMs, timestampMs);
    }

    long expiredBeforeMs() {
        return expiredBeforeMs;
    }

    /** Evicts a partition's producers that the runs hold, if there are more than {@code kept}. Returns whether it did. */
    boolean evictStored(int partitionRow, int kept) {
        int root = partitions.producers(partitionRow);
        if (root == NONE || (rows.getInt(root, LEFT) == NONE && rows.getInt(root, RIGHT) == NONE)) {
            return false;
        }
        LongArrayList stored = new LongArrayList();
        ProducerRow.forEach(rows.view(), root, row -> {
            if (!partitions.generations().isUnflushed(rows.getInt(row, GENERATION))) {
                stored.addLong(producerId(row));
            }
        });
        if (stored.size() <= kept) {
            return false;
        }
        partitions.hasAllProducers(partitionRow, false);
        stored.forEachOrderedLong(producerId -> remove(partitionRow, producerId));
        return true;
    }

    /** Copies the rows to a smaller array if a third of them are free. */
    void shrink() {
        if (limit - cachedRows > Math.max(PartitionTable.MIN_TRIMMED_ROWS, cachedRows / 2)) {
            RowChunks old = rows;
            rows = new RowChunks(ProducerRow.BYTES);
            limit = 0;
            firstFree = NONE;
            partitions.forEachCached(row -> partitions.setProducers(row, copyTree(old, partitions.producers(row))));
        }
    }

    private int copyTree(RowChunks old, int root) {
        if (root == NONE) {
            return NONE;
        }
        int row = allocate();
        rows.copy(old, root, row);
        int left = copyTree(old, old.getInt(root, LEFT));
        int right = copyTree(old, old.getInt(root, RIGHT));
        rows.setInt(row, LEFT, left);
        rows.setInt(row, RIGHT, right);
        return row;
    }

    public int cachedRows() {
        return cachedRows;
    }

    /** Returns the exact heap size of this table's arrays. The tree roots are stored in the partition rows. */
    public long heapBytes() {
        return rows.heapBytes();
    }

    ProducerSnapshot snapshot() {
        return new ProducerSnapshot(rows.snapshot(), expiredBeforeMs);
    }
}
