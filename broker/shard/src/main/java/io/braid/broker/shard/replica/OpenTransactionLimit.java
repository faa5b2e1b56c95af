package io.braid.broker.shard.replica;

import io.braid.log.table.TransactionTable;
import io.braid.protocol.Principal;
import io.braid.protocol.invariant.Invariants;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Limits the open transactions on this broker, counted once per partition, because their partitions cannot be evicted
 * from memory. Only a client's first batch of a transaction in a partition is checked; recovery, replication and
 * markers never are. Thread-safe.
 *
 * <p>The last fifth of the limit is a reserve, in which each user has a small allowance, so one user cannot stop the transactions of
 * others. ANONYMOUS is exempt, because it represents all clients of a cluster without authentication.
 */
public final class OpenTransactionLimit {
    /** The heap usage of a transaction in one partition, with the rows of the partition and the producer. */
    private static final int BYTES = 200;

    /** Open transactions may fill half of the state budget. */
    private static final int BUDGET_SHARE = 2;

    /** The limit for small budgets; it takes 1 MB. */
    private static final long MIN_LIMIT = 5_000;

    private static final int RESERVE_START_PERCENT = 80;

    /** The part of the limit that one user may hold in the reserve. */
    public static final int ALLOWANCE_PERCENT = 2;

    private record Transaction(int row, long producerId) {}

    private final Map<Principal, Long> reservedByUser = new ConcurrentHashMap<>();
    private final AtomicLong open = new AtomicLong();
    private final LongAdder rejections = new LongAdder();
    private volatile long limit = Long.MAX_VALUE;

    /** Derives the limit from the size of the node's state budget. */
    public void onBudget(long budgetBytes) {
        limit = Math.max(MIN_LIMIT, budgetBytes / BUDGET_SHARE / BYTES);
    }

    /** Returns the smallest state budget that admits the transactions that are open now. */
    public long requiredBudgetBytes() {
        return open.get() * BYTES * BUDGET_SHARE;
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
        private final Map<Transaction, Principal> reserved = new HashMap<>();
        private long counted;

        private Account() {}

        /** Counts one more transaction, or returns false if there is no room for it. */
        boolean tryAdd(Principal user, int row, long producerId) {
            boolean inReserve = open.get() >= limit / 100 * RESERVE_START_PERCENT && !user.equals(Principal.ANONYMOUS);
            if (open.get() >= limit
                    || (inReserve && reservedByUser.getOrDefault(user, 0L) >= limit / 100 * ALLOWANCE_PERCENT)) {
                rejections.increment();
                return false;
            }
            if (inReserve && reserved.putIfAbsent(new Transaction(row, producerId), user) == null) {
                reservedByUser.merge(user, 1L, Long::sum);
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
        public void update(TransactionTable transactions) {
            if (transactions.openCount() != counted && !reserved.isEmpty()) {
                release(one -> transactions.firstOffset(one.row(), one.producerId()) < 0);
            }
            recount(transactions.openCount());
        }

        /** Releases all transactions, because the shard is closed. */
        public void clear() {
            release(one -> true);
            recount(0);
        }

        private void release(Predicate<Transaction> ended) {
            for (Transaction one : reserved.keySet().stream().filter(ended).toList()) {
                reservedByUser.computeIfPresent(reserved.remove(one), (user, count) -> count > 1 ? count - 1 : null);
            }
        }

        private void recount(long count) {
            if (count != counted) {
                Invariants.expect(
                        open.addAndGet(count - counted) >= 0, "the number of open transactions is not negative");
                counted = count;
            }
        }

        String rejection() {
            return "this broker has reached its limit of " + limit
                    + " partitions with open transactions, or your share of it; end"
                    + " transactions sooner, write to fewer partitions in each, or raise state.cache.heap.percent";
        }
    }
}
