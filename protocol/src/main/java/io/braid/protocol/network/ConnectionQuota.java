package io.braid.protocol.network;

import io.braid.protocol.Principal;
import io.netty.channel.ChannelHandler;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * Limits the number of open connections in total, per address and per user. Servers may share an instance. The limits
 * can change at any time without affecting open connections. Thread-safe.
 */
public final class ConnectionQuota {
    /** The default percentage of all connections that one user may have. */
    public static final int DEFAULT_USER_PERCENT = 90;

    /**
     * The connection limits.
     *
     * @param perAddress the limit for an address that is not in {@code ofAddress}
     * @param ofAddress per-address overrides
     * @param perUser the limit for one authenticated user
     */
    public record Limits(int total, int perAddress, Map<InetAddress, Integer> ofAddress, int perUser) {
        public static final Limits NONE = new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Map.of());

        public Limits {
            ofAddress = Map.copyOf(ofAddress);
        }

        /** Creates limits under which one user may have all connections. */
        public Limits(int total, int perAddress, Map<InetAddress, Integer> ofAddress) {
            this(total, perAddress, ofAddress, Integer.MAX_VALUE);
        }

        private int of(InetAddress address) {
            return ofAddress.getOrDefault(address, perAddress);
        }
    }

    private final DescriptorBudget descriptors;
    private final DescriptorBudget.Priority priority;
    private final List<ProtocolServer> servers = new CopyOnWriteArrayList<>();
    private Limits limits;
    private volatile Predicate<InetAddress> admission = address -> true;
    private final Map<InetAddress, ClientAddress> open = new HashMap<>();
    private final Map<Principal, Integer> ofUser = new HashMap<>();
    private int total;

    /** Creates a quota that is independent of the file descriptors. */
    public ConnectionQuota(Limits limits) {
        this(limits, new DescriptorBudget(), DescriptorBudget.Priority.CLIENT);
    }

    public ConnectionQuota(Limits limits, DescriptorBudget descriptors, DescriptorBudget.Priority priority) {
        this.limits = limits;
        this.descriptors = descriptors;
        this.priority = priority;
    }

    /** Returns the handler that applies the descriptor budget to a server's listening channel. */
    ChannelHandler gate(String listener, NetworkListener events) {
        return descriptors.gate(priority, listener, events);
    }

    /** Returns the running servers that share this quota, which each server updates. */
    List<ProtocolServer> servers() {
        return servers;
    }

    /** Closes up to {@code count} connections that have been idle for a given time, and returns their number. */
    public int closeIdle(int count, Duration idle) {
        int closed = 0;
        for (ProtocolServer server : servers) {
            closed += server.closeIdle(count - closed, idle);
        }
        return closed;
    }

    public synchronized void limit(Limits from) {
        this.limits = from;
    }

    public synchronized Limits limits() {
        return limits;
    }

    /** Sets an additional check for each new connection. It runs on the accepting thread and must not block. */
    public void admit(Predicate<InetAddress> newAdmission) {
        admission = newAdmission;
    }

    /**
     * Registers a connection, or returns empty if it is rejected. Each registered connection must call {@link #leave}.
     */
    Optional<ClientAddress> enter(InetAddress address, long nowNs) {
        return admission.test(address) ? count(address, nowNs) : Optional.empty();
    }

    private synchronized Optional<ClientAddress> count(InetAddress address, long nowNs) {
        ClientAddress from = open.get(address);
        if (total >= limits.total() || (from == null ? 0 : from.connections) >= limits.of(address)) {
            return Optional.empty();
        }
        if (from == null) {
            from = new ClientAddress(nowNs);
            open.put(address, from);
        }
        from.connections++;
        total++;
        return Optional.of(from);
    }

    /** Counts an authenticated connection until it closes, and returns false if its user has too many. ANONYMOUS has no limit. */
    boolean enterUser(ConnectionState connection) {
        Principal user = connection.principal();
        if (user.equals(Principal.ANONYMOUS)) {
            return true;
        }
        synchronized (this) {
            if (ofUser.getOrDefault(user, 0) >= limits.perUser()) {
                return false;
            }
            ofUser.merge(user, 1, Integer::sum);
        }
        connection.onClose(() -> leaveUser(user));
        return true;
    }

    private synchronized void leaveUser(Principal user) {
        ofUser.computeIfPresent(user, (same, count) -> count == 1 ? null : count - 1);
    }

    synchronized void leave(InetAddress address) {
        if (--open.get(address).connections == 0) {
            open.remove(address);
        }
        total--;
    }
}
