package io.braid.broker.view;

import io.braid.log.read.ExpectedBatches;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Maps topic ids to names using two arrays: a hash table of positions, and the entries stored consecutively.
 *
 * <pre>
 *  0 id      16 bytes
 * 16 length  uint8     0 once the topic is deleted, 255 once it is excluded
 * 17 name    ASCII
 * </pre>
 *
 * <p>Not thread-safe. The bytes of a name never change or move within the array that {@link #bytes} returned, so any
 * thread may read them later.
 */
final class NameTable {
    /** Indicates a missing entry. */
    static final int NONE = 0;

    /** The size at which no more entries may be added, because positions have 26 bits. */
    static final int FULL_BYTES = 60 << 20;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int LENGTH = 16;
    private static final int NAME = 17;
    /** Exceeds the length of every name. */
    private static final int EXCLUDED = 255;

    /** Entries start at multiples of four, which frees some bits of a slot for the hash. */
    private static final int ALIGNMENT_BITS = 2;

    private static final int TAG_BITS = 8;
    private static final int TAG = (1 << TAG_BITS) - 1;

    /** Open addressing, at most half full. A slot holds an entry's position and some hash bits, to skip mismatches. */
    private int[] slots = new int[16];

    private byte[] bytes = new byte[256];
    private int end = 1 << ALIGNMENT_BITS;
    private int entries;
    private int deleted;
    /** Accumulates the prefetch reads so that the compiler does not eliminate them. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /** Returns the entry of a topic, or {@link #NONE}. */
    int find(long idMsb, long idLsb) {
        long hash = hash(idMsb, idLsb);
        int mask = slots.length - 1;
        for (int at = home(hash); slots[at] != NONE; at = (at + 1) & mask) {
            int entry = entry(slots[at]);
            if ((slots[at] & TAG) == tag(hash) && idMsb(entry) == idMsb && idLsb(entry) == idLsb) {
                return entry;
            }
        }
        return NONE;
    }

    /** Prefetches the memory for looking up these topics, so that the cache misses overlap. */
    void prefetch(ExpectedBatches batches) {
        int sum = 0;
        for (int i = 0; i < batches.count(); i++) {
            sum += bytes[entry(slots[home(hash(batches.topicIdMsb(i), batches.topicIdLsb(i)))])];
        }
        touched = sum;
    }

    /** Adds a topic that is not in the table and returns its entry. */
    int add(long idMsb, long idLsb, String topic) {
        byte[] name = topic.getBytes(StandardCharsets.US_ASCII);
        int size = (NAME + name.length + (1 << ALIGNMENT_BITS) - 1) & -(1 << ALIGNMENT_BITS);
        if (bytes.length - end < size) {
            bytes = Arrays.copyOf(bytes, bytes.length + bytes.length / 2 + size);
        }
        if (2 * (entries + 1) > slots.length) {
            grow();
        }
        int entry = end;
        LONGS.set(bytes, entry, idMsb);
        LONGS.set(bytes, entry + Long.BYTES, idLsb);
        bytes[entry + LENGTH] = (byte) name.length;
        System.arraycopy(name, 0, bytes, entry + NAME, name.length);
        end += size;
        entries++;
        place(entry);
        return entry;
    }

    /** Marks the topic as deleted, if it is in the table. */
    void delete(long idMsb, long idLsb) {
        int entry = find(idMsb, idLsb);
        if (entry != NONE && nameLength(entry) > 0) {
            bytes[entry + LENGTH] = 0;
            deleted++;
        }
    }

    /** Marks the topic as one whose name is not enough for a reader, if it is in the table. */
    void exclude(long idMsb, long idLsb) {
        int entry = find(idMsb, idLsb);
        if (entry != NONE) {
            bytes[entry + LENGTH] = (byte) EXCLUDED;
        }
    }

    boolean isExcluded(int entry) {
        return nameLength(entry) == EXCLUDED;
    }

    /** Returns the array that holds all names added so far. */
    byte[] bytes() {
        return bytes;
    }

    int nameAt(int entry) {
        return entry + NAME;
    }

    /** Returns the length of the name, or 0 if the topic is deleted. */
    int nameLength(int entry) {
        return bytes[entry + LENGTH] & 0xff;
    }

    int size() {
        return entries;
    }

    boolean isMostlyDeleted() {
        return 2 * deleted > entries;
    }

    long heapBytes() {
        return (long) Integer.BYTES * slots.length + bytes.length;
    }

    private void grow() {
        int[] before = slots;
        slots = new int[2 * before.length];
        for (int slot : before) {
            if (slot != NONE) {
                place(entry(slot));
            }
        }
    }

    private void place(int entry) {
        long hash = hash(idMsb(entry), idLsb(entry));
        int at = home(hash);
        while (slots[at] != NONE) {
            at = (at + 1) & (slots.length - 1);
        }
        slots[at] = entry >>> ALIGNMENT_BITS << TAG_BITS | tag(hash);
    }

    private long idMsb(int entry) {
        return (long) LONGS.get(bytes, entry);
    }

    private long idLsb(int entry) {
        return (long) LONGS.get(bytes, entry + Long.BYTES);
    }

    private int home(long hash) {
        return (int) (hash >>> Integer.SIZE) & (slots.length - 1);
    }

    private static int tag(long hash) {
        return (int) (hash >>> (Long.SIZE - TAG_BITS));
    }

    private static int entry(int slot) {
        return slot >>> TAG_BITS << ALIGNMENT_BITS;
    }

    private static long hash(long idMsb, long idLsb) {
        return (idMsb * 0x9E3779B97F4A7C15L ^ idLsb) * 0xD6E8FEB86659FD93L;
    }
}
