package io.braid.broker;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeKeys;
import io.braid.protocol.network.InFlightBytes;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the node shares out the memory of its buffers. These shares together leave a fifth, which is the default for unsent
 * responses ({@link ClientMemory}). Immutable.
 *
 * @param totalBytes what the JVM allows
 * @param requestBytes cap on requests of clients
 * @param fetchBytes records that are read for clients and not yet sent
 * @param followedBytes large answers of the leaders that this broker follows
 * @param replicationBytes cap on requests of other brokers
 */
record DirectMemory(long totalBytes, long requestBytes, long fetchBytes, long followedBytes, long replicationBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(DirectMemory.class);
    private static final int REQUESTS = 4;
    private static final int FETCHES = 8;
    private static final int FOLLOWED = 8;
    private static final int REPLICATION = 16;
    private static final long MOST_REPLICATION_BYTES = 64L << 20;

    /** The shares of this process, with what the configuration says where that is less. */
    static DirectMemory of(NodeConfig config) {
        return of(
                PlatformDependent.maxDirectMemory(),
                config.network().maxQueuedRequestBytes(),
                config.requests().fetchInflightMaxBytes());
    }

    static DirectMemory of(long totalBytes, long queuedMaxRequestBytes, long fetchInflightMaxBytes) {
        return new DirectMemory(
                totalBytes,
                Math.min(queuedMaxRequestBytes, totalBytes / REQUESTS),
                Math.min(fetchInflightMaxBytes, totalBytes / FETCHES),
                totalBytes / FOLLOWED,
                Math.min(MOST_REPLICATION_BYTES, totalBytes / REPLICATION));
    }

    /** What all shares together may hold. */
    long mostBytes() {
        return InFlightBytes.mostBytes(requestBytes)
                + fetchBytes
                + followedBytes
                + InFlightBytes.mostBytes(replicationBytes);
    }

    /** Tells the shares, and which keys ask for more than there is. */
    void log(ConfigValues config) {
        LOG.info(
                "event=direct_memory bytes={} requests={} fetches={} followed={} replication={}",
                totalBytes,
                requestBytes,
                fetchBytes,
                followedBytes,
                replicationBytes);
        warnIfLowered(config, NodeKeys.QUEUED_MAX_REQUEST_BYTES, requestBytes);
        warnIfLowered(config, NodeKeys.FETCH_INFLIGHT_MAX_BYTES, fetchBytes);
    }

    private void warnIfLowered(ConfigValues config, ConfigKey<Long> key, long bytes) {
        if (config.isGiven(key.name()) && config.get(key) > bytes) {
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
