package io.braid.broker.quota;

/** Observes quota usage. Called from any thread for every request, so it must be fast. */
@FunctionalInterface
public interface QuotaListener {

    /**
     * Reports usage.
     *
     * @param holder the quota's entity, such as {@code client-id=app,user=alice} or {@code topic-prefix=shop.}
     * @param quota Kafka's key
     * @param amount the usage, in the quota's unit
     * @param rate the limit per second
     * @param waitMs the throttle time due to this quota
     */
    void used(String holder, String quota, double amount, double rate, int waitMs);
}
