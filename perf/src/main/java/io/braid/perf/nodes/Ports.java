package io.braid.perf.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * The ports of local nodes. Node I uses {@code base + 10 * I} for clients, plus 1 for the controller, 2 for Raft, 3 for
 * other brokers, 4 for the admin listener, 5 for the gateway and 6 for the stream listener. The ports are below the
 * ephemeral range, so that an outgoing connection cannot take the port of a stopped node.
 *
 * @param base the first port of the range, which is not validated
 */
public record Ports(int base) {
    public static final int KAFKA = 0;
    public static final int CONTROLLER = 1;
    public static final int RAFT = 2;
    public static final int BROKER = 3;
    public static final int ADMIN = 4;
    public static final int GATEWAY = 5;
    public static final int STREAM = 6;

    private static final int FIRST = 20_000;
    private static final int LAST = 31_000;
    private static final int STEP = 100;
    private static final String BASE = "braid.ports";

    public int of(int node, int kind) {
        return base + 10 * node + kind;
    }

    /** Returns the {@code host:port} that a node advertises for a listener. */
    public String address(int node, int kind) {
        return "127.0.0.1:" + of(node, kind);
    }

    /** Returns the same address for a socket. */
    public InetSocketAddress socketAddress(int node, int kind) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), of(node, kind));
    }

    /** Returns the comma-separated addresses of several nodes. */
    public String addresses(Collection<Integer> nodes, int kind) {
        return nodes.stream().map(node -> address(node, kind)).collect(Collectors.joining(","));
    }

    /**
     * Returns the ports at the base set by the system property {@code braid.ports}. Without it, searches for a free
     * range, starting at a position derived from the pid.
     *
     * @throws IOException if no suitable range is free
     */
    public static Ports free(int nodes) throws IOException {
        Integer wanted = Integer.getInteger(BASE);
        if (wanted != null) {
            Ports ports = new Ports(wanted);
            if (!ports.allFree(nodes)) {
                throw new IOException(
                        "a port for the " + nodes + " nodes at base " + wanted + " is in use; change " + BASE);
            }
            return ports;
        }
        int bases = (LAST - FIRST) / STEP;
        int start = (int) (ProcessHandle.current().pid() % bases);
        for (int i = 0; i < bases; i++) {
            Ports ports = new Ports(FIRST + (start + i) % bases * STEP);
            if (ports.allFree(nodes)) {
                return ports;
            }
        }
        throw new IOException("no free ports between " + FIRST + " and " + LAST);
    }

    private boolean allFree(int nodes) {
        for (int node = 1; node <= nodes; node++) {
            for (int kind = KAFKA; kind <= STREAM; kind++) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(socketAddress(node, kind));
                } catch (IOException e) {
                    return false;
                }
            }
        }
        return true;
    }
}
