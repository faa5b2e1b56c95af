package io.braid.broker.share;

import java.util.BitSet;
import java.util.Objects;
import java.util.TreeMap;

/** A set of partition numbers, as pages of bits. Only pages with a member use memory. Owned by one thread. */
public final class PartitionBits {
    private static final int PAGE_BITS = 4096;
    private static final int PAGE_BYTES = PAGE_BITS / Byte.SIZE + 96;

    private final TreeMap<Integer, BitSet> pages = new TreeMap<>();
    private int nextTurn;

    /** Adds a partition of at least 0, and returns whether it was absent. */
    public boolean add(int partition) {
        BitSet page = page(partition / PAGE_BITS);
        boolean absent = !page.get(partition % PAGE_BITS);
        page.set(partition % PAGE_BITS);
        return absent;
    }

    public boolean contains(int partition) {
        BitSet page = partition < 0 ? null : pages.get(partition / PAGE_BITS);
        return page != null && page.get(partition % PAGE_BITS);
    }

    /** Removes a partition, and returns whether it was present. */
    public boolean remove(int partition) {
        if (!contains(partition)) {
            return false;
        }
        BitSet page = page(partition / PAGE_BITS);
        page.clear(partition % PAGE_BITS);
        if (page.isEmpty()) {
            pages.remove(partition / PAGE_BITS);
        }
        return true;
    }

    /** Removes and returns a partition of a non-empty set. Partitions take turns, so one that is added again starves no other. */
    public int take() {
        BitSet current = pages.get(nextTurn / PAGE_BITS);
        int index = nextTurn / PAGE_BITS;
        int bit = current == null ? -1 : current.nextSetBit(nextTurn % PAGE_BITS);
        if (bit < 0) {
            index = Objects.requireNonNullElse(pages.higherKey(index), pages.firstKey());
            bit = page(index).nextSetBit(0);
        }
        int partition = index * PAGE_BITS + bit;
        nextTurn = partition + 1;
        remove(partition);
        return partition;
    }

    /** Moves all partitions to another set. */
    public void drainTo(PartitionBits other) {
        pages.forEach((index, page) -> other.page(index).or(page));
        clear();
    }

    public void clear() {
        pages.clear();
    }

    public boolean isEmpty() {
        return pages.isEmpty();
    }

    public long heapBytes() {
        return (long) PAGE_BYTES * pages.size();
    }

    private BitSet page(int index) {
        return pages.computeIfAbsent(index, any -> new BitSet(PAGE_BITS));
    }
}
