package io.braid.chaos.cluster;

import io.braid.perf.nodes.Ports;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A deliberately broken proxy in front of all gateways. If a batch gets no timely response, the proxy sends it again
 * directly to the brokers, and the current leader stores it. Each connection uses two threads.
 */
final class FaultyGateway implements AutoCloseable {
    /** A healthy leader responds within this time. */
    private static final long RESEND_AFTER_MS = 500;

    private static final long SCAN_INTERVAL_MS = 100;
    private static final int TIMEOUT_MS = 10_000;
    private static final short PRODUCE = 0;

    private final Ports ports;
    private final int nodes;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<PendingBatch> held = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** A forwarded batch that awaits its response. */
    private static final class PendingBatch {
        final byte[] frame;
        final long sinceNs = System.nanoTime();

        PendingBatch(byte[] frame) {
            this.frame = frame;
        }
    }

    /** Listens on the advertised gateway addresses. */
    FaultyGateway(Ports ports, int nodes) throws IOException {
        this.ports = ports;
        this.nodes = nodes;
        for (int node = 1; node <= nodes; node++) {
            int port = ports.of(node, Ports.GATEWAY);
            ServerSocket listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            String behind = Proxies.host(node);
            start(() -> accept(listener, new InetSocketAddress(behind, port)));
        }
        start(this::sendAgain);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "faulty-gateway");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(ServerSocket listener, InetSocketAddress gateway) {
        while (!closed) {
            try {
                Socket client = listener.accept();
                open.add(client);
                start(() -> serve(client, gateway));
            } catch (IOException e) {
                return; // The listener was closed.
            }
        }
    }

    private void serve(Socket client, InetSocketAddress gateway) {
        Map<Integer, PendingBatch> inFlight = new ConcurrentHashMap<>();
        try (client;
                Socket server = new Socket()) {
            server.connect(gateway, TIMEOUT_MS);
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            open.add(server);
            start(() -> forwardResponses(server, client, inFlight));
            DataInputStream in = new DataInputStream(client.getInputStream());
            DataOutputStream out = new DataOutputStream(server.getOutputStream());
            while (!closed) {
                byte[] frame = read(in);
                ByteBuffer header = ByteBuffer.wrap(frame);
                if (header.getShort(0) == PRODUCE) {
                    PendingBatch batch = new PendingBatch(frame);
                    inFlight.put(header.getInt(2 * Short.BYTES), batch);
                    held.add(batch);
                }
                write(out, frame);
            }
        } catch (IOException e) {
            // One side disconnected. Batches without a response stay pending and are resent.
        } finally {
            open.remove(client);
        }
    }

    private void forwardResponses(Socket server, Socket client, Map<Integer, PendingBatch> inFlight) {
        try (server;
                client) {
            DataInputStream in = new DataInputStream(server.getInputStream());
            DataOutputStream out = new DataOutputStream(client.getOutputStream());
            while (!closed) {
                byte[] frame = read(in);
                PendingBatch completed = inFlight.remove(ByteBuffer.wrap(frame).getInt(0));
                if (completed != null) {
                    held.remove(completed);
                }
                write(out, frame);
            }
        } catch (IOException e) {
            // One side disconnected.
        } finally {
            open.remove(server);
        }
    }

    private static byte[] read(DataInputStream in) throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(DataOutputStream out, byte[] frame) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array());
        out.flush();
    }

    private void sendAgain() {
        while (!closed) {
            for (PendingBatch batch : List.copyOf(held)) {
                if (System.nanoTime() - batch.sinceNs > TimeUnit.MILLISECONDS.toNanos(RESEND_AFTER_MS)
                        && held.remove(batch)) {
                    for (int node = 1; node <= nodes; node++) {
                        InetSocketAddress broker =
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.of(node, Ports.KAFKA));
                        start(() -> send(broker, batch.frame));
                    }
                }
            }
            try {
                TimeUnit.MILLISECONDS.sleep(SCAN_INTERVAL_MS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Sends a batch directly to a broker, which rejects it unless it is the leader. */
    private static void send(InetSocketAddress broker, byte[] frame) {
        try (Socket socket = new Socket()) {
            socket.connect(broker, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            write(new DataOutputStream(socket.getOutputStream()), frame);
            read(new DataInputStream(socket.getInputStream()));
        } catch (IOException e) {
            // This broker receives no duplicate.
        }
    }

    @Override
    public void close() {
        closed = true;
        listeners.forEach(FaultyGateway::close);
        open.forEach(FaultyGateway::close);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is abandoned anyway.
        }
    }
}
