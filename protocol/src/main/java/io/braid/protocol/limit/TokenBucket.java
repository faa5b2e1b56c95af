package io.braid.protocol.limit;

/**
 * Tracks usage against a rate limit. Unused quota accumulates up to a burst; usage beyond that becomes debt, which is
 * paid off at the rate. Not thread-safe.
 */
public final class TokenBucket {
    private final double burstSeconds;
    private double debt; // negative while quota is saved up
    private double rate;
    private long lastNs;
    private boolean started;

    /** Creates a full bucket that holds {@code burstSeconds} seconds' worth of quota. */
    public TokenBucket(double rate, double burstSeconds) {
        this.rate = rate;
        this.burstSeconds = burstSeconds;
        this.debt = -rate * burstSeconds;
    }

    /**
     * Charges an amount, even if that causes debt. A negative amount is a refund.
     *
     * @param newRate per second; it also applies to the existing debt
     * @return milliseconds until the debt is paid off; 0 if there is none
     */
    public long take(double amount, double newRate, long nowNs) {
        pay(Math.max(rate, newRate), nowNs); // the time of a change is unknown, so the client gets the higher rate
        rate(newRate);
        charge(amount);
        return debt <= 0 ? 0 : (long) Math.ceil(debt / rate * 1000);
    }

    /** Returns whether the bucket is in the same state as a new one. */
    public boolean isFull(long nowNs) {
        pay(rate, nowNs);
        return debt <= -rate * burstSeconds;
    }

    /** Credits the time since the last call, and returns this bucket. */
    public TokenBucket at(long nowNs) {
        pay(rate, nowNs);
        return this;
    }

    public double rate() {
        return rate;
    }

    /** Changes the rate, also for the existing debt. */
    public void rate(double newRate) {
        rate = newRate;
        charge(0);
    }

    /** Charges an amount, even if that causes debt. A negative amount is a refund. */
    public void charge(double amount) {
        debt = Math.max(-rate * burstSeconds, debt + amount);
    }

    /** Returns the saved quota, which is negative while there is debt. */
    public double available() {
        return -debt;
    }

    /** Returns the time until the debt is paid off, or 0. */
    public long debtNs() {
        return Math.round(Math.min(Long.MAX_VALUE / 4.0, Math.max(0, debt) / rate * 1e9));
    }

    private void pay(double atRate, long nowNs) {
        if (!started) {
            started = true;
            lastNs = nowNs;
        } else if (nowNs - lastNs > 0) { // threads read the clock before they reach the bucket
            debt = Math.max(-atRate * burstSeconds, debt - atRate * (nowNs - lastNs) / 1e9);
            lastNs = nowNs;
        }
    }
}
