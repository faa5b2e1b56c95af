package io.braid.broker.quota;

import io.braid.protocol.limit.TokenBucket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The quotas of the holders of signed tokens on this broker. Each holder has an hourly budget for topics and written bytes,
 * and a share of its issuer's rates. Thread-safe.
 */
public final class HolderQuotas {
    /** The part of an issuer's rate that one holder may use. */
    public static final int ISSUER_PERCENT = 25;

    /** Only issuers can name holders, so a holder cannot displace its own buckets. */
    static final int MAX_BUCKETS = 20_000;

    private static final double HOUR_SECONDS = 3600;

    /** A budget per hour, and the setting that raises it. */
    public record Budget(String setting, long perHour) {}

    /** The reason for a rejection, and the time after which a retry can succeed. */
    public record Excess(String message, long waitMs) {}

    private record BucketId(UUID holder, String limit) {}

    private final QuotaAccounts issuers;
    private final Budget topics;
    private final Budget bytes;
    /** Least recently used first; guarded by this. */
    private final Map<BucketId, TokenBucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

    public HolderQuotas(QuotaAccounts issuers, Budget topics, Budget bytes) {
        this.issuers = issuers;
        this.topics = topics;
        this.bytes = bytes;
    }

    public Holder of(String issuer, String clientId, String holder) {
        return new Holder(issuer, clientId, UUID.nameUUIDFromBytes(holder.getBytes(StandardCharsets.UTF_8)));
    }

    private synchronized long take(BucketId id, double amount, double rate, double burstSeconds) {
        TokenBucket bucket = buckets.computeIfAbsent(id, absent -> new TokenBucket(rate, burstSeconds));
        if (buckets.size() > MAX_BUCKETS) {
            buckets.remove(buckets.keySet().iterator().next());
        }
        return bucket.take(amount, rate, issuers.nowNs());
    }

    /** The quotas of one holder. The request that crosses a limit passes, and later ones fail until the debt is paid off. */
    public final class Holder {
        private final String issuer;
        private final String clientId;
        private final UUID id;

        private Holder(String issuer, String clientId, UUID id) {
            this.issuer = issuer;
            this.clientId = clientId;
            this.id = id;
        }

        /** Charges the creation or deletion of a topic, unless the holder is in debt. */
        public Optional<Excess> tryChangeTopic() {
            return tryTake(topics, QuotaKey.CONTROLLER_MUTATION_RATE, 1);
        }

        /** Charges a request body, unless the holder is in debt. */
        public Optional<Excess> tryWrite(long sizeBytes) {
            return tryTake(bytes, QuotaKey.PRODUCER_BYTE_RATE, sizeBytes);
        }

        public Optional<Excess> checkRead() {
            return checkShare(QuotaKey.CONSUMER_BYTE_RATE);
        }

        public void onRead(long sizeBytes) {
            takeShare(QuotaKey.CONSUMER_BYTE_RATE, sizeBytes);
        }

        /** Charges the records in a leader's response, even if a filter then discards them. */
        public void onResponse(ApiMessage response) {
            if (issuers.uses(QuotaKey.CONSUMER_BYTE_RATE)) {
                RequestUsage.fetchedBytes(response).ifPresent(this::onRead);
            }
        }

        private Optional<Excess> tryTake(Budget budget, QuotaKey key, long amount) {
            synchronized (HolderQuotas.this) {
                long waitMs = takeBudget(budget, 0);
                Optional<Excess> excess =
                        waitMs > 0 ? excess(budget.setting() + "=" + budget.perHour(), waitMs) : checkShare(key);
                if (excess.isEmpty()) {
                    takeBudget(budget, amount);
                    takeShare(key, amount);
                }
                return excess;
            }
        }

        private Optional<Excess> checkShare(QuotaKey key) {
            long waitMs = takeShare(key, 0);
            return waitMs > 0 ? excess(ISSUER_PERCENT + "% of its issuer's " + key.key(), waitMs) : Optional.empty();
        }

        private long takeBudget(Budget budget, long amount) {
            return take(
                    new BucketId(id, budget.setting()), (double) amount, budget.perHour() / HOUR_SECONDS, HOUR_SECONDS);
        }

        private long takeShare(QuotaKey key, long amount) {
            double rate = issuers.uses(key) ? issuers.of(key, issuer, clientId).rate() : Double.POSITIVE_INFINITY;
            return Double.isInfinite(rate)
                    ? 0
                    : take(
                            new BucketId(id, key.key()),
                            (double) amount,
                            rate * ISSUER_PERCENT / 100,
                            TokenBuckets.burstSeconds(key));
        }
    }

    private static Optional<Excess> excess(String limit, long waitMs) {
        return Optional.of(new Excess(
                "the holder of this token has exceeded " + limit + "; retry later, or raise that limit", waitMs));
    }
}
