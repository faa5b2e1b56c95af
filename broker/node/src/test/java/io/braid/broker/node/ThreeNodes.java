package io.braid.broker.node;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/** Three nodes in this JVM, each of which is both controller and broker. Owned by the test thread. */
public final class ThreeNodes implements AutoCloseable {
    private static final int MAX_HELD_PORTS = 500;
    private static final Queue<Socket> PORT_HOLDERS = new ArrayDeque<>();

    private final Path directory;
    private final Map<Integer, Integer> controllerPorts = new TreeMap<>();
    private final Map<Integer, Integer> raftPorts = new TreeMap<>();
    private final Map<Integer, BraidNode> running = new TreeMap<>();

    public ThreeNodes(Path directory) throws Exception {
        this.directory = directory;
        for (int id = 1; id <= 3; id++) {
            controllerPorts.put(id, freePort());
            raftPorts.put(id, freePort());
        }
    }

    public ThreeNodes startAll(String... settings) throws Exception {
        List<CompletableFuture<Void>> starts = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                start(id, settings);
                            } catch (Exception e) {
                                throw new IllegalStateException(e);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        return this;
    }

    BraidNode start(int id, String... settings) throws Exception {
        BraidNode node = BraidNode.start(NodeConfig.parse(config(id, settings)));
        synchronized (running) {
            running.put(id, node);
        }
        return node;
    }

    Map<String, String> config(int id, String... settings) {
        Map<String, String> texts = new HashMap<>(TestNode.config(directory.resolve("node-" + id)));
        texts.put("node.id", Integer.toString(id));
        texts.put("controller.listener", "127.0.0.1:" + controllerPorts.get(id));
        texts.put("raft.listener", "127.0.0.1:" + raftPorts.get(id));
        texts.put("controller.quorum.voters", voters());
        for (int i = 0; i < settings.length; i += 2) {
            texts.put(settings[i], settings[i + 1]);
        }
        return texts;
    }

    /** Returns the value of {@code controller.quorum.voters}. */
    String voters() {
        return controllerPorts.entrySet().stream()
                .map(e -> e.getKey() + "@127.0.0.1:" + e.getValue() + ":" + raftPorts.get(e.getKey()))
                .collect(Collectors.joining(","));
    }

    public String controller(int id) {
        return "127.0.0.1:" + controllerPorts.get(id);
    }

    void stop(int id) {
        running.remove(id).close();
    }

    public Admin admin() {
        return Admin.create(Map.of(
                "bootstrap.servers",
                running.values().stream()
                        .map(node -> "127.0.0.1:" + node.kafkaAddresses().get(0).getPort())
                        .collect(Collectors.joining(",")),
                "default.api.timeout.ms",
                "60000",
                "reconnect.backoff.max.ms",
                "100"));
    }

    /**
     * Returns a port that a server can bind explicitly. An accepted connection stays open on it, so that the operating
     * system does not assign it to another process while the server is stopped.
     */
    static synchronized int freePort() throws IOException {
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

    @Override
    public void close() {
        running.values().parallelStream().forEach(BraidNode::close);
    }
}
