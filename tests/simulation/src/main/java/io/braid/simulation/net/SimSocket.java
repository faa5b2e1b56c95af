package io.braid.simulation.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** One end of a non-blocking TCP connection. Bytes arrive in order, in arbitrary pieces, and within a window. */
final class SimSocket extends SocketChannel implements SimSelector.Source {
    private final Host host;
    private final Network network;
    private final int windowBytes;
    /** The pieces on their way to the peer. An empty piece ends the stream. */
    private final Deque<ByteBuffer> sent = new ArrayDeque<>();

    private final Deque<ByteBuffer> received = new ArrayDeque<>();
    private final Socket view = new SocketView(this);
    private Runnable changed = () -> {};
    private SimSocket peer;
    private int unreadByPeer;
    private boolean answered;
    private boolean connected;
    private boolean released;
    private boolean broken;
    boolean inputShutdown;
    boolean outputShutdown;
    InetSocketAddress local;
    InetSocketAddress remote;
    private BooleanSupplier blocked = () -> false;

    SimSocket(SelectorProvider provider, Host host) {
        super(provider);
        this.host = host;
        network = host.network;
        windowBytes = network.random.oneIn(4) ? 16 << 10 : 1 << 20;
        host.sockets.add(this);
    }

    @Override
    public SocketChannel bind(SocketAddress address) {
        local = host.bind(address);
        return this;
    }

    @Override
    public boolean connect(SocketAddress address) {
        remote = (InetSocketAddress) address;
        if (remote.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        bind(local);
        Host target = network.resolve(host, remote.getAddress());
        int port = remote.getPort();
        blocked = () -> network.blocks(host, target, port);
        network.send(host, target, blocked, () -> released || broken, () -> {
            SimListener listener = target.listeners.get(remote.getPort());
            if (listener != null) {
                peer = new SimSocket(provider(), target);
                peer.peer = this;
                peer.blocked = blocked;
                peer.local = remote;
                peer.remote = local;
                peer.connected = true;
                listener.onConnection(peer);
            }
            network.send(target, host, blocked, () -> released, () -> {
                answered = true;
                changed.run();
            });
        });
        return false;
    }

    @Override
    public boolean finishConnect() throws ConnectException {
        if (broken || (answered && peer == null)) {
            throw new ConnectException(broken ? "Connection timed out" : "Connection refused");
        }
        connected |= answered;
        return connected;
    }

    @Override
    public int readyOps() {
        if (!connected) {
            return answered || broken ? SelectionKey.OP_CONNECT : 0;
        }
        return (broken || !received.isEmpty() ? SelectionKey.OP_READ : 0)
                | (broken || unreadByPeer < windowBytes ? SelectionKey.OP_WRITE : 0);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return (int) read(new ByteBuffer[] {into}, 0, 1);
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
        requireUsable();
        if (inputShutdown || (!received.isEmpty() && !received.peek().hasRemaining())) {
            return -1;
        }
        int total = 0;
        for (int i = offset; i < offset + length; i++) {
            while (buffers[i].hasRemaining()
                    && !received.isEmpty()
                    && received.peek().hasRemaining()) {
                total += copy(received.peek(), buffers[i]);
                if (!received.peek().hasRemaining()) {
                    received.remove();
                }
            }
        }
        peer.unreadByPeer -= total;
        peer.changed.run();
        return total;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return (int) write(new ByteBuffer[] {from}, 0, 1);
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        requireUsable();
        long offered = 0;
        for (int i = offset; i < offset + length; i++) {
            offered += buffers[i].remaining();
        }
        int bytes = (int) Math.min(offered, windowBytes - unreadByPeer);
        if (bytes == 0) {
            return 0;
        }
        ByteBuffer data = ByteBuffer.allocate(bytes);
        for (int i = offset; i < offset + length; i++) {
            copy(buffers[i], data);
        }
        unreadByPeer += bytes;
        network.timeline.mix(bytes);
        int split = network.random.oneIn(20) ? network.random.below(bytes) : 0;
        if (split > 0) {
            send(data.slice(0, split));
        }
        send(data.slice(split, bytes - split));
        return bytes;
    }

    private static int copy(ByteBuffer from, ByteBuffer to) {
        int bytes = Math.min(from.remaining(), to.remaining());
        to.put(to.position(), from, from.position(), bytes).position(to.position() + bytes);
        from.position(from.position() + bytes);
        return bytes;
    }

    private void send(ByteBuffer piece) {
        sent.add(piece);
        // Whichever packet arrives first carries the oldest piece.
        network.send(host, peer.host, blocked, () -> broken, () -> peer.onArrival(sent.remove()));
    }

    private void onArrival(ByteBuffer piece) {
        if (released || broken) {
            network.send(host, peer.host, blocked, () -> peer.released || peer.broken, peer::reset);
        } else {
            received.add(piece);
            changed.run();
        }
    }

    private void requireUsable() throws IOException {
        if (released) {
            throw new ClosedChannelException();
        }
        if (broken) {
            throw new SocketException("Connection reset");
        }
    }

    void reset() {
        broken = true;
        changed.run();
    }

    void resetBothEnds() {
        if (peer != null) {
            reset();
            onArrival(null);
        }
    }

    /** Closes this end, as the operating system does for a dead process. */
    void release() {
        shutdownOutput();
        released = true;
        changed = () -> {};
        host.sockets.remove(this);
        if (!broken && !received.isEmpty() && received.peek().hasRemaining()) {
            onArrival(null); // Unread data turns the close into a reset.
        }
    }

    @Override
    public SocketChannel shutdownOutput() {
        if (!outputShutdown && peer != null) {
            send(ByteBuffer.allocate(0));
        }
        outputShutdown = true;
        return this;
    }

    @Override
    public SocketChannel shutdownInput() {
        inputShutdown = true;
        return this;
    }

    @Override
    protected void implCloseSelectableChannel() {
        release();
    }

    @Override
    public Socket socket() {
        return view;
    }

    @Override
    public boolean isConnected() {
        return connected && !released;
    }

    @Override
    public boolean isConnectionPending() {
        return remote != null && !connected && !released;
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return remote;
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
    public <T> SocketChannel setOption(SocketOption<T> name, T value) {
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
