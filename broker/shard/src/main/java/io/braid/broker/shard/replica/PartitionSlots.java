package io.braid.broker.shard.replica;

/**
 * The keys of a compact hash table of partition numbers, which may repeat. A subclass stores the values in arrays that
 * are indexed by slot. The table uses linear probing, and resizes in small steps to stay 68% to 85% full, whereas a
 * table that doubles can be two thirds empty. Not thread-safe.
 */
public abstract class PartitionSlots {
    protected static final int NONE = -1;

    private static final double MIN_LOAD = 0.68;
    private static final double TARGET_LOAD = 0.76;
    private static final double MAX_LOAD = 0.85;
    private static final int SPARE_SLOTS = 4;

    /** The partition number plus one, or zero for a free slot. */
    private int[] keys = {};

    private int size;

    /** Copies the value of a slot in the old arrays to a slot in the new ones. */
    @FunctionalInterface
    protected interface Transfer {
        void copy(int from, int to);
    }

    /** Replaces the arrays of values with empty ones. */
    protected abstract Transfer reallocate(int slots);

    /** Moves a value within the current arrays. */
    protected abstract void move(int from, int to);

    /** Drops the references in a slot that has become free. */
    protected void release(int slot) {}

    public final int size() {
        return size;
    }

    protected final int slots() {
        return keys.length;
    }

    /** Returns the partition in a slot, or {@link #NONE}. */
    protected final int partitionAt(int slot) {
        return keys[slot] - 1;
    }

    /** Returns the first slot of a partition, or {@link #NONE}. */
    protected final int first(int partition) {
        return size == 0 ? NONE : search(partition + 1, home(partition + 1));
    }

    /** Returns the next slot with the same partition, or {@link #NONE}. */
    protected final int next(int slot) {
        return search(keys[slot], after(slot));
    }

    /** Adds a slot for a non-negative partition. The caller must set its value. */
    protected final int insert(int partition) {
        if (isFull()) {
            resizeFor(size);
        }
        size++;
        return place(partition + 1);
    }

    /** Frees a slot. Other entries may change their slots. */
    protected final void delete(int slot) {
        int free = slot;
        for (int i = after(slot); keys[i] != 0; i = after(i)) {
            if (distance(home(keys[i]), i) >= distance(free, i)) {
                keys[free] = keys[i];
                move(i, free);
                free = i;
            }
        }
        keys[free] = 0;
        release(free);
        size--;
        trim();
    }

    /** Doubles a full table, which makes many insertions cheaper. Call {@link #trim} after the last one. */
    protected final void expectMany() {
        if (isFull()) {
            resizeFor(2 * size);
        }
    }

    /** Shrinks the table if too many slots are free. */
    public final void trim() {
        if (size < MIN_LOAD * (keys.length - 2 * SPARE_SLOTS)) {
            resizeFor(size);
        }
    }

    private boolean isFull() {
        return size + 1 > MAX_LOAD * keys.length;
    }

    private void resizeFor(int entries) {
        int[] old = keys;
        keys = new int[(int) (entries / TARGET_LOAD) + SPARE_SLOTS];
        Transfer values = reallocate(keys.length);
        for (int i = 0; i < old.length; i++) {
            if (old[i] != 0) {
                values.copy(i, place(old[i]));
            }
        }
    }

    private int place(int key) {
        int slot = home(key);
        while (keys[slot] != 0) {
            slot = after(slot);
        }
        keys[slot] = key;
        return slot;
    }

    private int search(int key, int from) {
        for (int slot = from; keys[slot] != 0; slot = after(slot)) {
            if (keys[slot] == key) {
                return slot;
            }
        }
        return NONE;
    }

    /** Depends on the capacity, because keys that arrive in another table's order would otherwise form one long run. */
    private int home(int key) {
        long hash = (((long) keys.length << 32) + key) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * 0xBF58476D1CE4E5B9L;
        return (int) (((hash >>> 32) * keys.length) >>> 32);
    }

    private int after(int slot) {
        return slot + 1 == keys.length ? 0 : slot + 1;
    }

    private int distance(int from, int to) {
        return to >= from ? to - from : to - from + keys.length;
    }
}
