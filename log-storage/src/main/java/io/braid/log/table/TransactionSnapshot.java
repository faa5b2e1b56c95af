package io.braid.log.table;

import io.braid.log.rows.BinarySearch;
import java.util.Comparator;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * A snapshot of a {@link TransactionTable}, valid with the {@link PartitionTableSnapshot} taken at the same time.
 * Immutable and thread-safe.
 */
final class TransactionSnapshot {
    static final TransactionSnapshot EMPTY = new TransactionSnapshot(List.of(), new Int2ObjectHashMap<>());

    /** A transaction that is open in a partition. */
    record Open(int partitionRow, long producerId, short epoch, long firstOffset) {}

    /** Sorted by partition row and first offset. */
    private final List<Open> open;

    private final Int2ObjectHashMap<AbortedRanges> aborted;

    /** Takes ownership of the map. */
    TransactionSnapshot(List<Open> open, Int2ObjectHashMap<AbortedRanges> aborted) {
        this.open = open.stream()
                .sorted(Comparator.comparingInt(Open::partitionRow).thenComparingLong(Open::firstOffset))
                .toList();
        this.aborted = aborted;
    }

    List<Open> open() {
        return open;
    }

    AbortedRanges aborted(int partitionRow) {
        AbortedRanges found = aborted.get(partitionRow);
        return found == null ? AbortedRanges.NONE : found;
    }

    /** Returns the first offset of the partition's oldest open transaction, or {@code otherwise} if there is none. */
    long firstOpen(int partitionRow, long otherwise) {
        int first = BinarySearch.first(open, one -> one.partitionRow() >= partitionRow);
        return first < open.size() && open.get(first).partitionRow() == partitionRow
                ? open.get(first).firstOffset()
                : otherwise;
    }
}
