package io.braid.log.table;

import static io.braid.log.table.PartitionRow.ALL_PRODUCERS;
import static io.braid.log.table.PartitionRow.GENERATION;
import static io.braid.log.table.PartitionRow.HASH_NEXT;
import static io.braid.log.table.PartitionRow.ID_LSB;
import static io.braid.log.table.PartitionRow.ID_MSB;
import static io.braid.log.table.PartitionRow.LOG_START;
import static io.braid.log.table.PartitionRow.NEWEST_ACTIVE_ROW;
import static io.braid.log.table.PartitionRow.NEWEST_SEGMENT;
import static io.braid.log.table.PartitionRow.NEXT_OFFSET;
import static io.braid.log.table.PartitionRow.PARTITION;
import static io.braid.log.table.PartitionRow.PRODUCERS;
import static io.braid.log.table.PartitionRow.SIZE_BYTES;
import static io.braid.log.table.PartitionRow.TOPIC_HASH_NEXT;
import static io.braid.log.table.PartitionRow.TOPIC_NEXT;
import static io.braid.log.table.PartitionRow.TOPIC_PREVIOUS;

import io.braid.log.rows.RowChunks;
import java.util.BitSet;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * The partitions of a shard that have data or a log start offset. Those in use are cached here, and the others are in
 * runs on disk, from which {@link #find} loads them. To avoid an object per partition, each is cached as a fixed-size
 * <em>row</em>, and callers identify a partition by its row number. A row number is valid until {@link RowEviction} runs,
 * unless the caller registers there, or until {@link #removeTopic}.
 *
 * <p>{@link #newestSegment} is the ordinal of the active or sealed segment that holds the partition's newest batch, or
 * -1. {@link #newestActiveRow} is that batch's row in the segment's ActiveIndex and is valid only while that index is
 * in memory, so nothing needs to be reset when a segment is rolled or sealed. Owned by the shard thread.
 */
public final class PartitionTable {
    /** The memory of a cached row, including its share of the hash tables. */
    static final int ROW_BYTES = PartitionRow.BYTES + 5;

    private static final int NONE = -1;

    /** Fewer free rows than this are not worth returning to the heap. */
    static final int MIN_TRIMMED_ROWS = 512;

    private final RowChunks rows = new RowChunks(PartitionRow.BYTES);
    private final CopyRows copies = new CopyRows();
    private final StreamRows streams = new StreamRows();
    private final BitSet used = new BitSet();

    /** The rows that were looked up since eviction last visited them. */
    private final BitSet referenced = new BitSet();

    /** Null if the table has no runs and caches all partitions. */
    private final RowLoader loader;

    private LinearHash byPartition = newByPartition();

    /** Holds the first row of each topic. */
    private LinearHash byTopic = newByTopic();

    private Generations generations = Generations.FIRST;
    private SizeChanges sizeChanges = new SizeChanges(false);
    private int size;
    private int cachedRows;
    private long changes;
    private long changedStreamBytes;
    private boolean startsMoved;
    private int limit;

    /** No row below this one is free. */
    private int firstFree;

    /** Creates a table that keeps all its partitions in memory. */
    public PartitionTable() {
        this(null);
    }

    PartitionTable(RowLoader loader) {
        this.loader = loader;
    }

    /**
     * Returns the row of a partition, or -1. Blocks if the partition must be loaded; see {@link RowPrefetch}.
     *
     * @throws java.io.UncheckedIOException if a run cannot be read; the log is unusable
     */
    public int find(long idMsb, long idLsb, int partition) {
        int row = cached(idMsb, idLsb, partition);
        if (row != NONE) {
            referenced.set(row);
            return row;
        }
        return loader == null ? NONE : loader.partition(idMsb, idLsb, partition);
    }

    /** Returns the row of a partition if it is cached, and otherwise -1. Never blocks. */
    public int cached(long idMsb, long idLsb, int partition) {
        int row = byPartition.first(hash(idMsb, idLsb, partition));
        while (row != NONE && !is(row, idMsb, idLsb, partition)) {
            row = rows.getInt(row, HASH_NEXT);
        }
        return row;
    }

    /** Returns false if memory alone shows that a partition that is not cached has no state. Never blocks. */
    public boolean mayBeStored(long idMsb, long idLsb, int partition) {
        return loader != null && partition >= 0 && loader.mayRead(idMsb, idLsb, partition);
    }

    private boolean is(int row, long idMsb, long idLsb, int partition) {
        return rows.getInt(row, PARTITION) == partition
                && rows.getLong(row, ID_MSB) == idMsb
                && rows.getLong(row, ID_LSB) == idLsb;
    }

    /**
     * Returns the row of a partition, adding it if needed. A new row has zero offsets and size, and no newest batch.
     *
     * @throws IllegalArgumentException if the partition is negative
     */
    public int findOrAdd(long idMsb, long idLsb, int partition) {
        int row = find(idMsb, idLsb, partition);
        return row != NONE ? row : add(idMsb, idLsb, partition);
    }

    private int add(long idMsb, long idLsb, int partition) {
        if (partition < 0) {
            throw new IllegalArgumentException("partition=" + partition);
        }
        int row = cache(new PartitionState(
                idMsb, idLsb, partition, 0, 0, 0, NONE, NONE, 0, AbortedRanges.NONE, CopyState.NONE, StreamState.NONE));
        hasAllProducers(row, true);
        onChanged(row);
        size++;
        return row;
    }

    /** Adds a row for a partition that the runs hold. */
    int cache(PartitionState state) {
        int row = allocate();
        rows.setLong(row, ID_MSB, state.idMsb());
        rows.setLong(row, ID_LSB, state.idLsb());
        rows.setInt(row, PARTITION, state.partition());
        rows.setLong(row, LOG_START, state.logStartOffset());
        rows.setLong(row, NEXT_OFFSET, state.nextOffset());
        rows.setLong(row, SIZE_BYTES, state.sizeBytes());
        rows.setInt(row, NEWEST_SEGMENT, state.newestSegment());
        rows.setInt(row, NEWEST_ACTIVE_ROW, NONE);
        rows.setInt(row, PRODUCERS, NONE);
        rows.setInt(row, GENERATION, Generations.LOADED);
        copies.set(row, state.copy());
        streams.set(row, state.stream());
        hasAllProducers(row, false);
        link(row);
        return row;
    }

    /** Adds a row to the hash table and to its topic's list. */
    private void link(int row) {
        int first = firstOfTopic(topicIdMsb(row), topicIdLsb(row));
        int next = first == NONE ? NONE : rows.getInt(first, TOPIC_NEXT);
        rows.setInt(row, TOPIC_PREVIOUS, first);
        rows.setInt(row, TOPIC_NEXT, next);
        if (first == NONE) {
            byTopic.add(row);
        } else {
            rows.setInt(first, TOPIC_NEXT, row);
        }
        if (next != NONE) {
            rows.setInt(next, TOPIC_PREVIOUS, row);
        }
        byPartition.add(row);
    }

    /** Removes a row from the cache. The caller has removed its producers and transactions. */
    void evict(int row) {
        int previous = rows.getInt(row, TOPIC_PREVIOUS);
        int next = rows.getInt(row, TOPIC_NEXT);
        if (next != NONE) {
            rows.setInt(next, TOPIC_PREVIOUS, previous);
        }
        if (previous != NONE) {
            rows.setInt(previous, TOPIC_NEXT, next);
        } else {
            byTopic.remove(row);
            if (next != NONE) {
                byTopic.add(next);
            }
        }
        byPartition.remove(row);
        rows.setInt(row, PARTITION, NONE);
        copies.set(row, CopyState.NONE);
        streams.set(row, StreamState.NONE);
        used.clear(row);
        firstFree = Math.min(firstFree, row);
        cachedRows--;
    }

    /** Returns the lowest free row, so that the highest rows become free when the cache shrinks. */
    private int allocate() {
        int row = used.nextClearBit(firstFree);
        used.set(row);
        firstFree = row + 1;
        limit = Math.max(limit, row + 1);
        rows.ensure(limit);
        cachedRows++;
        return row;
    }

    boolean isSparse() {
        return limit - cachedRows > Math.max(MIN_TRIMMED_ROWS, cachedRows / 2);
    }

    /** Moves a partition to the lowest free row, and returns that row. */
    int moveDown(int row) {
        int to = allocate();
        int partition = partition(row);
        copies.set(to, copies.get(row));
        streams.set(to, streams.get(row));
        evict(row);
        rows.copy(rows, row, to);
        rows.setInt(to, PARTITION, partition);
        link(to);
        return to;
    }

    /** Releases the memory of the free rows above the highest used row. */
    void trim() {
        if (limit - used.length() < MIN_TRIMMED_ROWS) {
            return;
        }
        limit = used.length();
        rows.truncate(limit);
        copies.truncate(limit);
        streams.truncate(limit);
        byPartition = newByPartition();
        byTopic = newByTopic();
        forEachCached(this::link);
    }

    /** Protects a row from the next visit of eviction, because it is about to be used. */
    void reference(int row) {
        referenced.set(row);
    }

    /** Returns whether the row was looked up since the last call. */
    boolean takeReference(int row) {
        boolean was = referenced.get(row);
        referenced.clear(row);
        return was;
    }

    /** Records that the runs no longer hold the row's state. */
    void onChanged(int row) {
        if (rows.getInt(row, GENERATION) != generations.current()) {
            rows.setInt(row, GENERATION, generations.current());
            changes++;
            changedStreamBytes += streams.get(row).heapBytes();
        }
    }

    /** Returns a counter that increases when a row changes for the first time in a generation. */
    long changes() {
        return changes;
    }

    boolean isUnflushed(int row) {
        return generations.isUnflushed(rows.getInt(row, GENERATION), newestSegment(row));
    }

    Generations generations() {
        return generations;
    }

    void generations(Generations next) {
        generations = next;
    }

    private int firstOfTopic(long idMsb, long idLsb) {
        int row = byTopic.first(hash(idMsb, idLsb, 0));
        while (row != NONE && (rows.getLong(row, ID_MSB) != idMsb || rows.getLong(row, ID_LSB) != idLsb)) {
            row = rows.getInt(row, TOPIC_HASH_NEXT);
        }
        return row;
    }

    /** Returns the number of partitions, cached or not. */
    public int size() {
        return size;
    }

    void size(int partitions) {
        size = partitions;
    }

    public int cachedRows() {
        return cachedRows;
    }

    /** Returns the exclusive upper bound of all used and free row numbers. */
    public int rowLimit() {
        return limit;
    }

    public long topicIdMsb(int row) {
        return rows.getLong(row, ID_MSB);
    }

    public long topicIdLsb(int row) {
        return rows.getLong(row, ID_LSB);
    }

    public int partition(int row) {
        return rows.getInt(row, PARTITION);
    }

    public long logStartOffset(int row) {
        return rows.getLong(row, LOG_START);
    }

    public void setLogStartOffset(int row, long offset) {
        onChanged(row);
        rows.setLong(row, LOG_START, offset);
        startsMoved |= offset > 0;
    }

    /** Returns whether any log start offset has ever advanced. If not, all partitions start at 0. */
    public boolean startsMoved() {
        return startsMoved;
    }

    void startsMoved(boolean moved) {
        startsMoved = moved;
    }

    public long nextOffset(int row) {
        return rows.getLong(row, NEXT_OFFSET);
    }

    public void setNextOffset(int row, long offset) {
        onChanged(row);
        rows.setLong(row, NEXT_OFFSET, offset);
    }

    /** Returns the offset below which the partition's batches are copies from another cluster. */
    public long copiedEnd(int row) {
        return copies.endOffset(row);
    }

    public CopyState copy(int row) {
        return copies.get(row);
    }

    public void setCopy(int row, CopyState state) {
        onChanged(row);
        copies.set(row, state);
    }

    public StreamState stream(int row) {
        return streams.get(row);
    }

    public void setStream(int row, StreamState state) {
        onChanged(row);
        changedStreamBytes += Math.max(0, state.heapBytes() - streams.get(row).heapBytes());
        streams.set(row, state);
    }

    public long cachedStreamBytes() {
        return streams.heapBytes();
    }

    /** Like {@link #changes}, for the memory of the rows' stream states. */
    long changedStreamBytes() {
        return changedStreamBytes;
    }

    /** Returns whether any partition that was ever cached had a copy's state. */
    public boolean hasCopies() {
        return copies.isUsed();
    }

    /** Returns the memory of a cached row. */
    int rowBytes() {
        return hasCopies() ? ROW_BYTES + CopyRows.BYTES : ROW_BYTES;
    }

    /** Returns the size of the partition's live batches, as tracked by {@link #addBytes}. */
    public long sizeBytes(int row) {
        return rows.getLong(row, SIZE_BYTES);
    }

    public void addBytes(int row, long delta) {
        onChanged(row);
        rows.setLong(row, SIZE_BYTES, rows.getLong(row, SIZE_BYTES) + delta);
        if (sizeChanges.isComplete()) {
            sizeChanges.add(topicIdMsb(row), topicIdLsb(row), delta);
        }
    }

    /**
     * Returns the changes since the previous call, which are incomplete the first time.
     *
     * @param collect whether to collect the changes for the next call
     */
    public SizeChanges takeSizeChanges(boolean collect) {
        SizeChanges taken = sizeChanges;
        sizeChanges = new SizeChanges(collect);
        return taken;
    }

    SizeChanges sizeChanges() {
        return sizeChanges;
    }

    public int newestActiveRow(int row) {
        return rows.getInt(row, NEWEST_ACTIVE_ROW);
    }

    public int newestSegment(int row) {
        return rows.getInt(row, NEWEST_SEGMENT);
    }

    /**
     * Sets the segment and row of the newest batch. Called by ActiveIndex.add, and to restore both when an append is
     * undone.
     */
    public void setNewest(int row, int segment, int activeRow) {
        onChanged(row);
        rows.setInt(row, NEWEST_SEGMENT, segment);
        rows.setInt(row, NEWEST_ACTIVE_ROW, activeRow);
    }

    boolean hasAllProducers(int row) {
        return rows.getByte(row, ALL_PRODUCERS) != 0;
    }

    void hasAllProducers(int row, boolean all) {
        rows.setByte(row, ALL_PRODUCERS, (byte) (all ? 1 : 0));
    }

    int producers(int row) {
        return rows.getInt(row, PRODUCERS);
    }

    void setProducers(int row, int root) {
        rows.setInt(row, PRODUCERS, root);
    }

    /** Returns whether the row number is in use. */
    public boolean isUsed(int row) {
        return row >= 0 && used.get(row);
    }

    /**
     * Removes the cached partitions of a topic. {@code removed} receives each row while it is still readable, and must
     * at least call {@code producers::removePartition}.
     */
    void removeTopic(long idMsb, long idLsb, IntConsumer removed) {
        sizeChanges.onDeleted(idMsb, idLsb);
        for (int row = firstOfTopic(idMsb, idLsb); row != NONE; ) {
            int next = rows.getInt(row, TOPIC_NEXT);
            removed.accept(row);
            evict(row);
            size--;
            row = next;
        }
    }

    /** Visits the cached rows of a topic, in no particular order. The visitor must not add or remove rows. */
    public void forEachCachedOfTopic(long idMsb, long idLsb, IntConsumer visitor) {
        for (int row = firstOfTopic(idMsb, idLsb); row != NONE; row = rows.getInt(row, TOPIC_NEXT)) {
            visitor.accept(row);
        }
    }

    /**
     * Tests the partitions of a topic until one fails, cached ones first, without caching the others. The states lack
     * their transactions. Blocks if it reaches the runs.
     */
    public boolean allOfTopicMatch(long idMsb, long idLsb, Predicate<PartitionState> test) {
        for (int row = firstOfTopic(idMsb, idLsb); row != NONE; row = rows.getInt(row, TOPIC_NEXT)) {
            if (!test.test(PartitionRow.state(
                    rows.view(), row, nextOffset(row), AbortedRanges.NONE, copy(row), stream(row)))) {
                return false;
            }
        }
        boolean[] all = {true};
        if (loader != null) {
            loader.forEachUncached(idMsb, idLsb, state -> {
                all[0] = test.test(state);
                return all[0];
            });
        }
        return all[0];
    }

    /** Visits the cached rows in row order. The visitor must not add or remove rows. */
    public void forEachCached(IntConsumer visitor) {
        used.stream().forEach(visitor);
    }

    /**
     * Returns an immutable snapshot of the cached rows. Costs two references per 256 rows, plus a copy of each chunk that is written
     * later.
     */
    public PartitionTableSnapshot snapshot() {
        return new PartitionTableSnapshot(
                rows.snapshot(),
                copies.snapshot(),
                streams.snapshot(),
                byPartition.snapshot(),
                size,
                cachedRows,
                limit);
    }

    /** Returns the exact heap size of this table's arrays. */
    public long heapBytes() {
        return rows.heapBytes()
                + copies.heapBytes()
                + streams.heapBytes()
                + byPartition.heapBytes()
                + byTopic.heapBytes();
    }

    static int hash(long idMsb, long idLsb, int partition) {
        long hash = (idMsb ^ Long.rotateLeft(idLsb, 29)) + partition * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
        return (int) (hash ^ (hash >>> 32));
    }

    /** The bucket chains of the partition hash table. */
    private LinearHash newByPartition() {
        return new LinearHash(rows, HASH_NEXT, row -> hash(topicIdMsb(row), topicIdLsb(row), partition(row)), 1);
    }

    /** The bucket chains of the topic hash table. */
    private LinearHash newByTopic() {
        return new LinearHash(rows, TOPIC_HASH_NEXT, row -> hash(topicIdMsb(row), topicIdLsb(row), 0), 4);
    }
}
