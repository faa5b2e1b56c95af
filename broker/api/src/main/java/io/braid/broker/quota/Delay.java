package io.braid.broker.quota;

import io.braid.broker.quota.QuotaAccounts.Account;
import java.util.List;

/**
 * A wait that a quota imposes. Raising the quota shortens the remaining wait in proportion, and removing the quota ends it. Owned by
 * the connection's event loop.
 */
final class Delay {
    private final Account account;
    private double rate;
    private double remainingMs;
    private long lastNs;

    Delay(Account account, double waitMs, long nowNs) {
        this.account = account;
        this.rate = account.rate();
        this.remainingMs = waitMs;
        this.lastNs = nowNs;
    }

    /** Returns the longest remaining wait, or 0 if all are over. */
    static long remainingMs(List<Delay> delays, long nowNs) {
        long longestMs = 0;
        for (Delay delay : delays) {
            longestMs = Math.max(longestMs, delay.remainingMs(nowNs));
        }
        return longestMs;
    }

    private long remainingMs(long nowNs) {
        remainingMs -= (nowNs - lastNs) / 1e6;
        lastNs = nowNs;
        double current = account.rate();
        if (Double.isInfinite(current)) {
            remainingMs = 0;
        } else if (current > rate) {
            remainingMs *= rate / current;
            rate = current;
        }
        return (long) Math.ceil(Math.max(0, remainingMs));
    }
}
