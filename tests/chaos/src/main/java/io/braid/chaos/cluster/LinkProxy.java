package io.braid.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntBinaryOperator;
import org.apache.kafka.common.utils.Utils;

/**
 * A proxy for one listener of one node. It identifies the source node of each connection and forwards bytes according
 * to {@link Links}. Each connection uses two threads. A close is forwarded like data, so a cut delays it too.
 *
 * <p>Once a direction has lost bytes, it carries no more data for the life of the connection, as after a power failure
 * or a firewall that dropped its state. If one end closes, the other end finds out only when it next sends bytes over a
 * working link. New connections wait until the link is restored.
 */
final class LinkProxy implements AutoCloseable {
    private static final int CHUNK = 64 << 10;

    private final Links links;
    private final Links.Lane lane;
    private final int node;
    private final InetSocketAddress target;
    private final IntBinaryOperator owner;
    private final Acceptor listener;
    private final Set<Pair> pairs = ConcurrentHashMap.newKeySet();

    /** @param oneLeft whether the connection is half-open: one end has closed without the other noticing */
    private record Pair(int from, Socket client, Socket server, AtomicBoolean oneLeft) {
        void close() {
            Utils.closeQuietly(client, "client socket");
            Utils.closeQuietly(server, "server socket");
        }
    }

    /** @param owner maps a connection's two ports to the owning node, or to {@link Links#CLIENTS} */
    LinkProxy(
            Links links,
            Links.Lane lane,
            int node,
            InetSocketAddress listen,
            InetSocketAddress target,
            IntBinaryOperator owner)
            throws IOException {
        this.links = links;
        this.lane = lane;
        this.node = node;
        this.target = target;
        this.owner = owner;
        this.listener = new Acceptor("link-" + node + "-" + lane, listen, this::connect);
    }

    int port() {
        return listener.port();
    }

    /** Counts the half-open connections. */
    long halfOpen() {
        return pairs.stream().filter(pair -> pair.oneLeft().get()).count();
    }

    /** Closes both sockets of every connection that the given node opened. */
    void drop(int from) {
        pairs.stream().filter(pair -> pair.from() == from).forEach(Pair::close);
    }

    @Override
    public void close() {
        listener.close();
        pairs.forEach(Pair::close);
    }

    private void connect(Socket client) throws InterruptedException {
        int from = owner.applyAsInt(client.getPort(), client.getLocalPort());
        Socket server = new Socket();
        Pair pair = new Pair(from, client, server, new AtomicBoolean());
        pairs.add(pair);
        try {
            links.pass(from, node, lane);
            links.awaitBothWays(from, node, lane);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            server.connect(target, 5_000);
            Acceptor.start("back-" + node + "-" + lane, () -> pump(pair, server, client, node, from));
            pump(pair, client, server, from, node);
        } catch (IOException e) {
            pair.close();
            pairs.remove(pair);
        }
    }

    private void pump(Pair pair, Socket in, Socket out, int from, int to) throws InterruptedException {
        byte[] chunk = new byte[CHUNK];
        boolean arrives = true;
        try {
            InputStream source = in.getInputStream();
            int bytes;
            while ((bytes = read(source, chunk)) >= 0 && !pair.oneLeft().get()) {
                arrives = links.pass(from, to, lane) && arrives;
                if (arrives) {
                    // Get the stream only now: the other pump may close that socket before this pump starts.
                    out.getOutputStream().write(chunk, 0, bytes);
                }
            }
            arrives = links.pass(from, to, lane) && arrives;
            if (bytes >= 0) { // The peer has closed, so its host responds with a reset.
                links.awaitBothWays(from, to, lane);
                in.setSoLinger(true, 0);
            } else if (!arrives && pair.oneLeft().compareAndSet(false, true)) {
                Utils.closeQuietly(in, "socket");
                return;
            }
        } catch (IOException e) {
            // The other pump or a reset closed the socket.
        }
        pair.close();
        pairs.remove(pair);
    }

    /** Treats a reset as end of stream, so that a cut delays it like a normal close. */
    private static int read(InputStream source, byte[] chunk) {
        try {
            return source.read(chunk);
        } catch (IOException e) {
            return -1;
        }
    }
}
