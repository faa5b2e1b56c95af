package io.braid.broker.shard.replica;

import io.braid.log.table.PartitionTable;
import io.braid.protocol.invariant.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayList;

/**
 * The partitions that have entries above the commit LSN, with their high watermarks.
 *
 * <p>A partition without such entries is not tracked, because its high watermark is its log end offset. Owned by the
 * shard thread.
 */
final class UncommittedTail {
    private static final long NONE = Long.MIN_VALUE;
    /** The values per entry: LSN, partition row, end offset of the batch, and size of the batch. */
    private static final int WIDTH = 4;

    /** Replaces the row of an entry whose topic was deleted. */
    private static final int NO_ROW = -1;

    private final Long2LongHashMap highWatermarks = new Long2LongHashMap(NONE);
    // WIDTH values per entry, oldest first, starting at head.
    private final LongArrayList entries = new LongArrayList();
    private int head;

    /** An entry without its row number, which a truncation can change. */
    record Entry(long lsn, long idMsb, long idLsb, int partition, long startOffset, long endOffset, int bytes) {}

    boolean isEmpty() {
        return head == entries.size();
    }

    /** Records an entry that moved the partition's log end offset from {@code startOffset} to {@code endOffset}. */
    void add(long lsn, int row, long startOffset, long endOffset, int bytes) {
        if (!isEmpty()) {
            Invariants.checkOrder(entries.getLong(entries.size() - WIDTH), lsn, "batches are tracked in LSN order");
        }
        if (highWatermarks.get(row) == NONE) {
            highWatermarks.put(row, startOffset);
        }
        entries.addLong(lsn);
        entries.addLong(row);
        entries.addLong(endOffset);
        entries.addLong(bytes);
    }

    /** Commits the entries below {@code commitLsn}, and reports each newly visible batch to {@code advanced}. */
    void commit(long commitLsn, LogEnd logEnd, RowAdvanced advanced) {
        while (head < entries.size() && entries.getLong(head) < commitLsn) {
            int row = (int) entries.getLong(head + 1);
            long endOffset = entries.getLong(head + 2);
            int bytes = (int) entries.getLong(head + 3);
            head += WIDTH;
            if (row == NO_ROW) {
                continue;
            }
            long logEndOffset = logEnd.of(row);
            Invariants.checkOrder(endOffset, logEndOffset, "the high watermark is within the log");
            assert highWatermarks.get(row) <= endOffset : "the high watermark of row " + row + " decreases";
            if (endOffset == logEndOffset) {
                highWatermarks.remove(row);
            } else {
                highWatermarks.put(row, endOffset);
            }
            advanced.onAdvance(row, bytes);
        }
        compact();
    }

    void forEachRow(IntConsumer action) {
        highWatermarks.forEachLong((row, offset) -> action.accept((int) row));
    }

    boolean holds(int row) {
        return highWatermarks.containsKey(row);
    }

    /** Returns the partition's high watermark, given its log end offset. */
    long highWatermark(int row, long logEndOffset) {
        long known = highWatermarks.get(row);
        return known == NONE ? logEndOffset : known;
    }

    /** Returns the entries that remain after a truncation at {@code lsn}. */
    List<Entry> below(long lsn, PartitionTable partitions) {
        return collect(lsn, partitions, row -> true);
    }

    /** Returns the entries of the matching rows. */
    List<Entry> of(IntPredicate rows, PartitionTable partitions) {
        return collect(Long.MAX_VALUE, partitions, rows);
    }

    /** Forgets a row, which may be reused for another partition. */
    void removeRow(int row) {
        if (highWatermarks.remove(row) == NONE) {
            return;
        }
        for (int i = head; i < entries.size(); i += WIDTH) {
            if (entries.getLong(i + 1) == row) {
                entries.setLong(i + 1, NO_ROW);
            }
        }
    }

    private List<Entry> collect(long lsn, PartitionTable partitions, IntPredicate wanted) {
        List<Entry> found = new ArrayList<>();
        Long2LongHashMap starts = new Long2LongHashMap(highWatermarks);
        for (int i = head; i < entries.size() && entries.getLong(i) < lsn; i += WIDTH) {
            int row = (int) entries.getLong(i + 1);
            if (row == NO_ROW || !wanted.test(row)) {
                continue;
            }
            long end = entries.getLong(i + 2);
            found.add(new Entry(
                    entries.getLong(i),
                    partitions.topicIdMsb(row),
                    partitions.topicIdLsb(row),
                    partitions.partition(row),
                    starts.get(row),
                    end,
                    (int) entries.getLong(i + 3)));
            starts.put(row, end);
        }
        return found;
    }

    /** Rebuilds the state from collected entries, in order, whose partitions may now have different rows. */
    void restore(List<Entry> kept, PartitionTable partitions) {
        clear();
        for (Entry e : kept) {
            int row = partitions.find(e.idMsb(), e.idLsb(), e.partition());
            Invariants.check(row >= 0, "a truncation keeps the partitions of the remaining batches");
            add(e.lsn(), row, e.startOffset(), e.endOffset(), e.bytes());
        }
    }

    void clear() {
        highWatermarks.clear();
        entries.clear();
        head = 0;
    }

    private void compact() {
        if (head == entries.size()) {
            entries.clear();
            head = 0;
        } else if (head > 4096 && head > entries.size() / 2) {
            LongArrayList rest = new LongArrayList();
            for (int i = head; i < entries.size(); i++) {
                rest.addLong(entries.getLong(i));
            }
            entries.clear();
            entries.addAll(rest);
            head = 0;
        }
    }

    /** Supplies the log end offset of a partition row. */
    @FunctionalInterface
    interface LogEnd {
        long of(int row);
    }

    /** Receives each batch that advances the high watermark of a partition row. */
    @FunctionalInterface
    interface RowAdvanced {
        void onAdvance(int row, int bytes);
    }
}
