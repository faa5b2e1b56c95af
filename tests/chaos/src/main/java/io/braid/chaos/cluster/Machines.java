package io.braid.chaos.cluster;

import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.SocketOwners;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A Braid or Apache Kafka cluster that supports machine failures. Used by one thread, except for the proxies' owner
 * lookups.
 *
 * <p>A listener whose traffic can be cut binds to 127.0.1.ID, and has a proxy on the same port at the advertised
 * address 127.0.0.1.
 */
public abstract class Machines extends LocalCluster {

    private final Links links = new Links();
    private final Map<Integer, List<LinkProxy>> proxies = new HashMap<>();
    private final Map<Integer, Long> pids = new ConcurrentHashMap<>();
    final SmallDisk smallDisk;

    /** @param smallDiskMib the size of the last node's disk if mounting is allowed, or 0 for an ordinary directory */
    protected Machines(LocalCluster nodes, int smallDiskMib) {
        super(nodes);
        smallDisk = new SmallDisk(nodes.data(nodes.size()), smallDiskMib);
    }

    /** Whether this machine supports network faults, which require connection owner lookup and all of 127/8. */
    public static boolean networkCanBeCut() {
        return SocketOwners.available() && System.getProperty("os.name").equals("Linux");
    }

    /** Returns the address to which a node's listeners bind if they have proxies. */
    static String hiddenHost(int node) {
        return "127.0.1." + node;
    }

    /** Starts a proxy for one listener of every node. */
    final void addProxies(Links.Lane lane, int kind) throws IOException {
        for (int node : setup().ids()) {
            var listen = ports().socketAddress(node, kind);
            var target = new InetSocketAddress(hiddenHost(node), listen.getPort());
            proxies.computeIfAbsent(node, n -> new ArrayList<>())
                    .add(new LinkProxy(
                            links, lane, node, listen, target, (local, remote) -> owner(local, remote, pids)));
        }
    }

    /** Returns the node that owns a connection, or {@link Links#CLIENTS}. */
    static int owner(int localPort, int remotePort, Map<Integer, Long> pids) {
        return SocketOwners.find(localPort, remotePort, pids.keySet().stream(), pids::get)
                .orElse(Links.CLIENTS);
    }

    /** The network between nodes, and between them and their clients. It affects only the listeners with proxies. */
    public final Links links() {
        return links;
    }

    /** Closes all connections between two nodes. */
    public final void drop(int a, int b) {
        proxies.getOrDefault(a, List.of()).forEach(proxy -> proxy.drop(b));
        proxies.getOrDefault(b, List.of()).forEach(proxy -> proxy.drop(a));
    }

    @Override
    public void launch(int node) throws IOException {
        super.launch(node);
        pids.put(node, pid(node));
    }

    /**
     * Exhausts the last node's disk space.
     *
     * @return a description of the method used, or empty if unsupported on this machine
     */
    public String fillDisk() throws IOException, InterruptedException {
        if (!smallDisk.mounted) {
            return "";
        }
        smallDisk.fill();
        return "filled";
    }

    /** Undoes {@link #fillDisk}. */
    public void emptyDisk() throws IOException, InterruptedException {
        smallDisk.release();
    }

    /**
     * Starts a stopped node with an empty data directory, including any required operator steps.
     *
     * @throws IOException if the cluster rejects a step
     */
    public abstract void startEmpty(int node) throws IOException, InterruptedException;

    /**
     * Replaces a permanently stopped node. Returns after the new node has the data and the old node is unregistered.
     *
     * @throws IOException if the cluster rejects a step
     */
    public abstract void replace(int removed, int successor) throws IOException, InterruptedException;

    @Override
    public void close() {
        super.close();
        proxies.values().forEach(each -> each.forEach(LinkProxy::close));
        smallDisk.close();
    }
}
