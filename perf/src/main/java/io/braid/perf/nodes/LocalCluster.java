package io.braid.perf.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A cluster of local Braid or Apache Kafka processes, created by {@link BraidNodes} or {@link KafkaNodes}. */
public class LocalCluster implements NodeCluster {
    /** The name of the client listener. It uses PLAINTEXT unless the node's settings override the protocol. */
    static final String CLIENTS = "CLIENTS";

    /** The name of the optional gateway listener. */
    static final String GATEWAYS = "GATEWAYS";

    private static final Duration START = Duration.ofMinutes(3);

    private final Path directory;
    private final Ports ports;
    private final Duration stopTimeout;
    private final TreeMap<Integer, NodeProcess> nodes;

    /**
     * @param directory contains a data directory and a log file per node
     * @param stopTimeout the time that a node has to shut down before it is killed
     * @param nodes the processes by node id, starting at 1
     */
    LocalCluster(Path directory, Ports ports, Duration stopTimeout, Map<Integer, NodeProcess> nodes) {
        this.directory = directory;
        this.ports = ports;
        this.stopTimeout = stopTimeout;
        this.nodes = new TreeMap<>(nodes);
    }

    /** Takes over the nodes of another cluster object, which must no longer be used. */
    protected LocalCluster(LocalCluster same) {
        this(same.directory, same.ports, same.stopTimeout, same.nodes);
    }

    /** Creates a stopped node of another system, which is ready once it has printed {@code readyText}. */
    public static LocalCluster ofCommand(Path directory, Ports ports, List<String> command, String readyText) {
        NodeProcess node = new NodeProcess(command, Map.of(), log(directory, 1), readyText);
        return new LocalCluster(directory, ports, START, Map.of(1, node));
    }

    /** Returns the data directory of a node under a cluster directory. */
    public static Path data(Path directory, int node) {
        return directory.resolve("node-" + node);
    }

    static Path log(Path directory, int node) {
        return directory.resolve("node-" + node + ".log");
    }

    @Override
    public int size() {
        return nodes.size();
    }

    public Path directory() {
        return directory;
    }

    public Ports ports() {
        return ports;
    }

    @Override
    public String bootstrap() {
        return nodes.keySet().stream()
                .map(node -> "127.0.0.1:" + ports.of(node, Ports.KAFKA))
                .collect(Collectors.joining(","));
    }

    /** Returns the bootstrap addresses of the gateway listeners. */
    public String gateways() {
        return nodes.keySet().stream()
                .map(node -> "127.0.0.1:" + ports.of(node, Ports.GATEWAY))
                .collect(Collectors.joining(","));
    }

    /** Returns the address of a node's client listener. */
    public InetSocketAddress address(int node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.of(node, Ports.KAFKA));
    }

    /** Returns the {@code host:port} of a node's controller listener. */
    public String controller(int node) {
        return "127.0.0.1:" + ports.of(node, Ports.CONTROLLER);
    }

    /** Returns the {@code host:port} of a node's admin listener. */
    public String admin(int node) {
        return "127.0.0.1:" + ports.of(node, Ports.ADMIN);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        start(size(), START);
    }

    /** Like {@link #start(int, Duration)}, with the default timeout. */
    public void start(int first) throws IOException, InterruptedException {
        start(first, START);
    }

    /** Starts nodes 1 to {@code first}, which must include all controllers, and waits until they are ready. */
    public void start(int first, Duration timeout) throws IOException, InterruptedException {
        for (int node = 1; node <= first; node++) {
            launch(node);
        }
        for (int node = 1; node <= first; node++) {
            requireReady(node, timeout);
        }
    }

    /** Like {@link #awaitReady}, but throws on timeout. */
    public void requireReady(int node, Duration timeout) throws IOException, InterruptedException {
        if (!awaitReady(node, timeout)) {
            throw new IOException("node " + node + " did not become ready; see " + log(node));
        }
    }

    @Override
    public void launch(int node) throws IOException {
        launch(node, List.of());
    }

    /** Returns the command line that starts a node. */
    protected List<String> command(int node) {
        return nodes.get(node).command();
    }

    /** Appends a word to an environment variable of a node, for all later starts. */
    public void appendToEnvironment(int node, String name, String word) {
        nodes.get(node).appendToEnvironment(name, word);
    }

    /** Starts a node with additional command-line arguments. */
    public void launch(int node, List<String> more) throws IOException {
        nodes.get(node).launch(more);
    }

    @Override
    public boolean awaitReady(int node, Duration timeout) throws InterruptedException {
        return nodes.get(node).awaitReady(timeout);
    }

    @Override
    public void stop(int node) throws IOException, InterruptedException {
        nodes.get(node).terminate(stopTimeout);
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill(int node) throws InterruptedException {
        nodes.get(node).kill();
    }

    /** Sends SIGSTOP. The node stops responding, but its connections stay open. */
    public void pause(int node) throws IOException, InterruptedException {
        nodes.get(node).pause();
    }

    /** Sends SIGCONT. */
    public void resume(int node) throws IOException, InterruptedException {
        nodes.get(node).resume();
    }

    public boolean runs(int node) {
        return nodes.get(node).runs();
    }

    public boolean paused(int node) {
        return nodes.get(node).paused();
    }

    /** Returns the pid of a node's JVM, which the launcher execs, or -1 if the node is not running. */
    public long pid(int node) {
        return nodes.get(node).pid();
    }

    /** Returns the pids of the running nodes, in node id order. */
    public List<Long> pids() {
        return nodes.values().stream()
                .filter(NodeProcess::runs)
                .map(NodeProcess::pid)
                .collect(Collectors.toList());
    }

    /** Returns the exit status of a node, or -1 if it is running or has never run. */
    public int exitStatus(int node) {
        return nodes.get(node).exitStatus();
    }

    public Path data(int node) {
        return data(directory, node);
    }

    /** Returns the file with the standard output and standard error of all runs of a node. */
    public Path log(int node) {
        return log(directory, node);
    }

    /** Describes the nodes that exited unexpectedly, reporting each exit once. Any thread may call this. */
    @Override
    public List<String> unexpectedExits() {
        return nodes.entrySet().stream()
                .flatMap(node -> node.getValue().takeUnexpectedExits().stream()
                        .map(status -> "node " + node.getKey() + " exited with status " + status + "; see "
                                + log(node.getKey())))
                .collect(Collectors.toList());
    }

    /** Kills the running nodes and keeps their data. */
    @Override
    public void close() {
        nodes.values().forEach(node -> {
            try {
                node.kill();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Registers a shutdown hook that kills the nodes when this JVM exits, and returns this cluster. */
    public LocalCluster killOnExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        return this;
    }
}
