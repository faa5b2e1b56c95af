package io.braid.broker.coordinator;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.protocol.limit.LogLimiter;
import io.braid.protocol.memory.MemoryShare;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory budget that all coordinator partitions of a node share. Each partition reports to it through a
 * {@link MemoryAccount}. Thread-safe.
 *
 * <ul>
 * <li>The last part of the budget is the reserve. Until usage reaches it, any request may add state.
 * <li>Within the reserve, each user may add a fixed amount of state, the allowance. The log does not record who
 *     owns state, so only this growth is attributed to users, in memory, until the reserve is free again.
 * <li>Beyond the budget, only {@link Growth#EXISTING} state may grow, by up to a second allowance per user.
 * <li>The ceiling is the hard limit: no state grows beyond it, and partitions stop loading when they reach it.
 * </ul>
 */
public final class CoordinatorMemory {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorMemory.class);

    /** The size of the reserve, in percent of the budget. */
    public static final int RESERVE_PERCENT = 20;

    /** The state that one user may add within the reserve, in percent of the budget. */
    public static final int ALLOWANCE_PERCENT = 2;

    /** The memory limit for uncommitted records, in percent of the budget. */
    public static final int QUEUE_PERCENT = 25;

    private static final long LOG_INTERVAL_MS = 10_000;
    private static final int LOGGED_KEY_LENGTH = 100;
    private static final String ANONYMOUS = KafkaPrincipal.ANONYMOUS.toString();

    /** The reason for which a request needs memory. */
    public enum Growth {
        /** A new group, member, offset or transactional id. */
        NEW,
        /** The normal work of an admitted client, such as a rebalance or a transaction. */
        EXISTING
    }

    /** The bytes of state that a user has added since the reserve was last free. */
    static final class Share {
        final String user;
        final AtomicLong bytes = new AtomicLong();

        private Share(String user) {
            this.user = user;
        }
    }

    private final long budget;
    private volatile LongSupplier available;
    private final long ceiling;
    private final boolean limitsAnonymous;
    private final Map<String, Share> shares = new ConcurrentHashMap<>();
    private final AtomicLong rejections = new AtomicLong();
    private final LogLimiter warnings = new LogLimiter(LOG_INTERVAL_MS);

    // Byte totals over all accounts. A loading partition may still be dropped, so it does not count against the
    // budget.
    final AtomicLong active = new AtomicLong();
    final AtomicLong loading = new AtomicLong();
    final AtomicLong queued = new AtomicLong();
    final AtomicInteger oversized = new AtomicInteger();
    final AtomicInteger unloaded = new AtomicInteger();

    /**
     * @param limitsAnonymous whether the allowance applies to ANONYMOUS; false without an authorizer, where that
     *     principal represents all clients
     */
    public CoordinatorMemory(long budgetBytes, long ceilingBytes, boolean limitsAnonymous) {
        this.budget = budgetBytes;
        this.available = () -> budgetBytes;
        this.ceiling = Math.max(budgetBytes, ceilingBytes);
        this.limitsAnonymous = limitsAnonymous;
    }

    /** Creates the budget of a node from its settings. */
    public static CoordinatorMemory of(MemoryPlan plan) {
        return new CoordinatorMemory(
                plan.bytes(MemoryShare.COORDINATORS),
                plan.bytes(MemoryShare.STORED_COORDINATORS),
                !plan.values().get(AccessKeys.AUTHORIZER).isEmpty());
    }

    /** Creates a budget that rejects nothing. */
    public static CoordinatorMemory unlimited() {
        return new CoordinatorMemory(Long.MAX_VALUE / 100, Long.MAX_VALUE / 100, false);
    }

    /** Creates an empty account. */
    public MemoryAccount open() {
        return new MemoryAccount(this);
    }

    public long budgetBytes() {
        return budget;
    }

    /** Sets the limit for new state, which is below the budget while other state of the node needs the heap. */
    public void limitTo(LongSupplier bytes) {
        available = bytes;
    }

    long availableBytes() {
        return available.getAsLong();
    }

    public long ceilingBytes() {
        return ceiling;
    }

    /** Returns the estimated size of all state, including partitions that are loading. */
    public long usedBytes() {
        return active.get() + loading.get();
    }

    /** Returns the number of partitions that are unavailable because their state does not fit under the ceiling. */
    public int unloadedPartitions() {
        return unloaded.get();
    }

    /** Returns the number of groups with unassigned partitions because a pattern's matches or an assignment did not fit. */
    public int oversizedGroups() {
        return oversized.get();
    }

    /** Returns the number of times that a request for more memory was rejected. */
    public long rejections() {
        return rejections.get();
    }

    /** Returns whether the state has reached the reserve. */
    public boolean isNearlyFull() {
        return active.get() > reserveStart();
    }

    /** Returns whether the user may add {@code bytes} without using any of its allowance. */
    boolean isFree(String user, long bytes) {
        long used = active.get();
        if (used <= reserveStart() && !shares.isEmpty()) {
            shares.clear();
        }
        boolean exempt = !limitsAnonymous && user.equals(ANONYMOUS);
        return used + bytes <= (exempt ? available.getAsLong() : reserveStart());
    }

    /** Returns whether growth that counts against the user's allowance fits both it and the node's limit. */
    boolean fits(String user, long bytes, Growth growth) {
        Share share = shares.get(user);
        long charged = bytes + (share == null ? 0 : share.bytes.get());
        long limit = available.getAsLong();
        long allowance = limit * ALLOWANCE_PERCENT / 100;
        return growth == Growth.NEW
                ? active.get() + bytes <= limit && charged <= allowance
                : active.get() + bytes <= ceiling && charged <= 2 * allowance;
    }

    Share share(String user) {
        return shares.computeIfAbsent(user, Share::new);
    }

    /** Returns false for a share from before the reserve was last free. */
    boolean isCurrent(Share share) {
        return share.equals(shares.get(share.user));
    }

    long queueLimitBytes() {
        return budget * QUEUE_PERCENT / 100;
    }

    void onRejected(String key, String user, long bytes, long nowMs) {
        long count = rejections.incrementAndGet();
        if (warnings.tryAcquire(nowMs)) {
            LOG.warn(
                    "event=coordinator_memory_exhausted id={} user={} requested_bytes={} used_bytes={} budget_bytes={}"
                            + " rejections={} action=\"delete unused groups, or raise the heap or {}\"",
                    key.substring(0, Math.min(key.length(), LOGGED_KEY_LENGTH)),
                    user,
                    bytes,
                    active.get(),
                    available.getAsLong(),
                    count,
                    CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name());
        }
    }

    private long reserveStart() {
        long limit = available.getAsLong();
        return limit - limit * RESERVE_PERCENT / 100;
    }
}
