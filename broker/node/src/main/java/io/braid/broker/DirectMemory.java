package io.braid.broker;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeKeys;
import io.braid.broker.mirror.fetch.FetchLimits;
import io.braid.protocol.network.InFlightBytes;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the node's direct memory into budgets. They leave one fifth of it unassigned, which is the default budget for
 * unsent responses ({@link ClientMemory}).
 *
 * @param totalBytes the JVM's direct memory limit
 * @param requestBytes the budget for client requests
 * @param fetchBytes the budget for records that were read for clients but not yet sent
 * @param followedBytes the budget for large responses from the leaders that this broker follows
 * @param replicationBytes the budget for requests from other brokers
 * @param mirrorBytes the budget for fetch responses from the sources of mirror links
 */
record DirectMemory(
        long totalBytes,
        long requestBytes,
        long fetchBytes,
        long followedBytes,
        long replicationBytes,
        long mirrorBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(DirectMemory.class);
    private static final int REQUESTS = 4;
    private static final int FETCHES = 8;
    private static final int FOLLOWED = 8;
    private static final int REPLICATION = 16;
    private static final int MIRROR = 32;
    private static final long MAX_REPLICATION_BYTES = 64L << 20;

    /** Returns the budgets for this process. A configured value applies if it is below the default share. */
    static DirectMemory of(NodeConfig config) {
        return of(
                PlatformDependent.maxDirectMemory(),
                config.network().maxQueuedRequestBytes(),
                config.requests().fetchInflightMaxBytes());
    }

    static DirectMemory of(long totalBytes, long queuedMaxRequestBytes, long fetchInflightMaxBytes) {
        // Links get a fixed part of the followers' share, because a slow source must not hold memory that followers
        // need.
        long mirrorBytes = Math.min(FetchLimits.MAX_MEMORY_BYTES, totalBytes / MIRROR);
        return new DirectMemory(
                totalBytes,
                Math.min(queuedMaxRequestBytes, totalBytes / REQUESTS),
                Math.min(fetchInflightMaxBytes, totalBytes / FETCHES),
                totalBytes / FOLLOWED - FetchLimits.of(mirrorBytes).maxBytes(),
                Math.min(MAX_REPLICATION_BYTES, totalBytes / REPLICATION),
                mirrorBytes);
    }

    /** Returns the most memory that all budgets can hold together. */
    long maxBytes() {
        return InFlightBytes.maxBytes(requestBytes)
                + fetchBytes
                + followedBytes
                + FetchLimits.of(mirrorBytes).maxBytes()
                + InFlightBytes.maxBytes(replicationBytes);
    }

    /** Logs the budgets, and warns about configured values that exceed them. */
    void log(ConfigValues config) {
        LOG.info(
                "event=direct_memory bytes={} requests={} fetches={} followed={} replication={} mirror={}",
                totalBytes,
                requestBytes,
                fetchBytes,
                followedBytes,
                replicationBytes,
                mirrorBytes);
        warnIfLowered(config, NodeKeys.QUEUED_MAX_REQUEST_BYTES, requestBytes);
        warnIfLowered(config, NodeKeys.FETCH_INFLIGHT_MAX_BYTES, fetchBytes);
    }

    private void warnIfLowered(ConfigValues config, ConfigKey<Long> key, long bytes) {
        if (config.isSet(key.name()) && config.get(key) > bytes) {
            LOG.warn(
                    "event=setting_lowered key={} value={} used={} reason=\"the JVM allows {} bytes of direct memory:"
                            + " raise BRAID_HEAP or -XX:MaxDirectMemorySize\"",
                    key.name(),
                    config.get(key),
                    bytes,
                    totalBytes);
        }
    }
}
