package io.braid.broker.quota;

import io.braid.broker.quota.ClientQuotas.Quota;
import io.braid.protocol.limit.TokenBucket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * The token buckets of all quota holders (the entities that quotas apply to). Clients choose their ids, so the table is
 * bounded. Only full buckets are removed, so no debt is ever forgiven. While the table has no room, the new holders
 * that belong to one user share an overflow bucket. Thread-safe.
 */
public final class TokenBuckets {
    /** The maximum number of holders with a dedicated bucket. */
    public static final int MAX_BUCKETS = 50_000;

    private static final int MAX_NAME_LENGTH = 160;
    private static final int OVERFLOW_BUCKETS = 1024;
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Kafka's default: controller.quota.window.num samples of one second each. */
    private static final double MUTATION_BURST_SECONDS = 11;

    private static final double BURST_SECONDS = 1;

    private record Id(QuotaKey key, String holder) implements Comparable<Id> {
        private static final Comparator<Id> ORDER =
                Comparator.comparing(Id::holder).thenComparing(Id::key);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(Id other) {
            return ORDER.compare(this, other);
        }
    }

    private final Map<Id, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final QuotaListener listener;
    private final int maxBuckets;
    private final AtomicLong nextSweepNs;

    TokenBuckets(QuotaListener listener, int maxBuckets, long nowNs) {
        this.listener = listener;
        this.maxBuckets = maxBuckets;
        this.nextSweepNs = new AtomicLong(nowNs);
    }

    /**
     * See {@link TokenBucket#take}.
     *
     * @param owner the user or address that selects the overflow bucket
     */
    long take(QuotaKey key, Quota quota, String owner, double amount, long nowNs) {
        return update(key, quota, owner, nowNs, bucket -> bucket.take(amount, quota.rate(), nowNs));
    }

    /** Charges an amount and returns 0, unless there is debt already: then returns the milliseconds to pay it off. */
    long takeUnlessInDebt(QuotaKey key, Quota quota, String owner, double amount, long nowNs) {
        return update(key, quota, owner, nowNs, bucket -> {
            long waitMs = bucket.take(0, quota.rate(), nowNs);
            if (waitMs == 0) {
                bucket.take(amount, quota.rate(), nowNs);
            }
            return waitMs;
        });
    }

    /** Charges an amount only if that causes no debt, and returns whether it did. */
    boolean takeIfFree(QuotaKey key, Quota quota, String owner, double amount, long nowNs) {
        long waitMs = update(key, quota, owner, nowNs, bucket -> {
            long afterMs = bucket.take(amount, quota.rate(), nowNs);
            if (afterMs > 0) {
                bucket.take(-amount, quota.rate(), nowNs);
            }
            return afterMs;
        });
        return waitMs == 0;
    }

    /** Reports use to the metrics. */
    void report(QuotaKey key, Quota quota, double amount, int waitMs) {
        if (amount > 0 || waitMs > 0) {
            listener.used(name(quota), key.key(), amount, quota.rate(), waitMs);
        }
    }

    int size() {
        return buckets.size();
    }

    /** Runs the action under the map's lock, so that a sweep cannot remove the bucket meanwhile. */
    private long update(QuotaKey key, Quota quota, String owner, long nowNs, ToLongFunction<TokenBucket> action) {
        long[] result = new long[1];
        buckets.compute(id(key, quota, owner, nowNs), (id, known) -> {
            TokenBucket bucket = known != null ? known : new TokenBucket(quota.rate(), burstSeconds(key)).at(nowNs);
            result[0] = action.applyAsLong(bucket);
            return bucket;
        });
        return result[0];
    }

    static double burstSeconds(QuotaKey key) {
        return key == QuotaKey.CONTROLLER_MUTATION_RATE ? MUTATION_BURST_SECONDS : BURST_SECONDS;
    }

    private Id id(QuotaKey key, Quota quota, String owner, long nowNs) {
        Id own = new Id(key, name(quota));
        if (buckets.containsKey(own) || quota.holder().holder() == QuotaKey.Holder.TOPIC_PREFIX) {
            return own; // only administrators create prefix quotas
        }
        if (buckets.size() >= maxBuckets) {
            sweep(nowNs);
        }
        Id overflow = new Id(key, "overflow " + Math.floorMod(owner.hashCode(), OVERFLOW_BUCKETS) + " " + quota.rate());
        // A holder leaves the overflow bucket only after its debt there is paid off.
        return removeIfFull(overflow, nowNs) && buckets.size() < maxBuckets ? own : overflow;
    }

    private void sweep(long nowNs) {
        long dueNs = nextSweepNs.get();
        if (nowNs - dueNs >= 0 && nextSweepNs.compareAndSet(dueNs, nowNs + SWEEP_INTERVAL_NS)) {
            buckets.keySet().forEach(id -> removeIfFull(id, nowNs));
        }
    }

    /** Returns whether the bucket is absent afterwards. */
    private boolean removeIfFull(Id id, long nowNs) {
        return buckets.computeIfPresent(id, (same, bucket) -> bucket.isFull(nowNs) ? null : bucket) == null;
    }

    /** Returns the holder's name; a digest replaces the end of a long one. */
    private static String name(Quota quota) {
        String name = quota.holder().text();
        if (name.length() <= MAX_NAME_LENGTH) {
            return name;
        }
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return name.substring(0, MAX_NAME_LENGTH) + "#" + HexFormat.of().formatHex(digest, 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JVM has no SHA-256", e);
        }
    }
}
