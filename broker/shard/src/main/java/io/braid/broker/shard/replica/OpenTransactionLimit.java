package io.braid.broker.shard.replica;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the open transactions on this broker, counted once per partition, because their partitions cannot be evicted
 * from memory. Only a client's first batch of a transaction in a partition is checked; recovery, replication and
 * markers never are. Thread-safe.
 */
public final class OpenTransactionLimit {
    /** The heap usage of a transaction in one partition, with the rows of the partition and the producer. */
    private static final int BYTES = 200;

    /** Open transactions may fill half of the state budget. */
    private static final int BUDGET_SHARE = 2;

    /** The limit for small budgets; it takes 1 MB. */
    private static final long MIN_LIMIT = 5_000;

    private final AtomicLong open = new AtomicLong();
    private final LongAdder rejections = new LongAdder();
    private volatile long limit = Long.MAX_VALUE;

    /** Derives the limit from the size of the node's state budget. */
    public void onBudget(long budgetBytes) {
        limit = Math.max(MIN_LIMIT, budgetBytes / BUDGET_SHARE / BYTES);
    }

    public long limit() {
        return limit;
    }

    /** Returns the number of batches that were rejected so far. */
    public long rejections() {
        return rejections.sum();
    }

    public Account open() {
        return new Account();
    }

    /** The open transactions of one shard. Owned by the shard thread. */
    public final class Account {
        private long counted;

        private Account() {}

        /** Counts one more transaction, or returns false if there is no room for it. */
        boolean tryAdd() {
            if (open.get() >= limit) {
                rejections.increment();
                return false;
            }
            recount(counted + 1);
            return true;
        }

        /** Counts copied transactions. They may fill only half of the limit, so that they leave room for local ones. */
        boolean tryAddCopied(int count) {
            if (open.get() + count > limit / 2) {
                return false;
            }
            recount(counted + count);
            return true;
        }

        /** Replaces the running count, which misses replicated and ended transactions. */
        public void recount(long count) {
            if (count != counted) {
                open.addAndGet(count - counted);
                counted = count;
            }
        }

        String rejection() {
            return "this broker has reached its limit of " + limit + " partitions with open transactions; end"
                    + " transactions sooner, write to fewer partitions in each, or raise state.cache.heap.percent";
        }
    }
}
