package io.braid.client.routing;

import java.util.Arrays;
import java.util.Collection;

/**
 * The leaders of the shards that hold the topics in use. Each shard takes 8 bytes, and only pages that contain a known
 * shard are allocated. Immutable; an updated table shares the unchanged pages.
 *
 * <p>A leader epoch never decreases, so an update with an older epoch is ignored.
 */
public final class ShardTable {
    /** Indicates that a shard has no leader or is unknown. */
    public static final int NONE = -1;

    static final ShardTable EMPTY = new ShardTable(new int[0], new long[0][]);

    private static final int PAGE_BITS = 6;
    private static final int INDEX_MASK = (1 << PAGE_BITS) - 1;
    private static final long[] NO_SHARDS = {};
    private static final long UNKNOWN = -1;

    /** The shard ids of each page without their index, ascending. */
    private final int[] pageIds;
    /** Each value has the leader in its upper half and the epoch in its lower half. A page ends after its last known shard. */
    private final long[][] pages;

    private ShardTable(int[] pageIds, long[][] pages) {
        this.pageIds = pageIds;
        this.pages = pages;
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
        int at = Arrays.binarySearch(pageIds, shard >>> PAGE_BITS);
        int index = shard & INDEX_MASK;
        return at >= 0 && index < pages[at].length ? pages[at][index] : UNKNOWN;
    }

    /** Returns the updated table, or this table if nothing changes. */
    public ShardTable with(Collection<Entry> updates) {
        ShardTable table = this;
        for (Entry entry : updates) {
            long known = table.value(entry.shard());
            long updated = ((long) entry.leader() << 32) | (entry.leaderEpoch() & 0xffffffffL);
            if (entry.leaderEpoch() < (int) known || updated == known) {
                continue;
            }
            int id = entry.shard() >>> PAGE_BITS;
            int at = Arrays.binarySearch(table.pageIds, id);
            if (at < 0) {
                at = -at - 1;
                table = table.withEmptyPage(at, id);
            } else if (table == this) {
                table = new ShardTable(pageIds, pages.clone());
            }
            table.pages[at] = copyWith(table.pages[at], entry.shard() & INDEX_MASK, updated);
        }
        return table;
    }

    private ShardTable withEmptyPage(int at, int id) {
        int[] moreIds = Arrays.copyOf(pageIds, pageIds.length + 1);
        long[][] morePages = Arrays.copyOf(pages, pages.length + 1);
        System.arraycopy(pageIds, at, moreIds, at + 1, pageIds.length - at);
        System.arraycopy(pages, at, morePages, at + 1, pages.length - at);
        moreIds[at] = id;
        morePages[at] = NO_SHARDS;
        return new ShardTable(moreIds, morePages);
    }

    private static long[] copyWith(long[] page, int index, long value) {
        long[] copy = Arrays.copyOf(page, Math.max(page.length, index + 1));
        Arrays.fill(copy, page.length, copy.length, UNKNOWN);
        copy[index] = value;
        return copy;
    }
}
