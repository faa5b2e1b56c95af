package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Row;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The unfinished records that share a key hash. Only the head can be delivered. The first records of the trail are cached.
 * Owned by the shard thread.
 */
final class Lane extends Trail {
    /** The offset, size and due time of a cached record. */
    private static final int WIDTH = 3;

    private static final long[] EMPTY = {};

    final long tenant;
    /** Null while the lane waits for a rescan. */
    RecordRange head;
    /** Redriven records, which precede the trail; null until there are any. */
    ArrayDeque<RecordRange> redriven;

    private long[] cache = EMPTY;
    private int cacheStart;
    private int cacheEnd;

    Lane(long hash, long tenant) {
        super(hash);
        this.tenant = tenant;
    }

    int cached() {
        return (cacheEnd - cacheStart) / WIDTH;
    }

    long cacheBytes() {
        return (long) Long.BYTES * cache.length;
    }

    /** Caches the first record at or after {@link #position}. */
    void cache(ScanResult found, int item) {
        if (cacheEnd == cache.length) {
            int used = cacheEnd - cacheStart;
            cache = Arrays.copyOfRange(cache, cacheStart, cacheStart + Math.max(WIDTH, 2 * used));
            cacheStart = 0;
            cacheEnd = used;
        }
        cache[cacheEnd++] = found.offset(item);
        cache[cacheEnd++] = found.recordBytes(item);
        cache[cacheEnd++] = found.dueMs(item);
        position = found.offset(item) + 1;
    }

    void clearCache() {
        cache = EMPTY;
        cacheStart = 0;
        cacheEnd = 0;
    }

    /** Removes the first cached record from the trail. */
    RecordRange takeCached() {
        long offset = cache[cacheStart];
        RecordRange next =
                new RecordRange(offset, offset, (int) cache[cacheStart + 1], hash, tenant).due(cache[cacheStart + 2]);
        cacheStart += WIDTH;
        if (cacheStart == cacheEnd) {
            clearCache();
        }
        from = offset + 1;
        records = Math.max(0, records - 1);
        return next;
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.LANE, hash, fields);
    }

    @Override
    protected long[] fields() {
        return new long[] {from, last, records, tenant};
    }
}
