package io.braid.log.compact;

import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Maps each key to its latest offset. Like Kafka's SkimpyOffsetMap, it stores a 16-byte hash and an 8-byte offset per
 * key regardless of key length. The table doubles up to its limit and then rejects new keys.
 *
 * <p>A hash collision would lose the older of two records. The hash is therefore the MD5 of a secret salt and the key:
 * collisions cannot be crafted without the salt, and occur by chance once in 2^64 keys. Owned by one thread.
 */
public final class OffsetMap {
    public static final int ENTRY_BYTES = 24;

    /** Returned for an absent key. */
    public static final long NONE = -1;

    private static final int LONGS = ENTRY_BYTES / Long.BYTES;

    /** Small, because the map is cleared for each partition, and many partitions have only a few keys. */
    private static final int MIN_SLOTS = 16;

    private static final int MAX_SLOTS = Integer.MAX_VALUE / LONGS - 1;

    private final int maxSlots;
    private final double loadFactor;
    private final byte[] salt;
    private final MessageDigest digest = md5();
    private final byte[] hash = new byte[16];

    /** Three longs per slot: the two halves of the hash and offset + 1. Zero in the third marks a free slot. */
    private long[] table;

    private int slots;
    private int limit;
    private int size;
    private long first;
    private long second;

    /**
     * Creates an empty map.
     *
     * @param maxBytes the maximum table size ({@code log.cleaner.dedupe.buffer.size})
     * @param loadFactor the fraction of slots that may be used ({@code log.cleaner.io.buffer.load.factor}), between
     *     0 and 1 exclusive
     * @param salt at least 16 random bytes that clients do not know
     */
    public OffsetMap(long maxBytes, double loadFactor, byte[] salt) {
        if (loadFactor <= 0 || loadFactor >= 1) {
            throw new IllegalArgumentException(
                    "the load factor must be between 0 and 1 exclusive, but is " + loadFactor);
        }
        this.maxSlots = (int) Math.max(8, Math.min(MAX_SLOTS, maxBytes / ENTRY_BYTES));
        this.loadFactor = loadFactor;
        this.salt = salt.clone();
        allocate(Math.min(MIN_SLOTS, maxSlots));
    }

    private static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available", e);
        }
    }

    private void allocate(int newSlots) {
        slots = newSlots;
        limit = (int) Math.max(1, Math.min(newSlots - 1L, (long) (newSlots * loadFactor)));
        table = new long[newSlots * LONGS];
    }

    /**
     * Records an offset for a key, keeping the highest.
     *
     * @param key the key between position and limit; not modified
     * @return false if the map is full and does not contain the key; nothing was recorded
     */
    public boolean put(ByteBuffer key, long offset) {
        hash(key);
        return putHashed(offset);
    }

    /** Like {@link #put(ByteBuffer, long)}, but reads the key from the next {@code keyBytes} of a record. */
    boolean put(RecordInput record, int keyBytes, long offset) throws IOException {
        hash(record, keyBytes);
        return putHashed(offset);
    }

    private boolean putHashed(long offset) {
        int slot = find();
        if (table[slot + 2] != 0) {
            table[slot + 2] = Math.max(table[slot + 2], offset + 1);
            return true;
        }
        if (size >= limit) {
            if (slots >= maxSlots) {
                return false;
            }
            grow();
            slot = find();
        }
        table[slot] = first;
        table[slot + 1] = second;
        table[slot + 2] = offset + 1;
        size++;
        return true;
    }

    /** Returns the highest offset recorded for a key, or {@link #NONE}. */
    public long get(ByteBuffer key) {
        hash(key);
        return table[find() + 2] - 1;
    }

    /** Like {@link #get(ByteBuffer)}, but reads the key from the next {@code keyBytes} of a record. */
    long get(RecordInput record, int keyBytes) throws IOException {
        hash(record, keyBytes);
        return table[find() + 2] - 1;
    }

    private void hash(ByteBuffer key) {
        startHash();
        digest.update(key.duplicate());
        finishHash();
    }

    private void hash(RecordInput record, int keyBytes) throws IOException {
        startHash();
        record.transfer(keyBytes, digest::update);
        finishHash();
    }

    private void startHash() {
        digest.reset(); // reading the previous key may have failed
        digest.update(salt);
    }

    private void finishHash() {
        try {
            digest.digest(hash, 0, hash.length);
        } catch (java.security.DigestException e) {
            throw new IllegalStateException("the MD5 digest does not fit in 16 bytes", e);
        }
        ByteBuffer halves = ByteBuffer.wrap(hash);
        first = halves.getLong();
        second = halves.getLong();
    }

    /** Returns the index of the slot that holds the current hash, or of the free slot where it belongs. */
    private int find() {
        int slot = (int) (((first >>> 33) * slots) >>> 31);
        while (true) {
            int at = slot * LONGS;
            if (table[at + 2] == 0 || (table[at] == first && table[at + 1] == second)) {
                return at;
            }
            slot = slot + 1 < slots ? slot + 1 : 0;
        }
    }

    private void grow() {
        long wantedFirst = first;
        long wantedSecond = second;
        long[] old = table;
        allocate((int) Math.min(maxSlots, 2L * slots));
        for (int at = 0; at < old.length; at += LONGS) {
            if (old[at + 2] != 0) {
                first = old[at];
                second = old[at + 1];
                System.arraycopy(old, at, table, find(), LONGS);
            }
        }
        first = wantedFirst;
        second = wantedSecond;
    }

    /** Returns the number of keys. */
    public int size() {
        return size;
    }

    /** Returns the current size of the table in bytes. */
    public long bytes() {
        return (long) table.length * Long.BYTES;
    }

    /** Removes all keys and shrinks the table. */
    public void clear() {
        if (slots > MIN_SLOTS) {
            allocate(Math.min(MIN_SLOTS, maxSlots));
        } else {
            Arrays.fill(table, 0);
        }
        size = 0;
    }
}
