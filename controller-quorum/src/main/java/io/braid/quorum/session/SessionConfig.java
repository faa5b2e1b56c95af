package io.braid.quorum.session;

import io.braid.controller.Command;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of a broker's session.
 *
 * @param registration the broker's registration command
 * @param clusterId the cluster that the broker's data belongs to, or "" if none yet; controllers of another cluster
 *     reject the broker
 * @param heartbeatInterval the time between heartbeats
 * @param requestTimeout the timeout of one request to a controller
 * @param retryBackoff the pause before a request is resent
 * @param commandTimeout the time after which a command without a response fails with REQUEST_TIMED_OUT
 * @param peers the access to other brokers' snapshots
 */
public record SessionConfig(
        Command.RegisterBroker registration,
        String clusterId,
        Duration heartbeatInterval,
        Duration requestTimeout,
        Duration retryBackoff,
        Duration commandTimeout,
        MetadataPeers peers) {
    public SessionConfig {
        Objects.requireNonNull(registration);
        Objects.requireNonNull(clusterId);
    }

    /** Creates settings for a broker that does not belong to a cluster yet. */
    public SessionConfig(
            Command.RegisterBroker registration,
            Duration heartbeatInterval,
            Duration requestTimeout,
            Duration retryBackoff,
            Duration commandTimeout) {
        this(registration, "", heartbeatInterval, requestTimeout, retryBackoff, commandTimeout, MetadataPeers.NONE);
    }

    public static SessionConfig of(Command.RegisterBroker registration) {
        return new SessionConfig(
                registration,
                Duration.ofMillis(500),
                Duration.ofSeconds(3),
                Duration.ofMillis(50),
                Duration.ofSeconds(30));
    }
}
