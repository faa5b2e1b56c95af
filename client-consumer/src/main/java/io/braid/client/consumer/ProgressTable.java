package io.braid.client.consumer;

import io.braid.protocol.scan.ScannedBatches;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.collections.Hashing;
import org.agrona.collections.IntArrayList;

/**
 * The positions of those partitions of a scanned topic whose committed offsets may differ from them. An entry takes 32
 * bytes of an open-addressing table. Guarded by the {@link Fetcher}'s lock.
 */
final class ProgressTable {
    /** The number of entries from which an automatic commit starts early. They take about 3% of the heap. */
    static final long MANY_ENTRIES = Runtime.getRuntime().maxMemory() / 2048;

    /** The submitted offset of an entry for which any commit may lower the committed offset. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    // An entry starts with the dirty bit, the partition plus one (31 bits) and the position's leader epoch (32 bits).
    private static final long DIRTY = Long.MIN_VALUE;
    private static final long EPOCH = 0xffffffffL;
    private static final int POSITION = 1;
    private static final int SUBMITTED = 2; // the offset of the last commit that was sent
    private static final int CONFIRMED = 3; // the offset of the last commit that succeeded
    private static final int WORDS = 4;
    private static final int MIN_SLOTS = 16;
    private static final int CACHED_WORDS = 1 << 18;

    private long[] words = new long[MIN_SLOTS * WORDS];
    private int size;
    long prefetched; // keeps the compiler from removing the loads

    private IntArrayList dirty = new IntArrayList(); // may contain duplicates and clean partitions

    /** A copy of some positions. Immutable. */
    static final class Snapshot {
        final int[] partitions;
        final long[] offsets;
        final int[] epochs;

        private Snapshot(ProgressTable table, int[] selected) {
            partitions = selected;
            offsets = new long[partitions.length];
            epochs = new int[partitions.length];
            for (int i = 0; i < partitions.length; i++) {
                int at = table.find(partitions[i]);
                offsets[i] = table.words[at + POSITION];
                epochs[i] = (int) table.words[at];
            }
        }

        int size() {
            return partitions.length;
        }
    }

    int size() {
        return size;
    }

    /** Returns an upper bound on the size of the next commit. */
    int changed() {
        return dirty.size();
    }

    boolean contains(int partition) {
        return words[find(partition)] != 0;
    }

    /** Returns the position, or -1 if the table does not know it. */
    long position(int partition) {
        int at = find(partition);
        return words[at] == 0 ? AssignedPartition.NO_OFFSET : words[at + POSITION];
    }

    /** Returns the leader epoch of a known position. */
    int epoch(int partition) {
        return (int) words[find(partition)];
    }

    /** Loads the entries of a response's partitions into the CPU's cache. Unlike in the later lookups, the misses overlap. */
    void prefetch(ScannedBatches batches) {
        if (words.length > CACHED_WORDS && batches.names().partitions().isEmpty()) {
            IntArrayList slots = new IntArrayList();
            batches.forEachPartition(partition -> slots.addInt(homeOf(partition)));
            for (int i = 0; i < slots.size(); i++) {
                prefetched += words[slots.getInt(i)];
            }
        }
    }

    void prefetch(int partition) {
        prefetched += words[homeOf(partition)];
    }

    IntStream partitions() {
        return IntStream.range(0, words.length / WORDS)
                .filter(slot -> words[slot * WORDS] != 0)
                .map(slot -> partitionOf(words[slot * WORDS]));
    }

    // ---- positions

    /** Records a committed offset, or -1 for none, as the position, unless the partition has an entry. */
    void remember(int partition, long offset, int epoch) {
        if (!contains(partition)) {
            int at = use(partition, offset);
            set(at, offset, epoch);
            words[at + CONFIRMED] = offset;
        }
    }

    /** Records that the application has consumed the records from one offset to another. */
    void advance(int partition, long from, long to, int epoch) {
        int at = use(partition, from);
        set(at, to, epoch);
        markDirty(at, partition);
    }

    /**
     * Clears a position, which {@link #update} sets later.
     *
     * @param commits whether the next commit includes the new position
     */
    void reposition(int partition, boolean commits) {
        int at = use(partition, UNKNOWN);
        set(at, AssignedPartition.NO_OFFSET, AssignedPartition.NO_EPOCH);
        if (commits) {
            markDirty(at, partition);
        }
    }

    /** Sets the position if the partition has an entry. */
    void update(int partition, long offset, int epoch) {
        int at = find(partition);
        if (words[at] != 0) {
            set(at, offset, epoch);
        }
    }

    // ---- commits

    /** Includes a partition in the next commit, unless its position is known to be committed. */
    void uncommit(int partition) {
        int at = find(partition);
        if (words[at] != 0 && !isCommitted(at)) {
            markDirty(at, partition);
        }
    }

    /** Returns the known positions that have changed since this method last returned them, in ascending order of partitions. */
    Snapshot takeChanged(IntPredicate among) {
        IntArrayList listed = dirty;
        IntArrayList taken = new IntArrayList();
        dirty = new IntArrayList();
        listed.forEachInt(partition -> {
            int at = find(partition);
            if (isDirty(at) && words[at + POSITION] >= 0 && among.test(partition)) {
                words[at] &= ~DIRTY;
                taken.addInt(partition);
            } else if (isDirty(at)) {
                dirty.addInt(partition);
            }
        });
        int[] sorted = taken.toIntArray();
        Arrays.sort(sorted);
        return new Snapshot(this, sorted);
    }

    /** Records that an offset is being committed. Returns whether that may lower the committed offset. */
    boolean submit(int partition, long offset) {
        int at = find(partition);
        if (words[at] == 0) {
            return true;
        }
        boolean lowers = offset < words[at + SUBMITTED];
        words[at + SUBMITTED] = offset;
        if (lowers) {
            words[at + CONFIRMED] = AssignedPartition.NO_OFFSET;
        }
        return lowers;
    }

    void confirm(int partition, long offset) {
        int at = find(partition);
        if (words[at] != 0) {
            words[at + CONFIRMED] = offset;
        }
    }

    /** Returns whether the committed offset has reached an earlier position of the partition. */
    boolean hasCommitted(int partition, long offset) {
        int at = find(partition);
        return words[at] == 0 || Math.min(words[at + SUBMITTED], words[at + CONFIRMED]) >= offset;
    }

    /** Returns whether the committed offset of any of the partitions may differ from its position. */
    boolean hasUncommitted(IntPredicate among) {
        for (int at = 0; at < words.length; at += WORDS) {
            if (words[at] != 0 && !isCommitted(at) && among.test(partitionOf(words[at]))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the positions that are not known to be committed. */
    Snapshot uncommitted() {
        IntArrayList found = new IntArrayList();
        for (int at = 0; at < words.length; at += WORDS) {
            if (words[at] != 0 && !isCommitted(at)) {
                found.addInt(partitionOf(words[at]));
            }
        }
        return new Snapshot(this, found.toIntArray());
    }

    // ---- removal

    /** Discards a position, so that it is never committed. */
    void clear(int partition) {
        int at = find(partition);
        if (words[at] != 0) {
            words[at] &= ~DIRTY;
            Arrays.fill(words, at + POSITION, at + WORDS, AssignedPartition.NO_OFFSET);
        }
    }

    /** Removes the entries whose positions the coordinator has. */
    void removeCommitted() {
        removeEntries(this::isCommitted);
    }

    /** Removes partitions, and returns whether any had a change that {@link #takeChanged} has not returned. */
    boolean remove(IntPredicate partitions) {
        boolean changed = takeChanged(partitions).size() > 0;
        removeEntries(at -> partitions.test(partitionOf(words[at])));
        return changed;
    }

    private void removeEntries(IntPredicate entries) {
        dirty = new IntArrayList();
        for (int at = 0; at < words.length; at += WORDS) {
            if (words[at] != 0 && entries.test(at)) {
                words[at] = 0;
                size--;
            } else if (isDirty(at)) {
                dirty.addInt(partitionOf(words[at]));
            }
        }
        rehash();
    }

    // ---- entries, identified by the index of their first word

    private boolean isDirty(int at) {
        return (words[at] & DIRTY) != 0;
    }

    private boolean isCommitted(int at) {
        return words[at + POSITION] == words[at + SUBMITTED] && words[at + POSITION] == words[at + CONFIRMED];
    }

    private void markDirty(int at, int partition) {
        if (!isDirty(at)) {
            words[at] |= DIRTY;
            dirty.addInt(partition);
        }
    }

    private void set(int at, long offset, int epoch) {
        words[at] = (words[at] & ~EPOCH) | (epoch & EPOCH);
        words[at + POSITION] = offset;
    }

    private static int partitionOf(long word) {
        return (int) ((word & ~DIRTY) >>> Integer.SIZE) - 1;
    }

    private int homeOf(int partition) {
        return (Hashing.hash(partition) * WORDS) & (words.length - 1);
    }

    /** Returns the partition's entry, or the free slot for it. */
    private int find(int partition) {
        int mask = words.length - 1;
        int at = homeOf(partition);
        while (words[at] != 0 && partitionOf(words[at]) != partition) {
            at = (at + WORDS) & mask;
        }
        return at;
    }

    private int use(int partition, long submitted) {
        if (size >= words.length / WORDS / 4 * 3) {
            rehash();
        }
        int at = find(partition);
        if (words[at] == 0) {
            words[at] = (partition + 1L) << Integer.SIZE;
            words[at + SUBMITTED] = submitted;
            words[at + CONFIRMED] = AssignedPartition.NO_OFFSET;
            size++;
        }
        return at;
    }

    private void rehash() {
        long[] old = words;
        words = new long[Math.max(MIN_SLOTS, Integer.highestOneBit(3 * size)) * WORDS];
        for (int at = 0; at < old.length; at += WORDS) {
            if (old[at] != 0) {
                System.arraycopy(old, at, words, find(partitionOf(old[at])), WORDS);
            }
        }
    }
}
