package io.braid.protocol.network;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/**
 * Reserves an address for a listener that has not started yet. No other socket can bind it, and connections to it are
 * refused, because the socket is bound but not listening. Thread-safe.
 */
public final class ReservedPort implements AutoCloseable {
    private final SocketChannel socket;

    private ReservedPort(SocketChannel socket) {
        this.socket = socket;
    }

    /** Binds a listener. */
    @FunctionalInterface
    public interface Binding<T> {
        T bind() throws IOException;
    }

    /**
     * Reserves an address.
     *
     * @param address port 0 selects a free port
     * @throws IOException if the address is in use or cannot be bound on this machine
     */
    public static ReservedPort of(NodeRuntime runtime, InetSocketAddress address) throws IOException {
        try {
            return of(runtime, address, false);
        } catch (IOException e) {
            // Lingering connections of an exited process prevent binding without SO_REUSEADDR.
            return of(runtime, address, true);
        }
    }

    private static ReservedPort of(NodeRuntime runtime, InetSocketAddress address, boolean share) throws IOException {
        SocketChannel socket = runtime.transport().openSocketChannel();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, share).bind(address);
            return new ReservedPort(socket);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the port, which is the assigned one if port 0 was requested. */
    public int port() throws IOException {
        return ((InetSocketAddress) socket.getLocalAddress()).getPort();
    }

    /** Lets a listener bind the address, and releases the reservation. */
    public <T> T handOver(Binding<T> listener) throws IOException {
        try (this) {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            return listener.bind();
        } catch (IOException e) {
            return listener.bind(); // some systems allow listening only after the reservation is closed
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
