package io.braid.controller.balance;

/**
 * The settings of the automatic balancer.
 *
 * @param settleMs how long an imbalance must last, and the brokers must be stable, before the balancer acts
 * @param cooldownMs how long a replica or partition stays where a move has put it
 * @param brokerLostMs how long a broker must be down before its replicas are replaced, or -1 for never
 * @param tolerance the allowed deviation from the mean, as a fraction
 * @param minTraffic the traffic of the busiest broker, in bytes per second, below which traffic is not balanced
 * @param minBytes the size of the fullest broker below which storage is not balanced
 * @param diskLimit the used fraction of a disk above which replicas leave it
 * @param maxCopies the number of copies that a broker may send or receive concurrently
 * @param copyRate the average bytes per second that a broker may send or receive for moves
 * @param preferredLeaders whether leadership follows the order of the replicas
 */
public record BalancerSettings(
        Mode mode,
        long settleMs,
        long cooldownMs,
        long brokerLostMs,
        double tolerance,
        long minTraffic,
        long minBytes,
        double diskLimit,
        int maxCopies,
        long copyRate,
        boolean preferredLeaders) {
    public static final BalancerSettings DEFAULT = new BalancerSettings(
            Mode.ON, 180_000, 1_800_000, 1_800_000, 0.1, 1 << 20, 1 << 30, 0.85, 4, 50 << 20, true);

    private static final long MIN_INTERVAL_MS = 1000;
    private static final long MAX_WINDOW_MS = 300_000;
    private static final int MAX_SAMPLES = 6;

    public enum Mode {
        ON,
        ADVISE,
        OFF
    }

    public BalancerSettings withMode(Mode other) {
        return new BalancerSettings(
                other,
                settleMs,
                cooldownMs,
                brokerLostMs,
                tolerance,
                minTraffic,
                minBytes,
                diskLimit,
                maxCopies,
                copyRate,
                preferredLeaders);
    }

    /** Returns the time between load reports, and between rounds. */
    public long intervalMs() {
        return Math.max(MIN_INTERVAL_MS, windowMs() / MAX_SAMPLES);
    }

    /** Returns the number of reports that a rate averages. */
    int samples() {
        return (int) Math.max(1, windowMs() / intervalMs());
    }

    /** The window is much shorter than the settling time, so a burst leaves it before the balancer acts. */
    private long windowMs() {
        return Math.min(MAX_WINDOW_MS, settleMs / 3);
    }
}
