package io.braid.image;

import io.braid.image.collection.TopicHashes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A bounded set of {@link TopicRow}s by name and by id. New rows overwrite the oldest ones in one byte array, so the garbage
 * collector has nothing to trace. The array starts small and doubles up to its limit. Thread-safe: a reader takes no lock, but
 * checks afterward that its row has not been overwritten.
 */
final class RowRing {
    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(long[].class);

    // The fields of an entry.
    private static final int FILE = 0;
    private static final int ROW = 4;
    private static final int SHAPE = 8;
    private static final int ID_MSB = 12;
    private static final int ID_LSB = 20;
    private static final int NAME_LENGTH = 28;
    private static final int NAME = 29;
    private static final int MAX_ENTRY_BYTES = NAME + 0xFF;

    /** The slots in which a key can be. */
    private static final int WAYS = 8;

    private static final int POSITION_BITS = 44;
    private static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    private static final int MIN_CAPACITY = 1 << 14;
    private static final int MAX_CAPACITY = 1 << 30;

    private final int maxCapacity;
    private volatile Entries entries = new Entries(MIN_CAPACITY);

    RowRing(long maxBytes) {
        maxCapacity = (int) Math.max(MIN_CAPACITY, Math.min(MAX_CAPACITY, maxBytes / 3 * 2));
    }

    /** Returns the heap in use. */
    long bytes() {
        return entries.capacity * 3L / 2;
    }

    /** Returns the latest row with a name, or null. */
    TopicRow get(String name, int hash) {
        return read(hash, name);
    }

    /** Returns the latest row with an id, or null. */
    TopicRow get(long idMsb, long idLsb) {
        TopicRow row = read(TopicHashes.ofId(idMsb, idLsb), null);
        return row != null && row.idMsb() == idMsb && row.idLsb() == idLsb ? row : null;
    }

    /** Adds a row, whose name must be {@linkplain TopicHashes#isStorable storable}. */
    synchronized void put(TopicRow row) {
        Entries old = entries;
        if (old.capacity < maxCapacity && old.end > old.capacity / 2) {
            // Skipping the last doubling limits the heap that both arrays use together.
            Entries larger = new Entries(old.capacity > maxCapacity / 8 ? maxCapacity : 2 * old.capacity);
            while (larger.end < old.end) {
                larger.append(old.rowAt((int) larger.end, null));
            }
            entries = larger;
        }
        entries.append(row);
    }

    private TopicRow read(int hash, String name) {
        Entries in = entries;
        int set = in.setOf(hash);
        for (int way = 0; way < WAYS; way++) {
            long slot = (long) SLOTS.getAcquire(in.slots, set + way);
            if ((slot & ~POSITION_MASK) == tag(hash)) {
                long end = in.end;
                long position = end - ((end - slot) & POSITION_MASK);
                TopicRow row = in.rowAt((int) (position % in.capacity), name);
                VarHandle.acquireFence();
                long age = in.end - position;
                if (row == null || age > in.capacity) {
                    return null;
                }
                if (age > in.capacity - in.capacity / 8) {
                    put(row); // keeps a row that is in use
                }
                return row;
            }
        }
        return null;
    }

    /** Never 0, which marks a free slot. */
    private static long tag(int hash) {
        return (long) hash << POSITION_BITS | Long.MIN_VALUE;
    }

    private static final class Entries {
        final int capacity;
        /** An entry that starts near the capacity extends beyond it. */
        final ByteBuffer bytes;
        /** Each holds a tag and a position. */
        final long[] slots;
        /** The number of bytes ever appended, including those of an append in progress. */
        volatile long end;

        Entries(int capacity) {
            this.capacity = capacity;
            bytes = ByteBuffer.allocate(capacity + MAX_ENTRY_BYTES);
            slots = new long[capacity / 2 / Long.BYTES];
        }

        int setOf(int hash) {
            return TopicFile.homeSlot(hash, slots.length / WAYS) * WAYS;
        }

        /** Returns null if a name is given and the entry has another. */
        TopicRow rowAt(int at, String expectedName) {
            int length = bytes.get(at + NAME_LENGTH) & 0xFF;
            String name = expectedName;
            if (name == null) {
                byte[] text = new byte[length];
                bytes.get(at + NAME, text);
                name = new String(text, StandardCharsets.ISO_8859_1);
            } else if (name.length() != length || !startsWith(at + NAME, name)) {
                return null;
            }
            return new TopicRow(
                    bytes.getInt(at + FILE),
                    bytes.getInt(at + ROW),
                    bytes.getInt(at + SHAPE),
                    bytes.getLong(at + ID_MSB),
                    bytes.getLong(at + ID_LSB),
                    name);
        }

        private boolean startsWith(int at, String text) {
            for (int i = 0; i < text.length(); i++) {
                if ((bytes.get(at + i) & 0xFF) != text.charAt(i)) {
                    return false;
                }
            }
            return true;
        }

        void append(TopicRow row) {
            byte[] name = row.name().getBytes(StandardCharsets.ISO_8859_1);
            long position = end;
            end = position + NAME + name.length;
            VarHandle.storeStoreFence();
            int at = (int) (position % capacity);
            bytes.putInt(at + FILE, row.file()).putInt(at + ROW, row.row()).putInt(at + SHAPE, row.shape());
            bytes.putLong(at + ID_MSB, row.idMsb()).putLong(at + ID_LSB, row.idLsb());
            bytes.put(at + NAME_LENGTH, (byte) name.length).put(at + NAME, name);
            index(TopicHashes.ofName(name, name.length), position);
            index(TopicHashes.ofId(row.idMsb(), row.idLsb()), position);
        }

        /** Takes the slot with the same tag, a free slot, or the oldest one. */
        private void index(int hash, long position) {
            int set = setOf(hash);
            int chosen = set;
            for (int at = set; at < set + WAYS; at++) {
                if (slots[at] == 0 || (slots[at] & ~POSITION_MASK) == tag(hash)) {
                    chosen = at;
                    break;
                }
                if (((position - slots[at]) & POSITION_MASK) > ((position - slots[chosen]) & POSITION_MASK)) {
                    chosen = at;
                }
            }
            SLOTS.setRelease(slots, chosen, tag(hash) | (position & POSITION_MASK));
        }
    }
}
