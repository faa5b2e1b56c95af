package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates local Braid clusters whose nodes run {@code bin/braid start}. The first three nodes are also controllers.
 * Stateless.
 */
public final class BraidNodes {
    private static final int MAX_CONTROLLERS = 3;
    private static final Duration STOP = Duration.ofSeconds(60);

    private BraidNodes() {}

    /**
     * The settings of a cluster.
     *
     * @param command the path of bin/braid
     * @param directory the directory for data and logs
     * @param heap the heap size per node, in -Xmx syntax
     * @param settings the configuration of every node
     */
    public record Setup(Path command, Path directory, int nodes, String heap, Map<String, String> settings) {
        public Setup {
            settings = Map.copyOf(settings);
        }
    }

    /** Returns the number of controllers in a cluster of the given size. They have the lowest node ids. */
    public static int controllers(int nodes) {
        return Math.min(nodes, MAX_CONTROLLERS);
    }

    /** Returns the path of the {@code bin/braid} script that launched this tool. */
    public static Path command() throws IOException {
        String command = System.getProperty("braid.command");
        if (command == null) {
            throw new IOException("cannot locate bin/braid to start nodes; run this tool through bin/braid");
        }
        return Path.of(command).toAbsolutePath();
    }

    /** Creates the launcher's class data archive, unless BRAID_CDS is set, so that all measurements use it. */
    public static void createClassDataArchive() throws IOException, InterruptedException {
        if (System.getenv("BRAID_CDS") == null) {
            List<String> version = List.of(command().toString(), "version");
            Commands.run(Duration.ofMinutes(5), version, Map.of("BRAID_CDS", "now", "BRAID_BUILD", "off"));
        }
    }

    /** Runs a {@code braid} command to completion. */
    public static Commands.Outcome run(Duration timeout, List<String> words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(command().toString()));
        line.addAll(words);
        return Commands.run(timeout, line, Map.of("BRAID_BUILD", "off"));
    }

    /** Creates a cluster on free ports without starting it. */
    public static LocalCluster cluster(Setup setup) throws IOException {
        return cluster(setup, Ports.free(setup.nodes()), node -> "127.0.0.1", node -> "127.0.0.1", node -> "");
    }

    /** Creates a cluster whose nodes also have a gateway listener. */
    public static LocalCluster withGateways(Setup setup, Ports ports) throws IOException {
        IntFunction<String> loopback = node -> "127.0.0.1";
        return cluster(setup, ports, loopback, loopback, loopback);
    }

    /**
     * Creates a cluster without starting it. Nodes always advertise 127.0.0.1.
     *
     * @param host the bind address of a node's internal listeners
     * @param clientHost the bind address of its client listener
     * @param gatewayHost the bind address of its gateway listener, or an empty string for none
     */
    public static LocalCluster cluster(
            Setup setup,
            Ports ports,
            IntFunction<String> host,
            IntFunction<String> clientHost,
            IntFunction<String> gatewayHost)
            throws IOException {
        Files.createDirectories(setup.directory());
        Map<String, String> environment = Map.of("BRAID_BUILD", "off", "BRAID_HEAP", setup.heap());
        Map<Integer, NodeProcess> nodes = new LinkedHashMap<>();
        for (int node = 1; node <= setup.nodes(); node++) {
            nodes.put(
                    node,
                    new NodeProcess(
                            arguments(
                                    setup,
                                    ports,
                                    node,
                                    host.apply(node),
                                    clientHost.apply(node),
                                    gatewayHost.apply(node)),
                            environment,
                            LocalCluster.log(setup.directory(), node),
                            "braid ready node=" + node + " "));
        }
        return new LocalCluster(setup.directory(), ports, STOP, nodes);
    }

    /** Returns the value of {@code controller.quorum.voters}. */
    public static String voters(Ports ports, Collection<Integer> controllers) {
        return controllers.stream()
                .map(id -> id + "@127.0.0.1:" + ports.of(id, Ports.CONTROLLER) + ":" + ports.of(id, Ports.RAFT))
                .collect(Collectors.joining(","));
    }

    private static List<String> arguments(
            Setup setup, Ports ports, int node, String host, String clientHost, String gatewayHost) {
        int controllers = controllers(setup.nodes());
        Map<String, String> settings = new LinkedHashMap<>(setup.settings());
        settings.put("node.id", Integer.toString(node));
        settings.put("process.roles", node <= controllers ? "broker,controller" : "broker");
        settings.put(
                "controller.quorum.voters",
                voters(ports, IntStream.rangeClosed(1, controllers).boxed().toList()));
        settings.putIfAbsent("listener.security.protocol.map", LocalCluster.CLIENTS + ":PLAINTEXT");
        settings.put("listeners", LocalCluster.CLIENTS + "://" + clientHost + ":" + ports.of(node, Ports.KAFKA));
        settings.put("advertised.listeners", LocalCluster.CLIENTS + "://127.0.0.1:" + ports.of(node, Ports.KAFKA));
        if (!gatewayHost.isEmpty()) {
            String at = "," + LocalCluster.GATEWAYS + "://%s:" + ports.of(node, Ports.GATEWAY);
            settings.merge("listeners", at.formatted(gatewayHost), String::concat);
            settings.merge("advertised.listeners", at.formatted("127.0.0.1"), String::concat);
            settings.merge(
                    "listener.security.protocol.map", "," + LocalCluster.GATEWAYS + ":PLAINTEXT", String::concat);
            settings.put("listener.name." + LocalCluster.GATEWAYS.toLowerCase(Locale.ROOT) + ".gateway", "true");
        }
        settings.put("controller.listener", host + ":" + ports.of(node, Ports.CONTROLLER));
        settings.put("raft.listener", host + ":" + ports.of(node, Ports.RAFT));
        settings.put("inter.broker.listener", host + ":" + ports.of(node, Ports.BROKER));
        settings.put("advertised.inter.broker.listener", "127.0.0.1:" + ports.of(node, Ports.BROKER));
        settings.put("admin.listener", "127.0.0.1:" + ports.of(node, Ports.ADMIN));
        List<String> arguments = new ArrayList<>(List.of(
                setup.command().toString(),
                "start",
                "--data",
                LocalCluster.data(setup.directory(), node).toString()));
        settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
        return arguments;
    }
}
