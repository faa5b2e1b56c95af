package io.braid.perf.nodes;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Commands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** A cluster of local Braid or Apache Kafka processes, created by {@link BraidNodes} or {@link KafkaNodes}. Used by one thread. */
public class LocalCluster implements AutoCloseable {
    /** The name of the client listener. It uses PLAINTEXT unless the node's settings override the protocol. */
    static final String CLIENTS = "CLIENTS";

    /** The name of the optional gateway listener. */
    static final String GATEWAYS = "GATEWAYS";

    public static final Duration START = Duration.ofMinutes(3);

    private final NodeSetup setup;
    private final Ports ports;
    private final Duration stopTimeout;
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<Integer, List<String>> overrides = new HashMap<>();

    /**
     * @param stopTimeout the time that a node has to shut down before it is killed
     * @param process creates the stopped process of a node
     */
    LocalCluster(NodeSetup setup, Ports ports, Duration stopTimeout, IntFunction<NodeProcess> process) {
        this.setup = setup;
        this.ports = ports;
        this.stopTimeout = stopTimeout;
        setup.ids().forEach(node -> nodes.put(node, process.apply(node)));
    }

    /** Takes over the nodes of another cluster object, which must no longer be used. */
    protected LocalCluster(LocalCluster same) {
        this(same.setup, same.ports, same.stopTimeout, same.nodes::get);
    }

    /** Creates a stopped node of another system, which is ready once it has printed {@code readyText}. */
    public static LocalCluster ofCommand(Path directory, Ports ports, List<String> command, String readyText) {
        NodeSetup setup = new NodeSetup(Path.of(command.get(0)), directory, 1, "", Map.of());
        return new LocalCluster(
                setup, ports, START, node -> new NodeProcess(command, Map.of(), log(directory, node), readyText));
    }

    /** Returns the data directory of a node under a cluster directory. */
    public static Path data(Path directory, int node) {
        return directory.resolve("node-" + node);
    }

    static Path log(Path directory, int node) {
        return directory.resolve("node-" + node + ".log");
    }

    public int size() {
        return nodes.size();
    }

    public NodeSetup setup() {
        return setup;
    }

    public Ports ports() {
        return ports;
    }

    /** Returns the client addresses of all nodes. */
    public String bootstrap() {
        return ports.addresses(setup.ids(), Ports.KAFKA);
    }

    public Brokers brokers() {
        return Brokers.at(bootstrap());
    }

    /** Returns the address of a node's client listener. */
    public InetSocketAddress address(int node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.of(node, Ports.KAFKA));
    }

    /** Returns the {@code host:port} of a node's admin listener. */
    public String admin(int node) {
        return ports.address(node, Ports.ADMIN);
    }

    /** Starts all nodes that are not running, and waits until they are ready. */
    public void start() throws IOException {
        start(size(), START);
    }

    /** Starts nodes 1 to {@code first}, which must include all controllers, and waits until they are ready. */
    public void start(int first, Duration timeout) throws IOException {
        for (int node = 1; node <= first; node++) {
            launch(node);
        }
        for (int node = 1; node <= first; node++) {
            requireReady(node, timeout);
        }
    }

    /** Like {@link #awaitReady}, but throws on timeout. */
    public void requireReady(int node, Duration timeout) throws IOException {
        if (!awaitReady(node, timeout)) {
            throw new IOException("node " + node + " did not become ready; see " + log(node));
        }
    }

    /** Starts a node unless it is running. Does not wait. */
    public void launch(int node) throws IOException {
        nodes.get(node).launch(overrides.getOrDefault(node, List.of()));
    }

    /** Overrides the configuration of a Braid node for all later starts. Replaces its earlier overrides. */
    public void configure(int node, Map<String, String> settings) {
        overrides.put(node, setOptions(settings));
    }

    static List<String> setOptions(Map<String, String> settings) {
        List<String> options = new ArrayList<>();
        settings.forEach((key, value) -> options.addAll(List.of("--set", key + "=" + value)));
        return options;
    }

    /** Runs a command of this cluster's {@code bin/braid}, given as {@link Commands#words}, to completion. */
    public Commands.Outcome braid(Duration timeout, Object... words) throws IOException, InterruptedException {
        return Commands.run(timeout, "env", "BRAID_BUILD=off", setup.installation(), Commands.words(words));
    }

    /** Returns the command line that starts a node. */
    protected List<String> command(int node) {
        return nodes.get(node).command();
    }

    /** Appends a word to an environment variable of a node, for all later starts. */
    public void appendToEnvironment(int node, String name, String word) {
        nodes.get(node).appendToEnvironment(name, word);
    }

    /** Waits until a node is ready. Returns false if it exits or the timeout expires. */
    public boolean awaitReady(int node, Duration timeout) {
        return nodes.get(node).awaitReady(timeout);
    }

    /** Sends SIGTERM and waits for the process to exit. Kills it if the shutdown times out. */
    public void stop(int node) throws IOException, InterruptedException {
        nodes.get(node).terminate(stopTimeout);
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill(int node) {
        nodes.get(node).kill();
    }

    public final void killAll() {
        nodes.values().forEach(NodeProcess::kill);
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
        return data(setup.directory(), node);
    }

    /** Returns the file with the standard output and standard error of all runs of a node. */
    public Path log(int node) {
        return log(setup.directory(), node);
    }

    /** Describes the nodes that exited unexpectedly, reporting each exit once. Any thread may call this. */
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
        killAll();
    }
}
