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

    static final ShardTable EMPTY = new ShardTable(new int[0], new long[0][][]);

    private static final int POOL_SHIFT = 16;
    private static final int INDEX_MASK = 0xffff;
    private static final int PAGE_BITS = 6;
    private static final int PAGE = 1 << PAGE_BITS;
    private static final long UNKNOWN = -1;

    private final int[] pools; // ids, ascending
    /**
     * Indexed by position in {@code pools}, page, and index in the page. Each value has the leader in its upper half
     * and the epoch in its lower half. A page may be missing or short.
     */
    private final long[][][] pages;

    private ShardTable(int[] pools, long[][][] pages) {
        this.pools = pools;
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
        int pool = Arrays.binarySearch(pools, shard >>> POOL_SHIFT);
        int page = (shard & INDEX_MASK) >>> PAGE_BITS;
        if (pool < 0 || page >= pages[pool].length) {
            return UNKNOWN;
        }
        long[] values = pages[pool][page];
        int index = shard & (PAGE - 1);
        return values == null || index >= values.length ? UNKNOWN : values[index];
    }

    /** Returns the updated table, or this table if nothing changes. */
    public ShardTable with(Collection<Entry> updates) {
        Edit edit = new Edit(this);
        for (Entry entry : updates) {
            int known = edit.table.leaderEpoch(entry.shard());
            boolean older = entry.leaderEpoch() < known;
            boolean same = entry.leaderEpoch() == known && entry.leader() == edit.table.leader(entry.shard());
            if (!older && !same) {
                edit.put(entry);
            }
        }
        return edit.table;
    }

    /** A copy-on-write edit of a table. Parts that were already copied are modified in place. */
    private static final class Edit {
        private final ShardTable from;
        private ShardTable table;

        Edit(ShardTable from) {
            this.from = from;
            this.table = from;
        }

        void put(Entry entry) {
            int pool = own(entry.shard() >>> POOL_SHIFT);
            int page = (entry.shard() & INDEX_MASK) >>> PAGE_BITS;
            int index = entry.shard() & (PAGE - 1);
            long[][] of = table.pages[pool];
            if (page >= of.length) {
                of = Arrays.copyOf(of, page + 1);
                table.pages[pool] = of;
            }
            of[page] = own(of[page], original(entry.shard() >>> POOL_SHIFT, page), index);
            of[page][index] = ((long) entry.leader() << 32) | (entry.leaderEpoch() & 0xffffffffL);
        }

        /** Copies the pool if necessary and returns its position in the table. */
        private int own(int id) {
            if (table == from) {
                table = new ShardTable(from.pools, from.pages.clone());
            }
            int at = Arrays.binarySearch(table.pools, id);
            if (at < 0) {
                at = -at - 1;
                table = table.withPool(at, id);
            }
            if (table.pages[at] == from.pagesOf(id)) {
                table.pages[at] = table.pages[at].clone();
            }
            return at;
        }

        private long[] original(int pool, int page) {
            long[][] of = from.pagesOf(pool);
            return of == null || page >= of.length ? null : of[page];
        }

        /** Returns a writable page that is large enough for the index. */
        private static long[] own(long[] page, long[] original, int index) {
            int had = page == null ? 0 : page.length;
            if (index < had) {
                return page == original ? page.clone() : page;
            }
            long[] grown = new long[Math.min(PAGE, Math.max(index + 1, 2 * had))];
            if (page != null) {
                System.arraycopy(page, 0, grown, 0, had);
            }
            Arrays.fill(grown, had, grown.length, UNKNOWN);
            return grown;
        }
    }

    private long[][] pagesOf(int pool) {
        int at = Arrays.binarySearch(pools, pool);
        return at < 0 ? null : pages[at];
    }

    private ShardTable withPool(int place, int id) {
        int[] moreIds = new int[pools.length + 1];
        System.arraycopy(pools, 0, moreIds, 0, place);
        moreIds[place] = id;
        System.arraycopy(pools, place, moreIds, place + 1, pools.length - place);
        long[][][] morePages = new long[pages.length + 1][][];
        System.arraycopy(pages, 0, morePages, 0, place);
        morePages[place] = new long[0][];
        System.arraycopy(pages, place, morePages, place + 1, pages.length - place);
        return new ShardTable(moreIds, morePages);
    }
}
