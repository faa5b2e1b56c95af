package io.braid.broker;

import io.braid.broker.config.AddressLimit;
import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.NodeKeys;
import io.braid.protocol.network.ConnectionQuota;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains the connection limits that all client listeners share. Thread-safe. */
final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    private final Executor resolver;
    private final ConnectionQuota quota = new ConnectionQuota(ConnectionQuota.Limits.NONE);
    private volatile ConfigValues values;

    /**
     * Resolves the host names in the initial limits before it returns.
     *
     * @param resolver resolves the host names in later updates
     */
    ClientConnections(ConfigValues values, Executor resolver) {
        this.values = values;
        this.resolver = resolver;
        resolve();
    }

    ConnectionQuota quota() {
        return quota;
    }

    /** Applies new limits as soon as their host names are resolved. */
    void limit(ConfigValues newValues) {
        values = newValues;
        resolver.execute(this::resolve);
    }

    /** Reads the current values under the lock, so that the last call always applies the newest limits. */
    private synchronized void resolve() {
        ConfigValues newest = values;
        Map<InetAddress, Integer> ofAddress = new HashMap<>();
        for (AddressLimit limit : newest.get(NodeKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES)) {
            try {
                for (InetAddress address : InetAddress.getAllByName(limit.host())) {
                    ofAddress.put(address, limit.connections());
                }
            } catch (UnknownHostException e) {
                LOG.warn(
                        "event=host_unknown key={} host=\"{}\"",
                        NodeKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES,
                        limit.host());
            }
        }
        int total = newest.get(NodeKeys.MAX_CONNECTIONS);
        int perUser = newest.get(NodeKeys.MAX_CONNECTIONS_PER_USER);
        quota.limit(new ConnectionQuota.Limits(
                total,
                newest.get(NodeKeys.MAX_CONNECTIONS_PER_IP),
                ofAddress,
                perUser > 0 ? perUser : (int) Math.max(1, (long) total * ConnectionQuota.DEFAULT_USER_PERCENT / 100)));
    }
}
