package io.braid.log.table;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The open and aborted transactions of a shard's partitions. The table is derived from the batches alone, so a replay
 * rebuilds it. A partition without transactions uses no memory. Owned by the shard thread.
 *
 * <p>In a partition, a transaction starts with the producer's first transactional batch and ends with its marker. Until
 * the marker is committed, {@code read_committed} consumers must not read past the start of the transaction.
 */
public final class TransactionTable {
    /** Passed instead of an LSN for an entry that will never be undone. */
    public static final long SETTLED = -1;

    /** Returned when there is no such offset. */
    public static final long NONE = -1;

    private final OpenTransactions open = new OpenTransactions();
    /** Ended transactions by the LSN of their marker, until the marker is committed. */
    private final TreeMap<Long, Integer> ended = new TreeMap<>();

    private final Int2ObjectHashMap<AbortedRanges> aborted = new Int2ObjectHashMap<>();
    private final Map<Integer, Long> forgottenBelow = new HashMap<>();
    /** The partitions with an uncommitted log start entry; {@link #movedLsn} is the newest such entry's LSN. */
    private final IntHashSet moved = new IntHashSet();

    private long movedLsn = SETTLED;
    private long abortedBytes;
    private long aborts;
    private boolean storedAborts;

    /** A saved transaction of a removed partition. */
    private record Saved(
            long producerId, short epoch, long firstOffset, boolean hasEnded, long endLsn, long endOffset) {}

    /** All transactions of a partition that is about to be removed. Immutable. */
    public record SavedPartition(List<Saved> open, AbortedRanges aborted) {}

    /**
     * Applies a batch. Non-transactional batches have no effect, and neither have batches that a source's compaction has
     * emptied.
     *
     * @param lsn the entry's LSN, or {@link #SETTLED}
     */
    public void onBatch(int partitionRow, ByteBuffer buffer, int at, long lsn) {
        if (!BatchHeader.isTransactional(buffer, at) || BatchHeader.count(buffer, at) == 0) {
            return;
        }
        long producerId = BatchHeader.producerId(buffer, at);
        long offset = BatchHeader.baseOffset(buffer, at);
        int row = open.find(partitionRow, producerId);
        if (!BatchHeader.isControl(buffer, at)) {
            if (row < 0) {
                open.add(partitionRow, producerId, BatchHeader.producerEpoch(buffer, at), offset);
            }
        } else if (row >= 0) {
            end(row, EndOfTransaction.commits(buffer, at), lsn, offset);
        }
    }

    private void end(int row, boolean commits, long lsn, long offset) {
        int partitionRow = open.partition(row);
        open.end(row, lsn, offset);
        if (!commits) {
            AbortedRanges before = aborted(partitionRow);
            long stable = firstOpen(partitionRow, offset + 1);
            replace(partitionRow, before.with(open.producerId(row), open.firstOffset(row), offset, stable));
            aborts++;
        }
        if (lsn == SETTLED) {
            open.remove(row);
        } else {
            ended.put(lsn, row);
        }
    }

    /** Ends the partition's oldest open transaction, if there is one, without a marker. Its records are deleted. */
    void dropOldest(int partitionRow, long nextOffset, long lsn) {
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row)) {
                end(row, true, lsn, nextOffset);
                return;
            }
        }
    }

    /** Returns the first offset of the partition's oldest open transaction, or {@code otherwise} if there is none. */
    public long firstOpen(int partitionRow, long otherwise) {
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row)) {
                return open.firstOffset(row);
            }
        }
        return otherwise;
    }

    /** Handles a new log start offset. Aborted transactions below it are dropped once the entry is committed. */
    public void onLogStart(PartitionTable partitions, int partitionRow, long lsn) {
        if (!aborted.containsKey(partitionRow)) {
            return;
        }
        if (lsn == SETTLED) {
            trim(partitions, partitionRow);
        } else {
            moved.add(partitionRow);
            movedLsn = lsn;
        }
    }

    /**
     * Forgets the aborted transactions that ended below the partition's compacted end offset. Compaction has removed
     * their records, and a later pass may remove their markers.
     */
    public void onCompacted(int partitionRow, long compactedEnd) {
        AbortedRanges left = aborted(partitionRow).from(compactedEnd);
        if (left.size() < aborted(partitionRow).size()) {
            forgottenBelow.merge(partitionRow, compactedEnd, Math::max);
        }
        replace(partitionRow, left);
    }

    /** Returns the offset below which only compacted segments may be read, because aborts were forgotten, or 0. */
    public long forgottenBelow(int partitionRow) {
        return forgottenBelow.isEmpty() ? 0 : forgottenBelow.getOrDefault(partitionRow, 0L);
    }

    /** Returns the rows of the cached partitions that have aborted transactions. */
    public int[] partitionsWithAborts() {
        return aborted.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    private void trim(PartitionTable partitions, int partitionRow) {
        replace(partitionRow, aborted(partitionRow).from(partitions.logStartOffset(partitionRow)));
    }

    private void replace(int partitionRow, AbortedRanges left) {
        AbortedRanges before = left.isEmpty() ? aborted.remove(partitionRow) : aborted.put(partitionRow, left);
        abortedBytes += (left.isEmpty() ? 0 : left.heapBytes()) - (before == null ? 0 : before.heapBytes());
    }

    /** Sets the aborted transactions of a partition that was just loaded. */
    void cache(int partitionRow, AbortedRanges stored) {
        if (!stored.isEmpty()) {
            replace(partitionRow, stored);
        }
    }

    /** Returns whether the partition must keep its row, because it has state that runs do not hold. */
    boolean holds(int partitionRow) {
        return open.first(partitionRow) >= 0 || moved.contains(partitionRow);
    }

    void onRowMoved(int from, int to) {
        cache(to, aborted(from));
        replace(from, AbortedRanges.NONE);
        Long forgotten = forgottenBelow.remove(from);
        if (forgotten != null) {
            forgottenBelow.put(to, forgotten);
        }
    }

    /** Returns the memory of the transactions, without free rows. */
    long cachedBytes() {
        return abortedBytes + (long) open.size() * OpenTransactions.ROW_BYTES;
    }

    /** Returns the number of aborts applied so far. */
    long aborts() {
        return aborts;
    }

    /** Marks the entries below the LSN as committed. */
    public void onCommitted(PartitionTable partitions, long lsn) {
        if (!ended.isEmpty()) {
            SortedMap<Long, Integer> committed = ended.headMap(lsn);
            committed.values().forEach(open::remove);
            committed.clear();
        }
        if (!moved.isEmpty() && movedLsn < lsn) {
            moved.forEachInt(row -> trim(partitions, row));
            moved.clear();
        }
    }

    /**
     * Undoes a partition's newest batch.
     *
     * @param nextOffset the partition's log end offset without that batch
     */
    public void undo(int partitionRow, long nextOffset, long lsn) {
        Integer reopened = ended.remove(lsn);
        if (reopened != null) {
            open.reopen(reopened);
            if (aborted.containsKey(partitionRow)) {
                replace(partitionRow, aborted(partitionRow).below(nextOffset));
            }
            return;
        }
        int newest = open.last(partitionRow);
        if (newest >= 0 && open.firstOffset(newest) >= nextOffset) {
            open.end(newest, lsn, nextOffset);
            open.remove(newest);
        }
    }

    /** Saves a partition's transactions for {@link #restore}. Empty for most partitions. */
    public Optional<SavedPartition> save(int partitionRow) {
        List<Saved> saved = new ArrayList<>();
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            saved.add(new Saved(
                    open.producerId(row),
                    open.epoch(row),
                    open.firstOffset(row),
                    open.hasEnded(row),
                    open.endLsn(row),
                    open.endOffset(row)));
        }
        AbortedRanges ranges = aborted(partitionRow);
        return saved.isEmpty() && ranges.isEmpty() ? Optional.empty() : Optional.of(new SavedPartition(saved, ranges));
    }

    /** Undoes the removal of a partition, which may now have a different row. */
    public void restore(int partitionRow, SavedPartition aside) {
        for (Saved one : aside.open) {
            int row = open.add(partitionRow, one.producerId(), one.epoch(), one.firstOffset());
            if (one.hasEnded()) {
                open.end(row, one.endLsn(), one.endOffset());
                ended.put(one.endLsn(), row);
            }
        }
        replace(partitionRow, aside.aborted);
    }

    /** Removes a partition's transactions, so that its row can be reused. */
    public void removePartition(int partitionRow) {
        for (int row = open.first(partitionRow); row >= 0; ) {
            int next = open.next(row);
            if (open.hasEnded(row)) {
                ended.remove(open.endLsn(row));
            } else {
                open.end(row, 0, 0);
            }
            open.remove(row);
            row = next;
        }
        replace(partitionRow, AbortedRanges.NONE);
        forgottenBelow.remove(partitionRow);
        moved.remove(partitionRow);
    }

    /** Ends the transactions that started before the offset, below which all data is known to be stable. */
    public void settleBelow(int partitionRow, long offset) {
        for (int row = open.first(partitionRow); row >= 0 && open.firstOffset(row) < offset; ) {
            int next = open.next(row);
            if (!open.hasEnded(row)) {
                open.end(row, 0, 0);
                open.remove(row);
            }
            row = next;
        }
    }

    /** Returns the last stable offset for the given high watermark. */
    public long lastStableOffset(int partitionRow, long highWatermark) {
        return firstUndecided(partitionRow, highWatermark, false);
    }

    /** Like {@link #lastStableOffset}, but considers only the transactions of atomic appends. */
    public long firstUndecidedCommand(int partitionRow, long highWatermark) {
        return firstUndecided(partitionRow, highWatermark, true);
    }

    private long firstUndecided(int partitionRow, long highWatermark, boolean onlyCommands) {
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if ((!open.hasEnded(row) || open.endOffset(row) >= highWatermark)
                    && (!onlyCommands || CommandId.isCommand(open.producerId(row)))) {
                return Math.min(highWatermark, open.firstOffset(row));
            }
        }
        return highWatermark;
    }

    /**
     * Returns whether the partition has a transaction marker that is not yet committed in the log, so that its last
     * stable offset is about to advance.
     */
    public boolean isEnding(int partitionRow) {
        for (int row = ended.isEmpty() ? -1 : open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (open.hasEnded(row)) {
                return true;
            }
        }
        return false;
    }

    public AbortedRanges aborted(int partitionRow) {
        AbortedRanges found = aborted.get(partitionRow);
        return found == null ? AbortedRanges.NONE : found;
    }

    /** Returns the first offset of a producer's open transaction in a partition, or {@link #NONE}. */
    public long firstOffset(int partitionRow, long producerId) {
        int row = open.find(partitionRow, producerId);
        return row < 0 ? NONE : open.firstOffset(row);
    }

    /** Returns the producer epoch in which an open transaction started. The transaction must exist. */
    public short epoch(int partitionRow, long producerId) {
        return open.epoch(open.find(partitionRow, producerId));
    }

    /**
     * Visits the rows of the partitions in which a producer has an open transaction. The visitor must not change the
     * table.
     */
    public void forEachOf(long producerId, IntConsumer partitionRow) {
        open.forEachOf(producerId, row -> partitionRow.accept(open.partition(row)));
    }

    /** Returns an immutable map from producer id to the first offset of its open transaction in the partition. */
    public Map<Long, Long> openIn(int partitionRow) {
        Map<Long, Long> found = new HashMap<>();
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row)) {
                found.put(open.producerId(row), open.firstOffset(row));
            }
        }
        return Map.copyOf(found);
    }

    /** Like {@link #openIn}, but also has the transactions whose markers are not below the high watermark. */
    public Map<Long, Long> undecidedIn(int partitionRow, long highWatermark) {
        Map<Long, Long> found = new HashMap<>();
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row) || open.endOffset(row) >= highWatermark) {
                found.merge(open.producerId(row), open.firstOffset(row), Math::min);
            }
        }
        return found;
    }

    /** Returns the number of open transactions in a partition. */
    public int openCount(int partitionRow) {
        int count = 0;
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            count += open.hasEnded(row) ? 0 : 1;
        }
        return count;
    }

    /** Returns the number of open transactions, counting each once per partition. */
    public int openCount() {
        return open.size() - ended.size();
    }

    @FunctionalInterface
    public interface OpenVisitor {
        void visit(int partitionRow, long producerId, short epoch, long firstOffset);
    }

    /** Visits all open transactions in no particular order. */
    public void forEachOpen(OpenVisitor visitor) {
        open.forEachOpen(row ->
                visitor.visit(open.partition(row), open.producerId(row), open.epoch(row), open.firstOffset(row)));
    }

    /**
     * Visits the rows of the partitions whose last stable offset may be held back by a transaction. The visitor must
     * not change the table.
     */
    public void forEachHeld(IntConsumer partitionRow) {
        open.forEachPartition(partitionRow);
    }

    /** Returns whether no transaction is open and no cached partition has an aborted one. */
    private boolean isEmpty() {
        return open.isEmpty() && aborted.isEmpty();
    }

    /** Returns whether no partition, cached or not, can have an open or aborted transaction. */
    public boolean isUnused() {
        return !mayHaveAborts() && open.isEmpty();
    }

    public boolean mayHaveAborts() {
        return storedAborts || !aborted.isEmpty();
    }

    /** Records that runs hold aborted transactions. The table does not notice when the last of them disappears. */
    void onAbortsStored() {
        storedAborts = true;
    }

    /**
     * Returns an immutable snapshot. Costs a few bytes per open transaction and per partition with aborted
     * transactions.
     */
    TransactionSnapshot snapshot() {
        if (isEmpty()) {
            return TransactionSnapshot.EMPTY;
        }
        List<TransactionSnapshot.Open> all = new ArrayList<>();
        forEachOpen((partitionRow, producerId, epoch, firstOffset) ->
                all.add(new TransactionSnapshot.Open(partitionRow, producerId, epoch, firstOffset)));
        Int2ObjectHashMap<AbortedRanges> ranges = new Int2ObjectHashMap<>();
        aborted.forEachInt(ranges::put);
        return new TransactionSnapshot(all, ranges);
    }

    /** Restores an open transaction from a checkpoint. Call by partition, in order of first offset. */
    void addOpen(int partitionRow, long producerId, short epoch, long firstOffset) {
        open.add(partitionRow, producerId, epoch, firstOffset);
    }

    /** Restores an aborted transaction from a checkpoint. Call by partition, in order of last offset. */
    void addAborted(int partitionRow, long producerId, long firstOffset, long lastOffset, long stableOffset) {
        replace(partitionRow, aborted(partitionRow).with(producerId, firstOffset, lastOffset, stableOffset));
    }
}
