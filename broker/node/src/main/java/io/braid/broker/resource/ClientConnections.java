package io.braid.broker.resource;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.AddressLimit;
import io.braid.broker.config.value.ConfigValues;
import io.braid.protocol.network.ConnectionQuota;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.runtime.NameResolver;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Maintains the connection limits that all client listeners share. Thread-safe. */
public final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    private final NameResolver names;
    private final ConnectionQuota quota;
    private final DescriptorBudget descriptors;
    private volatile ConfigValues values;

    // Guarded by this.
    private ConfigValues applied;
    private Map<InetAddress, Integer> overrides;
    private int reportedTotal; // the last max.connections that was reported as lowered

    /** Resolves the host names in the initial limits before it returns. */
    public ClientConnections(ConfigValues values, NameResolver names, DescriptorWatch watch) {
        this.names = names;
        this.quota = watch.clients();
        this.descriptors = watch.budget();
        limit(values).join();
        watch.onSample(this::update);
    }

    public ConnectionQuota quota() {
        return quota;
    }

    /** Applies new limits as soon as their host names are resolved. Does not block. */
    public CompletableFuture<Void> limit(ConfigValues newValues) {
        values = newValues;
        CompletableFuture<Map<InetAddress, Integer>> resolved = CompletableFuture.completedFuture(new HashMap<>());
        for (AddressLimit limit : newValues.get(NodeKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES)) {
            resolved = resolved.thenCombine(addressesOf(limit.host()), (all, addresses) -> {
                addresses.forEach(address -> all.put(address, limit.connections()));
                return all;
            });
        }
        return resolved.thenAccept(ofAddress -> apply(newValues, ofAddress));
    }

    private CompletableFuture<List<InetAddress>> addressesOf(String host) {
        return names.resolve(host).exceptionally(unknown -> {
            LOG.warn("event=host_unknown key={} host=\"{}\"", NodeKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES, host);
            return List.of();
        });
    }

    private synchronized void apply(ConfigValues newest, Map<InetAddress, Integer> ofAddress) {
        if (newest == values) { // otherwise a later update has replaced this one
            applied = newest;
            overrides = ofAddress;
            update();
        }
    }

    /** Returns {@code max.connections}, or less if the file descriptors do not suffice. */
    public int effectiveLimit() {
        return Math.min(quota.limits().total(), descriptors.clientLimit());
    }

    private synchronized void update() {
        int total = applied.get(NodeKeys.MAX_CONNECTIONS);
        int effective = Math.min(total, descriptors.clientLimit());
        int perUser = applied.get(NodeKeys.MAX_CONNECTIONS_PER_USER);
        quota.limit(new ConnectionQuota.Limits(
                total,
                applied.get(NodeKeys.MAX_CONNECTIONS_PER_IP),
                overrides,
                perUser > 0
                        ? perUser
                        : (int) Math.max(1, (long) effective * ConnectionQuota.DEFAULT_USER_PERCENT / 100)));
        if (effective < total && total != reportedTotal && descriptors.limit() < Integer.MAX_VALUE) {
            reportedTotal = total;
            // Few machines allow the default, so only a value that somebody chose deserves a warning.
            LOG.atLevel(applied.isSet(NodeKeys.MAX_CONNECTIONS.name()) ? Level.WARN : Level.INFO)
                    .log(
                            "event=max_connections_lowered configured={} effective={} descriptor_limit={} reason=\"the"
                                    + " logs and other nodes need the remaining file descriptors; raise ulimit -n,"
                                    + " LimitNOFILE or the container's ulimits to at least {}\"",
                            total,
                            effective,
                            descriptors.limit(),
                            descriptors.limitFor(total));
        }
    }
}
