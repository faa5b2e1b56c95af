package io.braid.chaos.cluster;

import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A deliberately broken proxy in front of all gateways. If a batch gets no timely response, the proxy sends it again
 * directly to the brokers, and the current leader stores it. Each connection uses two threads, and ends with its node.
 */
final class FaultyGateway implements AutoCloseable {

    private static final String THREAD = "faulty-gateway";

    /** A healthy leader responds within this time. */
    private static final Executor AFTER_RESPONSE_TIME = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

    private static final int TIMEOUT_MS = 10_000;
    private static final short PRODUCE = 0;

    private final List<InetSocketAddress> brokers;
    private final List<Acceptor> listeners = new ArrayList<>();

    /** Listens on the advertised gateway addresses. */
    FaultyGateway(LocalCluster cluster) throws IOException {
        brokers = cluster.setup().ids().stream().map(cluster::address).toList();
        for (int node : cluster.setup().ids()) {
            var advertised = cluster.ports().socketAddress(node, Ports.GATEWAY);
            var gateway = new InetSocketAddress(Machines.hiddenHost(node), advertised.getPort());
            listeners.add(new Acceptor(THREAD, advertised, client -> serve(client, gateway)));
        }
    }

    /** Ends when one side disconnects. Batches without a response then stay pending and are resent. */
    private void serve(Socket client, InetSocketAddress gateway) throws IOException {
        Set<Integer> pending = ConcurrentHashMap.newKeySet();
        try (client;
                Socket server = new Socket()) {
            server.connect(gateway, TIMEOUT_MS);
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            Acceptor.start(THREAD, () -> forwardResponses(server, client, pending));
            while (true) {
                byte[] frame = read(client);
                ByteBuffer header = ByteBuffer.wrap(frame);
                if (header.getShort(0) == PRODUCE) {
                    int correlationId = header.getInt(2 * Short.BYTES);
                    pending.add(correlationId);
                    AFTER_RESPONSE_TIME.execute(() -> {
                        if (pending.remove(correlationId)) {
                            brokers.forEach(broker -> Acceptor.start(THREAD, () -> send(broker, frame)));
                        }
                    });
                }
                write(server, frame);
            }
        }
    }

    private static void forwardResponses(Socket server, Socket client, Set<Integer> pending) throws IOException {
        try (server;
                client) {
            while (true) {
                byte[] frame = read(server);
                pending.remove(ByteBuffer.wrap(frame).getInt(0));
                write(client, frame);
            }
        }
    }

    /** Sends a batch directly to a broker, which rejects it unless it is the leader. */
    private static void send(InetSocketAddress broker, byte[] frame) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(broker, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            write(socket, frame);
            read(socket);
        }
    }

    private static byte[] read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        ByteBuffer withLength = ByteBuffer.allocate(Integer.BYTES + frame.length);
        socket.getOutputStream()
                .write(withLength.putInt(frame.length).put(frame).array());
    }

    @Override
    public void close() {
        listeners.forEach(Acceptor::close);
    }
}
