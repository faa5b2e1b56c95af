package io.braid.broker.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The ports and settings of local nodes 1 to N, each of which is both controller and broker. Immutable. */
final class ClusterPlan {
    private static final int CONTROLLER = 0;
    private static final int RAFT = 1;
    private static final int KAFKA = 2;
    private static final int INTER_BROKER = 3;
    private static final int GATEWAY = 4;
    private static final int KINDS = 5;

    private final Path directory;
    private final int nodes;
    private final List<Integer> ports;
    private final List<String> settings;

    /**
     * @param settings alternating keys and values for every node; in a value, {@code {data}} is replaced by the
     *     node's directory, {@code {kafka}} by the port of its default listener, and {@code {gateway}} by the port of a
     *     second listener
     */
    ClusterPlan(Path directory, int nodes, String... settings) throws IOException {
        this.directory = directory;
        this.nodes = nodes;
        this.ports = new ArrayList<>();
        for (int i = 0; i < nodes * KINDS; i++) {
            ports.add(Ports.freePort());
        }
        this.settings = List.of(settings);
    }

    int nodes() {
        return nodes;
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> "127.0.0.1:" + port(node, KAFKA))
                .collect(Collectors.joining(","));
    }

    int kafkaPort(int node) {
        return port(node, KAFKA);
    }

    /** Returns the address of a node's second listener, if it has one. */
    String gateway(int node) {
        return "127.0.0.1:" + port(node, GATEWAY);
    }

    String controller(int node) {
        return "127.0.0.1:" + port(node, CONTROLLER);
    }

    String[] settings(int node) {
        List<String> all = new ArrayList<>(List.of(
                "node.id", Integer.toString(node),
                "controller.quorum.voters", voters(),
                "listeners", "PLAINTEXT://127.0.0.1:" + port(node, KAFKA),
                "controller.listener", controller(node),
                "raft.listener", "127.0.0.1:" + port(node, RAFT),
                "inter.broker.listener", "127.0.0.1:" + port(node, INTER_BROKER),
                "default.replication.factor", Integer.toString(nodes)));
        settings.forEach(one -> all.add(one.replace("{data}", data(node).toString())
                .replace("{kafka}", Integer.toString(port(node, KAFKA)))
                .replace("{gateway}", Integer.toString(port(node, GATEWAY)))));
        return all.toArray(String[]::new);
    }

    private String voters() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> node + "@127.0.0.1:" + port(node, CONTROLLER) + ":" + port(node, RAFT))
                .collect(Collectors.joining(","));
    }

    private int port(int node, int kind) {
        return ports.get((node - 1) * KINDS + kind);
    }
}
