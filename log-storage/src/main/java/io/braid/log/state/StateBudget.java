package io.braid.log.state;

import io.braid.protocol.invariant.Invariants;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The one memory budget for all state that a node keeps in runs: cached rows, changes that have not been flushed to a
 * run, the indexes of unsealed segments, and the indexes of the runs. Each owner of such state has an {@link Account},
 * and asks it whether to flush or evict. Thread-safe.
 *
 * <p>Unflushed changes may use a quarter of the budget, which also limits the replay after a crash. The indexes of runs
 * may use another quarter, and the blocks of key indexes an eighth. Cached rows get whatever is left.
 *
 * <p>When unflushed changes exceed three quarters of the state budget, each shard that holds more than its part of the
 * last quarter flushes. Until then, its appends wait for up to 10 s, and as a follower it drops fetched entries but
 * applies their commit LSN. A shard waits only for its own flush, so two brokers never wait for each other's commits.
 */
public final class StateBudget {
    private static final int UNFLUSHED_SHARE = 4;
    private static final int INDEX_SHARE = 4;
    private static final int BLOCK_SHARE = 8;

    /** Eviction frees this fraction of the budget beyond the excess, so that it does not run on every append. */
    private static final int HEADROOM_SHARE = 256;

    /** An account updates the totals only when it has changed by this fraction of the budget. */
    private static final int PRECISION = 1 << 14;

    private final List<Account> accounts = new CopyOnWriteArrayList<>();
    private final GroupIndexCache indexes = new GroupIndexCache(() -> limitBytes() / INDEX_SHARE);
    private final GroupIndexCache blocks = new GroupIndexCache(() -> limitBytes() / BLOCK_SHARE);
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong unflushed = new AtomicLong();
    private final AtomicLong beingFlushed = new AtomicLong();
    private final LongAdder loads = new LongAdder();
    private volatile long limitBytes;

    public StateBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public void limitTo(long bytes) {
        limitBytes = bytes;
    }

    public long usedBytes() {
        return held.get() + indexes.bytes() + blocks.bytes();
    }

    /** Returns the part of {@link #usedBytes} that only a flush can free. */
    public long unflushedBytes() {
        return unflushed.get();
    }

    /** Returns whether flushing has fallen so far behind that writers must wait for it. */
    public boolean isFlushBehind() {
        return unflushed.get() > limitBytes - limitBytes / INDEX_SHARE;
    }

    /** Counts a row that was read from a run because it was not cached. */
    public void onLoaded() {
        loads.increment();
    }

    public long loads() {
        return loads.sum();
    }

    public GroupIndexCache indexes() {
        return indexes;
    }

    /** Returns the cache of the decoded blocks of key indexes. */
    public GroupIndexCache blocks() {
        return blocks;
    }

    public Account open() {
        Account account = new Account();
        accounts.add(account);
        return account;
    }

    /** The memory of one owner. Used by the owner's thread. */
    public final class Account implements AutoCloseable {
        private volatile long heldBytes;
        private volatile long unflushedBytes;
        private volatile boolean flushing;
        private volatile boolean evictable = true;

        private Account() {}

        /**
         * Reports the owner's memory.
         *
         * @param nowHeld all of its memory
         * @param nowUnflushed the part that only a flush can free
         * @param nowFlushing whether it is already flushing, or cannot flush
         * @param nowEvictable false if its last attempt to evict found nothing
         */
        public void report(long nowHeld, long nowUnflushed, boolean nowFlushing, boolean nowEvictable) {
            long precision = limitBytes / PRECISION;
            if (Math.abs(nowHeld - heldBytes) > precision
                    || Math.abs(nowUnflushed - unflushedBytes) > precision
                    || nowFlushing != flushing
                    || nowEvictable != evictable) {
                set(nowHeld, nowUnflushed, nowFlushing);
                evictable = nowEvictable;
            }
        }

        private void set(long nowHeld, long nowUnflushed, boolean nowFlushing) {
            Invariants.expect(nowHeld >= 0 && nowUnflushed >= 0, "the memory of a shard's state is not negative");
            held.addAndGet(nowHeld - heldBytes);
            unflushed.addAndGet(nowUnflushed - unflushedBytes);
            beingFlushed.addAndGet((nowFlushing ? nowUnflushed : 0) - (flushing ? unflushedBytes : 0));
            heldBytes = nowHeld;
            unflushedBytes = nowUnflushed;
            flushing = nowFlushing;
        }

        /**
         * Returns whether this owner's writers must wait for its flush: the node's flushes are behind, and this owner
         * holds more than its part of the remaining budget. Its next flush ends the wait. A writer therefore never
         * depends on another owner, whose flush may in turn be waiting for a commit.
         */
        public boolean isFlushBehind() {
            return StateBudget.this.isFlushBehind()
                    && unflushedBytes > limitBytes / Math.min(PRECISION, INDEX_SHARE * Math.max(1, accounts.size()));
        }

        /** Returns whether the node has too many unflushed changes and this owner is among the largest holders. */
        public boolean shouldFlush() {
            if (!flushing && isFlushBehind()) {
                return true;
            }
            if (flushing
                    || unflushedBytes == 0
                    || unflushed.get() - beingFlushed.get() <= limitBytes / UNFLUSHED_SHARE) {
                return false;
            }
            for (Account other : accounts) {
                if (!other.flushing && other.unflushedBytes - other.unflushedBytes / 4 > unflushedBytes) {
                    return false;
                }
            }
            return true;
        }

        /** Returns how much this owner should evict: 0 unless the node is over budget and it holds more than most. */
        public long excessBytes() {
            long excess = usedBytes() - limitBytes;
            if (excess <= 0) {
                return 0;
            }
            long total = 0;
            int holders = 0;
            for (Account other : accounts) {
                if (other.evictable && other.heldBytes > 0) {
                    total += other.heldBytes;
                    holders++;
                }
            }
            return heldBytes * holders < total ? 0 : (excess + limitBytes / HEADROOM_SHARE) / Math.max(1, holders / 4);
        }

        @Override
        public void close() {
            accounts.remove(this);
            set(0, 0, false);
        }
    }
}
