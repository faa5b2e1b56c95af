package io.braid.cli.rehearse;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import io.braid.cli.node.NodeLauncher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An in-process cluster of three broker and controller nodes on free loopback ports. Confined to one thread. */
final class RehearsedCluster implements AutoCloseable {
    private static final int NODES = 3;

    /** The listeners of a node. */
    private enum Listener {
        KAFKA,
        CONTROLLER,
        RAFT,
        INTER_BROKER
    }

    private final NodeLauncher launcher;
    private final Path directory;
    private final Map<Listener, List<Integer>> ports = new HashMap<>();
    private final Map<Integer, NodeLauncher.Running> running = new HashMap<>();

    private RehearsedCluster(NodeLauncher launcher, Path directory) throws IOException {
        this.launcher = launcher;
        this.directory = directory;
        for (Listener listener : Listener.values()) {
            ports.put(listener, new ArrayList<>());
            for (int node = 1; node <= NODES; node++) {
                ports.get(listener).add(freePort());
            }
        }
    }

    /** Starts the cluster and waits until all nodes are ready. */
    static RehearsedCluster start(NodeLauncher launcher, Path directory) throws IOException, ConfigException {
        RehearsedCluster cluster = new RehearsedCluster(launcher, directory);
        Map<Integer, CompletableFuture<NodeLauncher.Running>> starting = new HashMap<>();
        for (int node = 1; node <= NODES; node++) {
            NodeConfig config = cluster.config(node);
            starting.put(node, CompletableFuture.supplyAsync(() -> launcher.start(config), RehearsedCluster::onThread));
        }
        starting.forEach((node, started) -> cluster.running.put(node, started.join()));
        return cluster;
    }

    /** Shuts a node down cleanly and starts it again. */
    void restart(int node) throws ConfigException {
        running.remove(node).close();
        running.put(node, launcher.start(config(node)));
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> address(node, Listener.KAFKA))
                .collect(Collectors.joining(","));
    }

    private NodeConfig config(int node) throws ConfigException {
        String voters = IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> id + "@" + address(id, Listener.CONTROLLER) + ":" + port(id, Listener.RAFT))
                .collect(Collectors.joining(","));
        return NodeConfig.parse(Map.of(
                "node.id", Integer.toString(node),
                "log.dirs", directory.resolve("node-" + node).toString(),
                "listeners", "PLAINTEXT://" + address(node, Listener.KAFKA),
                "controller.listener", address(node, Listener.CONTROLLER),
                "controller.quorum.voters", voters,
                "raft.listener", address(node, Listener.RAFT),
                "inter.broker.listener", address(node, Listener.INTER_BROKER),
                "admin.listener", "127.0.0.1:0",
                "default.replication.factor", Integer.toString(NODES)));
    }

    private String address(int node, Listener listener) {
        return "127.0.0.1:" + port(node, listener);
    }

    private int port(int node, Listener listener) {
        return ports.get(listener).get(node - 1);
    }

    /**
     * Returns a free port in TIME_WAIT. A node can bind it, but for a minute the operating system does not assign it to
     * another socket, so two listeners never receive the same port.
     */
    private static int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort())) {
            server.accept().close(); // the side that closes first enters TIME_WAIT
            return client.getPort();
        }
    }

    /** Stops all nodes concurrently; otherwise the last ones would wait for controllers that have already stopped. */
    @Override
    public void close() {
        CompletableFuture.allOf(running.values().stream()
                        .map(node -> CompletableFuture.runAsync(node::close, RehearsedCluster::onThread))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private static void onThread(Runnable task) {
        new Thread(task, "rehearsal").start();
    }
}
