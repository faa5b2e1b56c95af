package io.braid.simulation.net;

import io.braid.simulation.kernel.Calls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/** A listening socket. Like an operating system, it completes connections even while its process is paused. */
final class SimListener extends ServerSocketChannel implements SimSelector.Source {
    private final Host host;
    private final Deque<SimSocket> backlog = new ArrayDeque<>();
    private InetSocketAddress local;
    private Runnable changed = () -> {};

    SimListener(SelectorProvider provider, Host host) {
        super(provider);
        this.host = host;
    }

    @Override
    public ServerSocketChannel bind(SocketAddress address, int unusedBacklog) throws BindException {
        Calls.caught(); // A killed process would keep the port from its successor.
        InetSocketAddress bound = host.bind(address);
        if (host.listeners.putIfAbsent(bound.getPort(), this) != null) {
            throw new BindException("Address already in use");
        }
        local = bound;
        return this;
    }

    void onConnection(SimSocket socket) {
        backlog.add(socket);
        changed.run();
    }

    @Override
    public SocketChannel accept() {
        return backlog.poll();
    }

    @Override
    public int readyOps() {
        return backlog.isEmpty() ? 0 : SelectionKey.OP_ACCEPT;
    }

    @Override
    protected void implCloseSelectableChannel() {
        host.listeners.values().remove(this);
        backlog.forEach(SimSocket::release);
    }

    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    @Override
    public ServerSocket socket() {
        try {
            return new ServerSocket() {
                @Override
                public boolean isBound() {
                    return local != null;
                }

                @Override
                public SocketAddress getLocalSocketAddress() {
                    return local;
                }

                @Override
                public void setReuseAddress(boolean on) {}

                @Override
                public void setReceiveBufferSize(int bytes) {}
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onChange(Runnable listener) {
        changed = listener;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return local;
    }

    @Override
    public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> name) {
        throw new UnsupportedOperationException(name.name());
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of();
    }

    @Override
    protected void implConfigureBlocking(boolean block) {}
}
