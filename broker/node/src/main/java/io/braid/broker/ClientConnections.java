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

/** How many connections clients may have, over all listeners for them. Thread-safe. */
final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    private final Executor resolver;
    private final ConnectionQuota quota = new ConnectionQuota(ConnectionQuota.Limits.NONE);
    private volatile ConfigValues values;

    /**
     * Looks up the hosts in the values before it returns.
     *
     * @param resolver looks up those in later ones
     */
    ClientConnections(ConfigValues values, Executor resolver) {
        this.values = values;
        this.resolver = resolver;
        resolve();
    }

    /** What listeners count their connections with. */
    ConnectionQuota quota() {
        return quota;
    }

    /** Other limits, as soon as the hosts in them are looked up. */
    void limit(ConfigValues newValues) {
        values = newValues;
        resolver.execute(this::resolve);
    }

    /** Whoever comes last has the newest values. */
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
