package io.braid.client.routing;

import java.util.Arrays;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leaders of the shards that hold the topics in use. Each shard takes 8 bytes, and only pages that contain a known
 * shard are allocated. Immutable; an updated table shares the unchanged pages.
 *
 * <p>A leader epoch never decreases, so an update with an older epoch is ignored.
 */
public final class ShardTable {
    /** Indicates that a shard has no leader or is unknown. */
    public static final int NONE = -1;

    static final ShardTable EMPTY = new ShardTable(new TreeMap<>());

    private static final int PAGE_BITS = 6;
    private static final int INDEX_MASK = (1 << PAGE_BITS) - 1;
    private static final long[] NO_SHARDS = {};
    private static final long UNKNOWN = -1;

    /** The shard ids of each page without their index, ascending. */
    private final int[] pageIds;
    /** Each value has the leader in its upper half and the epoch in its lower half. A page ends after its last known shard. */
    private final long[][] pages;

    private ShardTable(SortedMap<Integer, long[]> byId) {
        this.pageIds = byId.keySet().stream().mapToInt(Integer::intValue).toArray();
        this.pages = byId.values().toArray(long[][]::new);
    }

    /**
     * The leader of one shard.
     *
     * @param shard pool id * 65,536 + index in the pool
     * @param leader broker id, or {@link #NONE}
     */
    public record Entry(int shard, int leader, int leaderEpoch) {}

    /** Returns the leader's broker id, or {@link #NONE}. */
    public int leader(int shard) {
        return (int) (value(shard) >> 32);
    }

    /** Returns the leader epoch, or {@link #NONE} if the shard is unknown. */
    public int leaderEpoch(int shard) {
        return (int) value(shard);
    }

    private long value(int shard) {
        return value(page(shard >>> PAGE_BITS), shard & INDEX_MASK);
    }

    private long[] page(int id) {
        int at = Arrays.binarySearch(pageIds, id);
        return at < 0 ? NO_SHARDS : pages[at];
    }

    private static long value(long[] page, int index) {
        return index < page.length ? page[index] : UNKNOWN;
    }

    /** Returns the updated table, or this table if nothing changes. */
    public ShardTable with(Collection<Entry> updates) {
        SortedMap<Integer, long[]> changed = new TreeMap<>();
        for (Entry entry : updates) {
            int id = entry.shard() >>> PAGE_BITS;
            int index = entry.shard() & INDEX_MASK;
            long[] page = changed.getOrDefault(id, page(id));
            long known = value(page, index);
            long updated = ((long) entry.leader() << 32) | (entry.leaderEpoch() & 0xffffffffL);
            if (entry.leaderEpoch() >= (int) known && updated != known) {
                changed.put(id, copyWith(page, index, updated));
            }
        }
        if (changed.isEmpty()) {
            return this;
        }
        for (int at = 0; at < pages.length; at++) {
            changed.putIfAbsent(pageIds[at], pages[at]);
        }
        return new ShardTable(changed);
    }

    private static long[] copyWith(long[] page, int index, long value) {
        long[] copy = Arrays.copyOf(page, Math.max(page.length, index + 1));
        Arrays.fill(copy, page.length, copy.length, UNKNOWN);
        copy[index] = value;
        return copy;
    }
}
