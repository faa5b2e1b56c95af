package io.braid.broker.quota;

/**
 * Tracks usage against a rate limit. Unused quota accumulates up to a burst; usage beyond that becomes debt, which is
 * paid off at the rate. Not thread-safe.
 */
final class TokenBucket {
    private final double burstSeconds;
    private double debt; // negative while quota is saved up
    private double rate;
    private long lastNs;

    /** Creates a full bucket that holds {@code burstSeconds} seconds' worth of quota. */
    TokenBucket(double rate, double burstSeconds, long nowNs) {
        this.rate = rate;
        this.burstSeconds = burstSeconds;
        this.debt = -rate * burstSeconds;
        this.lastNs = nowNs;
    }

    /**
     * Charges an amount, even if that causes debt. A negative amount is a refund.
     *
     * @param newRate per second; it also applies to the existing debt
     * @return milliseconds until the debt is paid off; 0 if there is none
     */
    long take(double amount, double newRate, long nowNs) {
        pay(Math.max(rate, newRate), nowNs); // the time of a change is unknown, so the client gets the higher rate
        rate = newRate;
        double full = -rate * burstSeconds;
        debt = Math.max(full, Math.max(full, debt) + amount);
        return debt <= 0 ? 0 : (long) Math.ceil(debt / rate * 1000);
    }

    /** Returns whether the bucket is in the same state as a new one. */
    boolean isFull(long nowNs) {
        pay(rate, nowNs);
        return debt <= -rate * burstSeconds;
    }

    private void pay(double atRate, long nowNs) {
        if (nowNs - lastNs > 0) { // threads read the clock before they reach the bucket
            debt = Math.max(-atRate * burstSeconds, debt - atRate * (nowNs - lastNs) / 1e9);
            lastNs = nowNs;
        }
    }
}
