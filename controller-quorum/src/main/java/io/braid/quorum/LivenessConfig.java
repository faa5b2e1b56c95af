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
 */
public record LivenessConfig(
        Duration sessionTimeout, Duration closedConnectionGrace, Duration newLeaderGrace, Duration startGrace) {
    public static final LivenessConfig DEFAULT = new LivenessConfig(
            Duration.ofSeconds(3), Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(10));
}
