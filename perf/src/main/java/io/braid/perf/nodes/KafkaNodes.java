package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates local Apache Kafka clusters in KRaft mode for comparison. Each node is a broker and a controller, and uses
 * the JVM flags of Kafka's scripts. Stateless.
 */
public final class KafkaNodes {
    private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";
    private static final Duration FORMAT = Duration.ofSeconds(60);
    private static final Duration STOP = Duration.ofMinutes(3);

    private KafkaNodes() {}

    /**
     * The settings of a cluster.
     *
     * @param home a Kafka distribution or a directory of its jars
     * @param directory the directory for data and logs
     * @param heap the heap size per node, in -Xmx syntax
     * @param settings the configuration overrides of every node
     */
    public record Setup(Path home, Path directory, int nodes, String heap, Map<String, String> settings) {
        public Setup {
            settings = Map.copyOf(settings);
        }
    }

    /**
     * Creates and formats a cluster on free ports without starting it.
     *
     * @throws IOException if the jars are missing or the storage tool fails
     */
    public static LocalCluster cluster(Setup setup) throws IOException, InterruptedException {
        Ports ports = Ports.free(setup.nodes());
        String voters = IntStream.rangeClosed(1, setup.nodes())
                .mapToObj(id -> id + "@127.0.0.1:" + ports.of(id, Ports.CONTROLLER))
                .collect(Collectors.joining(","));
        LocalCluster cluster = cluster(setup, ports, node -> "127.0.0.1", Map.of("controller.quorum.voters", voters));
        for (int node = 1; node <= setup.nodes(); node++) {
            format(setup, node, List.of());
        }
        return cluster;
    }

    /**
     * Creates an unformatted cluster with a dynamic quorum, which each node joins when it starts.
     *
     * @param host the bind address of a node's listeners; nodes always advertise 127.0.0.1
     * @throws IOException if the jars are missing
     */
    public static LocalCluster withDynamicQuorum(Setup setup, Ports ports, IntFunction<String> host)
            throws IOException {
        String controllers = IntStream.rangeClosed(1, setup.nodes())
                .mapToObj(id -> "127.0.0.1:" + ports.of(id, Ports.CONTROLLER))
                .collect(Collectors.joining(","));
        return cluster(
                setup,
                ports,
                host,
                Map.of(
                        "controller.quorum.bootstrap.servers",
                        controllers,
                        "controller.quorum.auto.join.enable",
                        "true"));
    }

    private static LocalCluster cluster(Setup setup, Ports ports, IntFunction<String> host, Map<String, String> quorum)
            throws IOException {
        Path directory = setup.directory();
        Files.createDirectories(directory);
        Files.writeString(
                directory.resolve("log4j2.properties"),
                """
                rootLogger.level=info
                rootLogger.appenderRef.out.ref=out
                appender.out.type=Console
                appender.out.name=out
                appender.out.layout.type=PatternLayout
                appender.out.layout.pattern=%d %p %c %m%n
                """);
        Map<Integer, NodeProcess> nodes = new LinkedHashMap<>();
        for (int node = 1; node <= setup.nodes(); node++) {
            Path properties = properties(setup, node);
            Files.writeString(properties, text(setup, ports, node, host.apply(node), quorum));
            nodes.put(
                    node,
                    new NodeProcess(
                            command(
                                    setup.home(),
                                    setup.heap(),
                                    "-Dlog4j2.configurationFile=" + directory.resolve("log4j2.properties"),
                                    "kafka.Kafka",
                                    properties.toString()),
                            Map.of(),
                            LocalCluster.log(directory, node),
                            "Kafka Server started"));
        }
        return new LocalCluster(directory, ports, STOP, nodes);
    }

    /**
     * Formats the empty data directory of a node.
     *
     * @param more additional arguments for the storage tool
     * @throws IOException if the storage tool fails
     */
    public static void format(Setup setup, int node, List<String> more) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Commands.JAVA,
                "-Xmx256m",
                "-cp",
                classPath(setup.home()),
                "kafka.tools.StorageTool",
                "format",
                "-t",
                CLUSTER_ID,
                "-c",
                properties(setup, node).toString()));
        command.addAll(more);
        Commands.run(FORMAT, command, Map.of()).orThrow("cannot format Kafka's storage");
    }

    private static Path properties(Setup setup, int node) {
        return setup.directory().resolve("node-" + node + ".properties");
    }

    private static String classPath(Path home) throws IOException {
        Path jars = Files.isDirectory(home.resolve("libs")) ? home.resolve("libs") : home;
        if (!Files.isDirectory(jars)) {
            throw new IOException("no Apache Kafka jars found in " + home);
        }
        return jars.toAbsolutePath() + "/*";
    }

    /**
     * Returns a command that runs one of Kafka's programs with the JVM flags of Kafka's scripts.
     *
     * @param arguments further JVM flags, the main class and its arguments
     * @throws IOException if the jars are missing
     */
    public static List<String> command(Path home, String heap, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Commands.JAVA,
                "-Xmx" + heap,
                "-Xms" + heap,
                "-server",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Djava.awt.headless=true",
                "-cp",
                classPath(home)));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String text(Setup setup, Ports ports, int node, String host, Map<String, String> quorum) {
        int replicas = Math.min(3, setup.nodes());
        int kafka = ports.of(node, Ports.KAFKA);
        int controller = ports.of(node, Ports.CONTROLLER);
        Map<String, String> all = new LinkedHashMap<>();
        all.put("process.roles", "broker,controller");
        all.put("node.id", Integer.toString(node));
        all.putAll(quorum);
        all.put(
                "listeners",
                LocalCluster.CLIENTS + "://" + host + ":" + kafka + ",CONTROLLER://" + host + ":" + controller);
        all.put(
                "advertised.listeners",
                LocalCluster.CLIENTS + "://127.0.0.1:" + kafka + ",CONTROLLER://127.0.0.1:" + controller);
        all.put("inter.broker.listener.name", LocalCluster.CLIENTS);
        all.put("controller.listener.names", "CONTROLLER");
        all.put("listener.security.protocol.map", LocalCluster.CLIENTS + ":PLAINTEXT");
        all.put("log.dirs", LocalCluster.data(setup.directory(), node).toString());
        all.put("default.replication.factor", Integer.toString(replicas));
        all.put("min.insync.replicas", Integer.toString(Math.min(2, replicas)));
        all.put("offsets.topic.replication.factor", Integer.toString(replicas));
        all.put("share.coordinator.state.topic.replication.factor", Integer.toString(replicas));
        all.put("transaction.state.log.replication.factor", Integer.toString(replicas));
        all.putAll(setup.settings());
        all.merge("listener.security.protocol.map", ",CONTROLLER:PLAINTEXT", String::concat);
        StringBuilder text = new StringBuilder();
        all.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }
}
