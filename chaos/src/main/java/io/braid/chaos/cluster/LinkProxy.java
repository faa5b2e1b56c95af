package io.braid.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntBinaryOperator;

/**
 * Stands in front of one listener of one node: takes its connections, finds out which node each comes from, and passes
 * bytes on as {@link Links} says. Two threads a connection; a close travels like bytes, so that a cut hides it too.
 *
 * <p>A direction in which bytes were lost carries nothing more, however long its connection lives: that is what a machine that
 * lost power, or a firewall that forgot the connection, leaves behind. When one end goes, the other is not told; it is when it
 * sends something that arrives. Connections that are opened meanwhile wait until packets arrive again.
 */
final class LinkProxy implements AutoCloseable {
    private static final int CHUNK = 64 << 10;

    private final Links links;
    private final Links.Lane lane;
    private final int node;
    private final InetSocketAddress target;
    private final IntBinaryOperator owner;
    private final ServerSocket listener;
    private final Set<Pair> pairs = ConcurrentHashMap.newKeySet();

    /** @param oneLeft whether one end has closed its socket and the other does not know */
    private record Pair(int from, Socket client, Socket server, AtomicBoolean oneLeft) {
        void close() {
            quietly(client);
            quietly(server);
        }
    }

    /** @param owner which node has the connection from one port to another, or {@link Links#CLIENTS} */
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
        this.listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(listen, 1024);
        thread("accept-" + node + "-" + lane, this::accept);
    }

    /** Where it listens. */
    int port() {
        return listener.getLocalPort();
    }

    /** How many connections have an end that has left without the other one's knowing. */
    long halfOpen() {
        return pairs.stream().filter(pair -> pair.oneLeft().get()).count();
    }

    /** Closes all connections with a node, in both directions of opening them at once. */
    void drop(int from) {
        pairs.stream().filter(pair -> pair.from() == from).forEach(Pair::close);
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            // it accepts no more either way
        }
        pairs.forEach(Pair::close);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                thread("link-" + node + "-" + lane, () -> connect(client));
            } catch (IOException e) {
                // closed, or a connection that is gone already
            }
        }
    }

    private void connect(Socket client) {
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
            thread("back-" + node + "-" + lane, () -> pump(pair, server, client, node, from));
            pump(pair, client, server, from, node);
        } catch (IOException e) {
            pair.close();
            pairs.remove(pair);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pump(Pair pair, Socket in, Socket out, int from, int to) {
        byte[] chunk = new byte[CHUNK];
        boolean arrives = true;
        try {
            InputStream source = in.getInputStream();
            int bytes;
            while ((bytes = read(source, chunk)) >= 0 && !pair.oneLeft().get()) {
                arrives = links.pass(from, to, lane) && arrives;
                if (arrives) {
                    // Not obtained in advance: the other pump may close that socket before this one starts.
                    out.getOutputStream().write(chunk, 0, bytes);
                }
            }
            arrives = links.pass(from, to, lane) && arrives;
            if (bytes >= 0) { // to an end that has left: what answers is its machine, by a reset
                links.awaitBothWays(from, to, lane);
                in.setSoLinger(true, 0);
            } else if (!arrives && pair.oneLeft().compareAndSet(false, true)) {
                quietly(in);
                return;
            }
        } catch (IOException e) {
            // closed by the other pump or by a reset: the same end
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        pair.close();
        pairs.remove(pair);
    }

    /** A reset is an end like any other, and is held back by a cut as one. */
    private static int read(InputStream source, byte[] chunk) {
        try {
            return source.read(chunk);
        } catch (IOException e) {
            return -1;
        }
    }

    private static void quietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // closed either way
        }
    }

    private static void thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
