package io.braid.quorum;

import java.time.Duration;

/**
 * The timeouts after which the active controller considers a broker failed.
 *
 * @param sessionTimeout the maximum time without a heartbeat
 * @param closedConnectionGrace the time that a broker has to reconnect after its connection closes
 * @param newLeaderGrace the time that a newly active controller gives to brokers that are not connected to it
 * @param startGrace the time from its own start that a controller gives to brokers that have never contacted it.
 *     After a power outage, machines return one by one, and a broker fenced too early may be the only one with all
 *     records
 * @param heartbeatInterval the expected time between a broker's heartbeats
 * @param silenceTimeout the time without a heartbeat that suffices if other evidence agrees; see {@link SilentBrokers}
 *
 */
public record LivenessConfig(
        Duration sessionTimeout,
        Duration closedConnectionGrace,
        Duration newLeaderGrace,
        Duration startGrace,
        Duration heartbeatInterval,
        Duration silenceTimeout) {
    /** Longer than the usual GC pauses, and than two TCP retransmissions. */
    private static final Duration TOLERATED_DELAY = Duration.ofMillis(1250);

    public static final LivenessConfig DEFAULT = new LivenessConfig(
            Duration.ofSeconds(3), Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(10));

    /** Creates timeouts that fence no connected broker before its session timeout. */
    public LivenessConfig(
            Duration sessionTimeout, Duration closedConnectionGrace, Duration newLeaderGrace, Duration startGrace) {
        this(
                sessionTimeout,
                closedConnectionGrace,
                newLeaderGrace,
                startGrace,
                sessionTimeout.dividedBy(2),
                sessionTimeout);
    }

    /** Returns a copy that may fence a broker with this heartbeat interval before its session timeout. */
    public LivenessConfig withEarlyFencing(Duration interval) {
        return new LivenessConfig(
                sessionTimeout,
                closedConnectionGrace,
                newLeaderGrace,
                startGrace,
                interval,
                interval.plus(TOLERATED_DELAY));
    }
}
