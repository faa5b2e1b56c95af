package io.braid.chaos.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The network of nodes as proxies: a node's listeners stand at 127.0.1.ID, and a proxy for each, with the same port, at 127.0.0.1,
 * which is the address that all know. Used by one thread but for what the proxies ask.
 */
final class Proxies implements AutoCloseable {
    private final Links links = new Links();
    private final Map<Integer, List<LinkProxy>> proxies = new HashMap<>();
    private final Map<Integer, Long> pids = new HashMap<>();

    /** Where the listeners of a node stand. */
    static String host(int node) {
        return "127.0.1." + node;
    }

    Links links() {
        return links;
    }

    /** Stands in front of one listener from now on. */
    void add(int node, Links.Lane lane, int port) throws IOException {
        proxies.computeIfAbsent(node, n -> new ArrayList<>())
                .add(new LinkProxy(
                        links,
                        lane,
                        node,
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port),
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) node}), port),
                        this::owner));
    }

    /** A node runs, as this process: its connections are told from others. */
    void launched(int node, long pid) {
        synchronized (pids) {
            pids.put(node, pid);
        }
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

    private int owner(int localPort, int remotePort) {
        Map<Integer, Long> now;
        synchronized (pids) {
            now = new HashMap<>(pids);
        }
        return SocketOwners.find(localPort, remotePort, now);
    }
}
