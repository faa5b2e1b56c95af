package io.braid.quorum;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A loopback proxy that simulates a host that lost power and came back: existing connections stay open but carry
 * nothing, while new ones work. It can also simulate a slow link. Thread-safe.
 */
public final class QuietProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final int target;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicLong toServer = new AtomicLong();
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    /**
     * Starts the proxy.
     *
     * @param target the server's port; the server need not be running yet
     */
    public QuietProxy(int target) throws IOException {
        this.target = target;
        thread(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Drops all further traffic on the existing connections. */
    void silence() {
        links.forEach(link -> link.silent = true);
    }

    /** Drops all further traffic on the connection that has carried the most. */
    void silenceBusiest() {
        Collections.max(links, Comparator.comparingLong(link -> link.carried.get())).silent = true;
    }

    /** Drops all further traffic to clients on the existing connections. */
    void silenceResponses() {
        links.forEach(link -> link.responsesDropped = true);
    }

    /** Closes the existing connections on both sides. */
    void cut() {
        links.forEach(Link::end);
    }

    /** Limits the total bytes per second sent to the server. */
    public void slowDown(long bytes) {
        bytesPerSecond = bytes;
    }

    /** Returns the bytes sent to the server. */
    public long toServer() {
        return toServer.get();
    }

    private synchronized void waitForLink(int bytes) throws IOException {
        try {
            Thread.sleep(bytes * 1000L / bytesPerSecond);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    /** Returns the number of connections that neither side has closed. */
    int open() {
        return links.size();
    }

    private void accept() {
        try {
            while (true) {
                Link link = new Link(listener.accept());
                thread(link::connect);
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static void thread(Runnable work) {
        Thread thread = new Thread(work, "quiet-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        links.forEach(Link::end);
    }

    private final class Link {
        private final Socket client;
        private final Socket server = new Socket();
        private final AtomicLong carried = new AtomicLong();
        private volatile boolean silent;
        private volatile boolean responsesDropped;

        Link(Socket client) {
            this.client = client;
            links.add(this);
        }

        void connect() {
            try {
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                server.connect(new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), target));
                thread(() -> carry(server, client, false));
                carry(client, server, true);
            } catch (IOException e) {
                end();
            }
        }

        private void carry(Socket from, Socket to, boolean toServer) {
            byte[] bytes = new byte[1 << 13];
            try {
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                for (int count; (count = in.read(bytes)) >= 0; ) {
                    if (toServer) {
                        waitForLink(count);
                        carried.addAndGet(count);
                        QuietProxy.this.toServer.addAndGet(count);
                    }
                    if (!silent && (toServer || !responsesDropped)) {
                        out.write(bytes, 0, count);
                    }
                }
            } catch (IOException e) {
                // ended
            }
            if (silent) {
                links.remove(this); // the other side is not notified
            } else {
                end();
            }
        }

        void end() {
            links.remove(this);
            for (Socket socket : new Socket[] {client, server}) {
                try {
                    socket.close();
                } catch (IOException e) {
                    // closed either way
                }
            }
        }
    }
}
