package io.braid.broker.quota;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.quota.ClientQuotas.Quota;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The current quotas, and how much of them each entity has used on this broker. An entity that exceeds its rate is
 * <em>in debt</em>; debt is measured as the time needed to pay it off at that rate. Thread-safe.
 */
public final class QuotaAccounts {
    /** A consumer gets records up to this debt, so that consumers that share a quota rarely get empty responses. */
    static final long READ_TOLERANCE_MS = 1_000;

    private final LongSupplier clockNs;
    private final TokenBuckets buckets;
    private volatile ClientQuotas quotas = ClientQuotas.NONE;
    private long version = Long.MIN_VALUE; // of the latest image; guarded by this

    /** @param clockNs as {@link System#nanoTime} */
    public QuotaAccounts(LongSupplier clockNs, QuotaListener listener) {
        this.clockNs = clockNs;
        this.buckets = new TokenBuckets(listener, TokenBuckets.MAX_BUCKETS, clockNs.getAsLong());
    }

    /** Applies the quotas of a newer image; {@code changes} is empty if they are unknown. */
    public synchronized void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        if (image.version() <= version) {
            return;
        }
        if (changes.map(ImageChanges::configsChanged).orElse(true)) {
            quotas = ClientQuotas.of(image);
        }
        version = image.version();
    }

    /** Returns whether an address may open another connection now, and charges the connection if so. */
    public boolean admits(InetAddress address) {
        String host = address.getHostAddress();
        Optional<Quota> quota = quotas.ofAddress(host);
        if (quota.isEmpty()) {
            return true;
        }
        boolean free = buckets.takeIfFree(QuotaKey.CONNECTION_CREATION_RATE, quota.get(), host, 1, nowNs());
        buckets.report(QuotaKey.CONNECTION_CREATION_RATE, quota.get(), free ? 1 : 0, 0);
        return free;
    }

    /** Returns the quota of the client that sent a fetch. A response holds at most one second's worth of bytes. */
    public ReadQuota readQuota(RequestContext fetch) {
        return readQuota(fetch.principal().name(), fetch.clientId());
    }

    public ReadQuota readQuota(String user, String clientId) {
        if (!uses(QuotaKey.CONSUMER_BYTE_RATE)) {
            return ReadQuota.NONE;
        }
        Account account = of(QuotaKey.CONSUMER_BYTE_RATE, user, clientId);
        return new ReadQuota() {
            @Override
            public int throttleTimeMs() {
                return (int) Math.min(account.debtMs(), RequestUsage.MAX_FIXED_WAIT_MS);
            }

            @Override
            public int allowedBytes() {
                return account.debtMs() > READ_TOLERANCE_MS ? 0 : (int) Math.ceil(account.rate());
            }

            @Override
            public void charge(long bytes) {
                account.charge((double) bytes);
            }
        };
    }

    /** Returns whether a quota applies to a client's reads. */
    public boolean limitsReads(Caller caller) {
        return limits(QuotaKey.REQUEST_PERCENTAGE, caller) || limits(QuotaKey.CONSUMER_BYTE_RATE, caller);
    }

    /** Returns whether a quota applies to a client's writes to a topic. */
    public boolean limitsWrites(Caller caller, ClusterImage image, String topic) {
        QuotaKey rate = QuotaKey.PRODUCER_BYTE_RATE;
        return limits(QuotaKey.REQUEST_PERCENTAGE, caller)
                || limits(rate, caller)
                || (uses(rate)
                        && image.topicLimits().of(topic).stream()
                                .anyMatch(prefix -> prefix.limits().get(rate.key()) != null));
    }

    private boolean limits(QuotaKey key, Caller caller) {
        return find(quotas, key, caller.principal().name(), caller.clientId()).isPresent();
    }

    /** A default quota must not limit the sessions of all MQTT clients together. */
    private static Optional<Quota> find(ClientQuotas all, QuotaKey key, String user, String clientId) {
        return user.equals(Principal.MQTT_NODE.name()) ? Optional.empty() : all.of(key, user, clientId);
    }

    boolean isEmpty() {
        return quotas.isEmpty();
    }

    /** Returns whether any holder has a quota of this kind. */
    boolean uses(QuotaKey key) {
        return quotas.uses(key);
    }

    long nowNs() {
        return clockNs.getAsLong();
    }

    Account of(QuotaKey key, RequestContext request) {
        return of(key, request.principal().name(), request.clientId());
    }

    Account of(QuotaKey key, String user, String clientId) {
        return new Account(key, user, all -> find(all, key, user, clientId));
    }

    Account ofPrefix(String prefix) {
        return new Account(QuotaKey.PRODUCER_BYTE_RATE, prefix, all -> all.ofPrefix(prefix));
    }

    /**
     * One kind of quota of one client or prefix. Tracks changes to the quota, and charges nothing while none is set.
     */
    final class Account {
        private final QuotaKey key;
        private final String owner;
        private final Function<ClientQuotas, Optional<Quota>> lookup;
        private volatile Resolved resolved = new Resolved(ClientQuotas.NONE, Optional.empty());

        private Account(QuotaKey key, String owner, Function<ClientQuotas, Optional<Quota>> lookup) {
            this.key = key;
            this.owner = owner;
            this.lookup = lookup;
        }

        private Optional<Quota> quota() {
            ClientQuotas current = quotas;
            Resolved last = resolved;
            if (last.from() != current) {
                last = new Resolved(current, lookup.apply(current));
                resolved = last;
            }
            return last.quota();
        }

        /** Returns the amount allowed per second, which is infinite without a quota. */
        double rate() {
            return quota().map(Quota::rate).orElse(Double.POSITIVE_INFINITY);
        }

        /** Charges an amount, or refunds a negative one. Returns the milliseconds until the debt is paid off. */
        long charge(double amount) {
            return quota().map(quota -> buckets.take(key, quota, owner, amount, nowNs()))
                    .orElse(0L);
        }

        /** See {@link TokenBuckets#takeUnlessInDebt}. */
        long chargeUnlessInDebt(double amount) {
            return quota().map(quota -> buckets.takeUnlessInDebt(key, quota, owner, amount, nowNs()))
                    .orElse(0L);
        }

        long debtMs() {
            return charge(0);
        }

        /** Reports to the metrics what a request has used, and returns its wait as a throttle time. */
        int report(double amount, long waitMs) {
            int throttleMs = (int) Math.min(Integer.MAX_VALUE, waitMs);
            quota().ifPresent(quota -> buckets.report(key, quota, amount, throttleMs));
            return throttleMs;
        }
    }

    private record Resolved(ClientQuotas from, Optional<Quota> quota) {}
}
