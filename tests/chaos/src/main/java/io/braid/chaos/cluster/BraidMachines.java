package io.braid.chaos.cluster;

import io.braid.perf.measure.Commands;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import io.braid.perf.nodes.SocketOwners;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Braid nodes, each started by {@code bin/braid start}. The first three are also controllers. */
public final class BraidMachines extends LocalCluster implements Machines {
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration QUORUM_CHANGE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(3);

    private final Setup setup;
    private final Ports ports;
    private final Proxies proxies = new Proxies();
    private final Set<Integer> controllers = new TreeSet<>();
    private final SmallDisk smallDisk;
    private final Optional<FaultyGateway> faulty;

    /** The traffic that passes through proxies and can therefore be cut. */
    public enum Network {
        NOTHING,
        /** Traffic between nodes. */
        NODES,
        /** Traffic between nodes and client traffic. */
        ALL
    }

    /** The kind of gateway listener that the nodes offer. */
    public enum Gateways {
        NONE,
        /** One gateway per node. */
        SOUND,
        /** One gateway per node, behind a {@link FaultyGateway}. */
        FAULTY
    }

    /**
     * Configuration of the nodes.
     *
     * @param command the path of bin/braid
     * @param directory the directory for data and logs
     * @param heap the heap size of each node, in -Xmx syntax
     * @param cuttable the part of the network that can be cut
     * @param smallDiskMib the size of the last node's disk if mounting is allowed, or 0 for an ordinary directory
     * @param gateways the kind of gateway
     * @param settings the configuration of every node
     */
    public record Setup(
            Path command,
            Path directory,
            int nodes,
            String heap,
            Network cuttable,
            int smallDiskMib,
            Gateways gateways,
            Map<String, String> settings) {
        public Setup {
            settings = Map.copyOf(settings);
        }
    }

    public BraidMachines(Setup setup) throws IOException, InterruptedException {
        this(setup, Ports.free(setup.nodes()));
    }

    private BraidMachines(Setup setup, Ports ports) throws IOException, InterruptedException {
        super(BraidNodes.cluster(
                new BraidNodes.Setup(setup.command(), setup.directory(), setup.nodes(), setup.heap(), setup.settings()),
                ports,
                node -> setup.cuttable() == Network.NOTHING ? "127.0.0.1" : Proxies.host(node),
                node -> setup.cuttable() == Network.ALL ? Proxies.host(node) : "127.0.0.1",
                node -> switch (setup.gateways()) {
                    case NONE -> "";
                    case SOUND -> "127.0.0.1";
                    case FAULTY -> Proxies.host(node);
                }));
        this.setup = setup;
        this.ports = ports;
        this.faulty = setup.gateways() == Gateways.FAULTY
                ? Optional.of(new FaultyGateway(ports, setup.nodes()))
                : Optional.empty();
        this.smallDisk = new SmallDisk(data(setup.nodes()), setup.smallDiskMib());
        IntStream.rangeClosed(1, BraidNodes.controllers(setup.nodes())).forEach(controllers::add);
        for (int node = 1; node <= setup.nodes() && setup.cuttable() != Network.NOTHING; node++) {
            proxies.add(node, Links.Lane.BROKER, ports.of(node, Ports.BROKER));
            proxies.add(node, Links.Lane.CONTROLLER, ports.of(node, Ports.CONTROLLER));
            proxies.add(node, Links.Lane.RAFT, ports.of(node, Ports.RAFT));
            if (setup.cuttable() == Network.ALL) {
                proxies.add(node, Links.Lane.KAFKA, ports.of(node, Ports.KAFKA));
            }
        }
    }

    /** Whether this machine supports network faults, which require connection owner lookup and all of 127/8. */
    public static boolean networkCanBeCut() {
        return SocketOwners.available() && System.getProperty("os.name").equals("Linux");
    }

    /** Returns the links between nodes. Changes have no effect unless the network can be cut. */
    @Override
    public Links links() {
        return proxies.links();
    }

    /** Closes all connections between two nodes. */
    public void drop(int a, int b) {
        proxies.drop(a, b);
    }

    /** Deletes all data of a stopped node. */
    public void wipe(int node) throws IOException {
        if (runs(node)) {
            throw new IllegalStateException("node " + node + " is still running");
        }
        for (int attempt = 0; ; attempt++) {
            try {
                smallDisk.clearOrRemove(data(node));
                return;
            } catch (IOException e) {
                if (attempt == 3) {
                    throw e;
                }
            }
        }
    }

    /** Deletes the node's data and starts it. A controller rejoins through {@code bin/braid quorum replace}. */
    @Override
    public void startEmpty(int node) throws IOException, InterruptedException {
        wipe(node);
        if (controllers.contains(node)) {
            retryQuorumChange("quorum", "replace", Integer.toString(node));
        }
        launch(node);
    }

    /**
     * Replaces the node by running {@code quorum remove}, {@code quorum add}, {@code shards drain} and {@code brokers
     * remove}.
     */
    @Override
    public void replace(int removed, int successor) throws IOException, InterruptedException {
        retryQuorumChange("quorum", "remove", Integer.toString(removed));
        controllers.remove(removed);
        retryQuorumChange("quorum", "add", BraidNodes.voters(ports, List.of(successor)));
        controllers.add(successor);
        launch(successor);
        requireReady(successor, COPY_TIMEOUT);
        operateOrFail("shards", "drain", Integer.toString(removed), "--wait");
        operateOrFail("brokers", "remove", Integer.toString(removed));
    }

    /** Returns the extra arguments for a node that was added as a controller later. */
    private List<String> addedControllerArguments(int node) {
        return node <= BraidNodes.controllers(setup.nodes()) || !controllers.contains(node)
                ? List.of()
                : List.of(
                        "--set",
                        "process.roles=broker,controller",
                        "--set",
                        "controller.quorum.voters=" + BraidNodes.voters(ports, controllers));
    }

    /** Runs {@code bin/braid} against the running brokers, and throws if it fails. */
    public void operateOrFail(String... command) throws IOException, InterruptedException {
        requireSuccess(operate(List.of(command), COPY_TIMEOUT), command);
    }

    /** Retries a quorum change until it succeeds, because the quorum may temporarily have no leader. */
    private void retryQuorumChange(String... command) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + QUORUM_CHANGE_TIMEOUT.toNanos();
        Commands.Outcome outcome = quorum(List.of(command));
        while (!outcome.ok() && System.nanoTime() < deadlineNs) {
            Thread.sleep(200);
            outcome = quorum(List.of(command));
        }
        requireSuccess(outcome, command);
    }

    private static void requireSuccess(Commands.Outcome outcome, String... command) throws IOException {
        outcome.orThrow("braid " + String.join(" ", command) + " exited with " + outcome.status());
    }

    /**
     * Exhausts the last node's disk space. Fills its small disk or, if none could be mounted, restarts the node with an
     * unreachable free-space threshold.
     *
     * @return a description of the method used
     */
    @Override
    public String fillDisk() throws IOException, InterruptedException {
        if (smallDisk.mounted()) {
            smallDisk.fill();
            return "filled";
        }
        int node = size();
        stop(node);
        launch(node, List.of("--set", "log.min.free.bytes=" + Long.MAX_VALUE / 2));
        return "restarted with an unreachable free-space threshold, because no disk can be mounted here";
    }

    @Override
    public void emptyDisk() throws IOException, InterruptedException {
        if (smallDisk.mounted()) {
            smallDisk.release();
        } else {
            stop(size());
            launch(size());
        }
    }

    /** Takes a restore point and returns its id. Any thread may call this. */
    public String backUp() throws IOException, InterruptedException {
        Commands.Outcome outcome = braid(List.of("backup", "create", "--quick", "--bootstrap", bootstrap()));
        requireSuccess(outcome, "backup", "create");
        Matcher point = Pattern.compile("point=(\\S+)").matcher(outcome.output());
        if (!point.find()) {
            throw new IOException("braid backup create named no restore point: " + outcome.output());
        }
        return point.group(1);
    }

    /** Restores a point into the empty directories of all nodes. */
    public void restore(String point) throws IOException, InterruptedException {
        String brokers =
                IntStream.rangeClosed(1, size()).mapToObj(Integer::toString).collect(Collectors.joining(","));
        for (int node = 1; node <= size(); node++) {
            List<String> arguments = new ArrayList<>(
                    List.of("restore", "--from", setup.settings().get(SharedStore.URL), "--point", point));
            arguments.addAll(List.of("--cluster-id", "restored", "--brokers", brokers, "--resume-retention"));
            List<String> start = command(node);
            arguments.addAll(start.subList(start.indexOf("start") + 1, start.size()));
            requireSuccess(braid(arguments, COPY_TIMEOUT), "restore");
        }
    }

    /** Runs {@code bin/braid} against a running controller. */
    Commands.Outcome quorum(List<String> arguments) throws IOException, InterruptedException {
        int controller = controllers.stream()
                .filter(id -> runs(id) && !paused(id))
                .findFirst()
                .orElse(1);
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--controller", "127.0.0.1:" + ports.of(controller, Ports.CONTROLLER)));
        return braid(all);
    }

    /** Runs {@code bin/braid} against the running brokers. */
    Commands.Outcome operate(List<String> arguments) throws IOException, InterruptedException {
        return operate(arguments, COMMAND_TIMEOUT);
    }

    private Commands.Outcome operate(List<String> arguments, Duration timeout)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--bootstrap", running()));
        return braid(all, timeout);
    }

    /** Returns the addresses of the running nodes, or of all nodes if none is running. */
    private String running() {
        String running = IntStream.rangeClosed(1, size())
                .filter(id -> runs(id) && !paused(id))
                .mapToObj(id -> "127.0.0.1:" + ports.of(id, Ports.KAFKA))
                .collect(Collectors.joining(","));
        return running.isEmpty() ? bootstrap() : running;
    }

    Commands.Outcome braid(List<String> arguments) throws IOException, InterruptedException {
        return braid(arguments, COMMAND_TIMEOUT);
    }

    Commands.Outcome braid(List<String> arguments, Duration timeout) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(setup.command().toString()));
        command.addAll(arguments);
        return Commands.run(timeout, command, Map.of("BRAID_BUILD", "off"));
    }

    @Override
    public void close() {
        super.close();
        faulty.ifPresent(FaultyGateway::close);
        proxies.close();
        smallDisk.close();
    }

    @Override
    public void launch(int node, List<String> more) throws IOException {
        List<String> arguments = new ArrayList<>(addedControllerArguments(node));
        arguments.addAll(more);
        super.launch(node, arguments);
        proxies.launched(node, pid(node));
    }
}
