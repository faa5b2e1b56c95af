package io.braid.broker.quota;

/** Hears what clients use of their quotas. Called by any thread, for each request: must be quick. */
@FunctionalInterface
public interface QuotaListener {

    /**
     * Something was used.
     *
     * @param holder whose quota it is: {@code client-id=app,user=alice}, {@code topic-prefix=shop.}
     * @param quota Kafka's key
     * @param amount in the quota's unit
     * @param rate that the quota allows a second
     * @param waitMs for how long the client is told to wait, for this quota
     */
    void used(String holder, String quota, double amount, double rate, int waitMs);
}
