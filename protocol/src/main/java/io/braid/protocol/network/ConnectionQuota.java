package io.braid.protocol.network;

import io.braid.protocol.Principal;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * How many connections may be open, in total, from one address and of one user; servers may share one. Its limits may change at any time:
 * connections that are open stay. Thread-safe.
 */
public final class ConnectionQuota {
    /** Share of all connections that one user may have, unless the operator sets a number. */
    public static final int DEFAULT_USER_PERCENT = 90;

    /**
     * How many connections there may be.
     *
     * @param perAddress from an address that is not in {@code ofAddress}
     * @param ofAddress from addresses with a number of their own
     * @param perUser of one authenticated user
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

    private Limits limits;
    private volatile Predicate<InetAddress> admission = address -> true;
    private final Map<InetAddress, ClientAddress> open = new HashMap<>();
    private final Map<Principal, Integer> ofUser = new HashMap<>();
    private int total;

    public ConnectionQuota(Limits limits) {
        this.limits = limits;
    }

    public synchronized void limit(Limits from) {
        this.limits = from;
    }

    public synchronized Limits limits() {
        return limits;
    }

    /** Also asks this about each connection, on the thread that accepts it; it must not block. */
    public void admit(Predicate<InetAddress> newAdmission) {
        admission = newAdmission;
    }

    /** Counts a connection in, unless it is one too many: then it is empty. Each that was counted in must {@link #leave}. */
    Optional<ClientAddress> enter(InetAddress address) {
        return admission.test(address) ? count(address) : Optional.empty();
    }

    private synchronized Optional<ClientAddress> count(InetAddress address) {
        ClientAddress from = open.get(address);
        if (total >= limits.total() || (from == null ? 0 : from.connections) >= limits.of(address)) {
            return Optional.empty();
        }
        if (from == null) {
            from = new ClientAddress();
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
