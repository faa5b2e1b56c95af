package io.braid.broker.empty;

import java.io.DataOutput;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * Records since when each topic has been empty in each shard, using 16 bytes per entry in a hash table that is at most
 * half full. Each scan of all topics builds a new table from the previous one, which drops topics that were deleted or
 * are no longer empty.
 *
 * <p>Keys are 64-bit hashes; a collision would delete an empty topic too early. Built by one thread, and readable by
 * any thread once complete.
 */
final class EmptySince {
    static final long NOT_SEEN = Long.MAX_VALUE;

    private long[] keys = new long[16]; // 0 marks a free slot.
    private long[] times = new long[16];
    private int size;

    /**
     * Returns the key of a topic in a shard.
     *
     * @param ends summarizes the end offsets of the topic's partitions in the shard; any write changes the key and
     *     so restarts the clock
     */
    static long key(Uuid topic, int shardId, long ends) {
        long hash =
                mix(topic.getMostSignificantBits() ^ mix(topic.getLeastSignificantBits() ^ mix(ends ^ mix(shardId))));
        return hash == 0 ? 1 : hash;
    }

    private static long mix(long bits) {
        long mixed = (bits + 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
        return (mixed ^ (mixed >>> 31)) * 0x94D049BB133111EBL;
    }

    void put(long key, long sinceMs) {
        if (2 * size >= keys.length) {
            grow();
        }
        int at = find(key);
        size += keys[at] == 0 ? 1 : 0;
        keys[at] = key;
        times[at] = sinceMs;
    }

    /** Restarts the clock of an existing entry. Safe while other threads read. */
    void restart(long key, long nowMs) {
        int at = find(key);
        if (keys[at] != 0) {
            times[at] = nowMs;
        }
    }

    /** Returns the time since which the entry has been empty, or {@link #NOT_SEEN} if it is unknown. */
    long get(long key) {
        int at = find(key);
        return keys[at] == 0 ? NOT_SEEN : times[at];
    }

    /** Writes the key and the age of each entry. */
    void writeAges(DataOutput out, long nowMs) throws IOException {
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != 0) {
                out.writeLong(keys[i]);
                out.writeLong(nowMs - times[i]);
            }
        }
    }

    int size() {
        return size;
    }

    private int find(long key) {
        int mask = keys.length - 1;
        int at = (int) (key ^ (key >>> 32)) & mask;
        while (keys[at] != 0 && keys[at] != key) {
            at = (at + 1) & mask;
        }
        return at;
    }

    private void grow() {
        long[] oldKeys = keys;
        long[] oldTimes = times;
        keys = new long[2 * oldKeys.length];
        times = new long[2 * oldKeys.length];
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldKeys[i] != 0) {
                int at = find(oldKeys[i]);
                keys[at] = oldKeys[i];
                times[at] = oldTimes[i];
            }
        }
    }
}
