package io.braid.log.table;

import io.braid.protocol.records.BatchHeader;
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
 * The transactions of a shard's partitions: which are open, and which were aborted. It is built from nothing but the batches, so a replay builds
 * it again. A partition without transactions takes nothing. Owned by the shard thread.
 *
 * <p>A transaction begins in a partition with the producer's first transactional batch and ends with the control batch. Until that is
 * committed, readers of committed data must not go past its begin.
 */
public final class TransactionTable {
    /** In place of an LSN: the entry is never taken back one by one. */
    public static final long SETTLED = -1;

    /** There is no such offset. */
    public static final long NONE = -1;

    private final OpenTransactions open = new OpenTransactions();
    /** Those that have ended, by the LSN of the control batch, until that is committed. */
    private final TreeMap<Long, Integer> ended = new TreeMap<>();

    private final Int2ObjectHashMap<AbortedRanges> aborted = new Int2ObjectHashMap<>();
    /** Partitions whose log start has moved; the newest such entry. */
    private final IntHashSet moved = new IntHashSet();

    private long movedLsn = SETTLED;

    /** One of a partition that is put aside. */
    private record Saved(
            long producerId, short epoch, long firstOffset, boolean hasEnded, long endLsn, long endOffset) {}

    /** All transactions of a partition that is about to be removed. Immutable. */
    public static final class Aside {
        private final List<Saved> open;
        private final AbortedRanges aborted;

        private Aside(List<Saved> open, AbortedRanges aborted) {
            this.open = open;
            this.aborted = aborted;
        }
    }

    // ---- what the log says

    /**
     * Takes a batch in; others than transactional ones change nothing.
     *
     * @param lsn of its entry, or {@link #SETTLED}
     */
    public void onBatch(int partitionRow, ByteBuffer buffer, int at, long lsn) {
        if (!BatchHeader.isTransactional(buffer, at)) {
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
            aborted.put(partitionRow, before.with(open.producerId(row), open.firstOffset(row), offset, stable));
        }
        if (lsn == SETTLED) {
            open.remove(row);
        } else {
            ended.put(lsn, row);
        }
    }

    private long firstOpen(int partitionRow, long otherwise) {
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row)) {
                return open.firstOffset(row);
            }
        }
        return otherwise;
    }

    /** A partition's log start has moved: what was aborted before it is of no interest once that is committed. */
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
     * Forgets the aborted transactions that ended below the offset up to which a partition is compacted. Their records are
     * removed, and a later pass may remove their markers.
     */
    public void onCompacted(int partitionRow, long compactedEnd) {
        replace(partitionRow, aborted(partitionRow).from(compactedEnd));
    }

    /** Returns the rows of the partitions that have aborted transactions. */
    public int[] partitionsWithAborts() {
        return aborted.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    private void trim(PartitionTable partitions, int partitionRow) {
        replace(partitionRow, aborted(partitionRow).from(partitions.logStartOffset(partitionRow)));
    }

    private void replace(int partitionRow, AbortedRanges left) {
        if (left.isEmpty()) {
            aborted.remove(partitionRow);
        } else {
            aborted.put(partitionRow, left);
        }
    }

    /** Entries below are committed. */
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
     * Takes the newest batch of a partition back.
     *
     * @param nextOffset that the partition has without it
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

    /** What there is of a partition; empty for nearly all. */
    public Optional<Aside> aside(int partitionRow) {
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
        return saved.isEmpty() && ranges.isEmpty() ? Optional.empty() : Optional.of(new Aside(saved, ranges));
    }

    /** Takes the removal of a partition back, which may have another row now. */
    public void restore(int partitionRow, Aside aside) {
        for (Saved one : aside.open) {
            int row = open.add(partitionRow, one.producerId(), one.epoch(), one.firstOffset());
            if (one.hasEnded()) {
                open.end(row, one.endLsn(), one.endOffset());
                ended.put(one.endLsn(), row);
            }
        }
        replace(partitionRow, aside.aborted);
    }

    /** Forgets a partition: the row may be given to another one. */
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
        aborted.remove(partitionRow);
        moved.remove(partitionRow);
    }

    /** Ends what began before the offset: everything there is known to be stable. */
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

    // ---- what readers and producers ask

    /** First offset that readers of committed transactions may not see, given the one that nobody may see. */
    public long lastStableOffset(int partitionRow, long highWatermark) {
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row) || open.endOffset(row) >= highWatermark) {
                return Math.min(highWatermark, open.firstOffset(row));
            }
        }
        return highWatermark;
    }

    /** Whether a transaction has ended in the partition and that is not committed: then readers are about to gain what it held back. */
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

    /** Offset at which a producer's open transaction begins in a partition, {@link #NONE} when it has none. */
    public long firstOffset(int partitionRow, long producerId) {
        int row = open.find(partitionRow, producerId);
        return row < 0 ? NONE : open.firstOffset(row);
    }

    /** Producer epoch in which an open transaction began; it must be there. */
    public short epoch(int partitionRow, long producerId) {
        return open.epoch(open.find(partitionRow, producerId));
    }

    /** Visits the rows of the partitions in which a producer has a transaction open. The visitor must not change the table. */
    public void forEachOf(long producerId, IntConsumer partitionRow) {
        open.forEachOf(producerId, row -> partitionRow.accept(open.partition(row)));
    }

    /** Where the open transactions of a partition begin, by producer; immutable. */
    public Map<Long, Long> openIn(int partitionRow) {
        Map<Long, Long> found = new HashMap<>();
        for (int row = open.first(partitionRow); row >= 0; row = open.next(row)) {
            if (!open.hasEnded(row)) {
                found.put(open.producerId(row), open.firstOffset(row));
            }
        }
        return Map.copyOf(found);
    }

    /** Open transactions of all partitions; one counts once in each. */
    public int openCount() {
        return open.size() - ended.size();
    }

    /** Gets an open transaction of a partition. */
    @FunctionalInterface
    public interface OpenVisitor {
        void visit(int partitionRow, long producerId, short epoch, long firstOffset);
    }

    /** Visits all that are open, in no particular order. */
    public void forEachOpen(OpenVisitor visitor) {
        open.forEachOpen(row ->
                visitor.visit(open.partition(row), open.producerId(row), open.epoch(row), open.firstOffset(row)));
    }

    /** Visits the rows of the partitions in which readers of committed transactions may have to stop before the end. The visitor must not change the table. */
    public void forEachHeld(IntConsumer partitionRow) {
        open.forEachPartition(partitionRow);
    }

    /** Whether no transaction is open, or was aborted. */
    public boolean isEmpty() {
        return open.isEmpty() && aborted.isEmpty();
    }

    /** Bytes of heap, about. */
    public long heapBytes() {
        long bytes = open.heapBytes() + 12L * aborted.capacity();
        for (AbortedRanges ranges : aborted.values()) {
            bytes += ranges.heapBytes();
        }
        return bytes;
    }

    /** An immutable copy; costs a few bytes for each open transaction of a partition, and each partition with aborted ones. */
    public TransactionSnapshot snapshot() {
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

    // ---- checkpoints

    /** Of a partition after the other, each by ascending first offset. */
    void addOpen(int partitionRow, long producerId, short epoch, long firstOffset) {
        open.add(partitionRow, producerId, epoch, firstOffset);
    }

    /** Of a partition after the other, each by ascending last offset. */
    void addAborted(int partitionRow, long producerId, long firstOffset, long lastOffset, long stableOffset) {
        aborted.put(partitionRow, aborted(partitionRow).with(producerId, firstOffset, lastOffset, stableOffset));
    }
}
