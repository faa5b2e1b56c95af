package io.braid.broker.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;

/** Reserves loopback ports for the servers of tests. Thread-safe. */
public final class Ports {
    private static final int MAX_HELD_PORTS = 500;
    private static final Queue<Socket> PORT_HOLDERS = new ArrayDeque<>();

    private Ports() {}

    /**
     * Returns a port that a server can bind explicitly. An accepted connection stays open on it, so that the operating
     * system does not assign it to another process while the server is stopped.
     */
    public static synchronized int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort())) {
            PORT_HOLDERS.add(server.accept());
            if (PORT_HOLDERS.size() > MAX_HELD_PORTS) {
                PORT_HOLDERS.remove().close();
            }
            return client.getPort();
        }
    }
}
