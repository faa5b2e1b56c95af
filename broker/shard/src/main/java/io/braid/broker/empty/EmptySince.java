package io.braid.broker.empty;

import org.apache.kafka.common.Uuid;

/**
 * Since when topics are empty in shards: 16 bytes for each, in a table that is at most half full. A look at all topics makes a new table from
 * the one before, so that what is not empty any more, or gone, falls out.
 *
 * <p>What is compared are 64 bits of a hash; should two ever be the same, an empty topic is deleted too early. Owned by one thread, and read by
 * any once it is complete.
 */
final class EmptySince {
    static final long NOT_SEEN = Long.MAX_VALUE;

    private long[] keys = new long[16]; // 0: free
    private long[] times = new long[16];
    private int size;

    /** @param ends where its partitions in the shard end: after any write it is another entry, and time starts anew */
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

    /** Has time start anew for what is in the table; also while others read. */
    void restart(long key, long nowMs) {
        int at = find(key);
        if (keys[at] != 0) {
            times[at] = nowMs;
        }
    }

    /** {@link #NOT_SEEN} if it is not known. */
    long get(long key) {
        int at = find(key);
        return keys[at] == 0 ? NOT_SEEN : times[at];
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
