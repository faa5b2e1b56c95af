package io.braid.chaos.cluster;

import io.braid.perf.nodes.SocketOwners;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Routes node traffic through proxies. A node's listeners bind to 127.0.1.ID, and each has a proxy on the same port at
 * the advertised address 127.0.0.1. Used by one thread, except for the proxies' owner lookups.
 */
final class Proxies implements AutoCloseable {
    private final Links links = new Links();
    private final Map<Integer, List<LinkProxy>> proxies = new HashMap<>();
    private final Map<Integer, Long> pids = new ConcurrentHashMap<>();

    /** Returns the address to which a node's listeners bind. */
    static String host(int node) {
        return "127.0.1." + node;
    }

    Links links() {
        return links;
    }

    /** Starts a proxy for one listener. */
    void add(int node, Links.Lane lane, int port) throws IOException {
        proxies.computeIfAbsent(node, n -> new ArrayList<>())
                .add(new LinkProxy(
                        links,
                        lane,
                        node,
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port),
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) node}), port),
                        (local, remote) -> owner(local, remote, pids)));
    }

    /** Records a node's process id, which identifies its connections. */
    void launched(int node, long pid) {
        pids.put(node, pid);
    }

    /** Closes all connections between two nodes. */
    void drop(int a, int b) {
        proxies.getOrDefault(a, List.of()).forEach(proxy -> proxy.drop(b));
        proxies.getOrDefault(b, List.of()).forEach(proxy -> proxy.drop(a));
    }

    @Override
    public void close() {
        proxies.values().forEach(each -> each.forEach(LinkProxy::close));
    }

    /** Returns the node that owns a connection, or {@link Links#CLIENTS}. */
    static int owner(int localPort, int remotePort, Map<Integer, Long> pids) {
        return SocketOwners.find(localPort, remotePort, pids.keySet().stream(), pids::get)
                .orElse(Links.CLIENTS);
    }
}
