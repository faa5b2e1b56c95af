package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Creates local Braid clusters whose nodes run {@code bin/braid start}. The first three nodes are also controllers.
 * Stateless.
 */
public final class BraidNodes {

    public static final String LOOPBACK = "127.0.0.1";
    private static final int MAX_CONTROLLERS = 3;
    private static final Duration STOP = Duration.ofSeconds(60);

    private BraidNodes() {}

    /** Chooses the addresses to which the nodes bind. Nodes always advertise 127.0.0.1. */
    @FunctionalInterface
    public interface Binding {
        Binding WITHOUT_GATEWAYS = (node, kind) -> kind == Ports.GATEWAY ? "" : LOOPBACK;

        /** Returns the host of a listener in {@link Ports}. An empty string omits the gateway listener. */
        String host(int node, int kind);
    }

    /** Returns the ids of a new cluster's controllers. */
    public static List<Integer> controllers(NodeSetup setup) {
        return setup.ids().subList(0, Math.min(setup.nodes(), MAX_CONTROLLERS));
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
            Commands.run(Duration.ofMinutes(5), "env", "BRAID_CDS=now", "BRAID_BUILD=off", command(), "version");
        }
    }

    /** Creates a cluster on free ports without starting it. */
    public static LocalCluster cluster(NodeSetup setup, Binding binding) throws IOException {
        Files.createDirectories(setup.directory());
        Ports ports = Ports.free(setup.nodes());
        Map<String, String> environment = Map.of("BRAID_BUILD", "off", "BRAID_HEAP", setup.heap());
        return new LocalCluster(setup, ports, STOP, node -> {
            List<String> settings = LocalCluster.setOptions(settings(setup, ports, node, binding));
            List<String> command = Commands.words(
                    setup.installation(), "start", "--data", LocalCluster.data(setup.directory(), node), settings);
            return new NodeProcess(
                    command, environment, LocalCluster.log(setup.directory(), node), "braid ready node=" + node + " ");
        });
    }

    /** Returns the value of {@code controller.quorum.voters}. */
    public static String voters(Ports ports, Collection<Integer> controllers) {
        return controllers.stream()
                .map(id -> id + "@" + ports.address(id, Ports.CONTROLLER) + ":" + ports.of(id, Ports.RAFT))
                .collect(Collectors.joining(","));
    }

    /** Returns the settings that give a node its roles in a quorum of these controllers. */
    public static Map<String, String> roles(String roles, Ports ports, Collection<Integer> controllers) {
        return Map.of("process.roles", roles, "controller.quorum.voters", voters(ports, controllers));
    }

    private static Map<String, String> settings(NodeSetup setup, Ports ports, int node, Binding binding) {
        IntFunction<String> bound = kind -> binding.host(node, kind) + ":" + ports.of(node, kind);
        Map<String, String> settings = new LinkedHashMap<>(setup.settings());
        settings.putIfAbsent(
                "flush", "replicated"); // Kafka and the other peers acknowledge without an fsync by default.
        settings.put("node.id", Integer.toString(node));
        settings.putAll(roles(node <= MAX_CONTROLLERS ? "broker,controller" : "broker", ports, controllers(setup)));
        settings.putIfAbsent("listener.security.protocol.map", LocalCluster.CLIENTS + ":PLAINTEXT");
        settings.put("listeners", LocalCluster.CLIENTS + "://" + bound.apply(Ports.KAFKA));
        settings.put("advertised.listeners", LocalCluster.CLIENTS + "://" + ports.address(node, Ports.KAFKA));
        if (!binding.host(node, Ports.GATEWAY).isEmpty()) {
            String listener = "," + LocalCluster.GATEWAYS;
            settings.merge("listeners", listener + "://" + bound.apply(Ports.GATEWAY), String::concat);
            settings.merge(
                    "advertised.listeners", listener + "://" + ports.address(node, Ports.GATEWAY), String::concat);
            settings.merge("listener.security.protocol.map", listener + ":PLAINTEXT", String::concat);
            settings.put("listener.name." + LocalCluster.GATEWAYS.toLowerCase(Locale.ROOT) + ".gateway", "true");
        }
        settings.put("controller.listener", bound.apply(Ports.CONTROLLER));
        settings.put("raft.listener", bound.apply(Ports.RAFT));
        settings.put("inter.broker.listener", bound.apply(Ports.BROKER));
        settings.put("advertised.inter.broker.listener", ports.address(node, Ports.BROKER));
        settings.put("admin.listener", ports.address(node, Ports.ADMIN));
        return settings;
    }
}
