package io.braid.perf.nodes;

import io.braid.perf.measure.LiveDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/**
 * The local nodes of a benchmark, which are initially stopped. Closing the testbed or ending this JVM kills them and
 * deletes their data, but keeps their logs.
 */
public final class Testbed extends LocalCluster {
    private final List<Path> owned = new CopyOnWriteArrayList<>();
    private Admin admin;

    public Testbed(LocalCluster nodes) {
        super(nodes);
        nodes.setup().ids().forEach(node -> owned.add(nodes.data(node)));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    public static Testbed braid(Path directory, int nodes, String heap, Map<String, String> settings)
            throws IOException {
        return braid(new NodeSetup(BraidNodes.command(), directory, nodes, heap, settings));
    }

    public static Testbed braid(NodeSetup setup) throws IOException {
        return new Testbed(BraidNodes.cluster(setup, BraidNodes.Binding.WITHOUT_GATEWAYS));
    }

    public static Testbed kafka(Path home, Path directory, int nodes, String heap, Map<String, String> settings)
            throws IOException, InterruptedException {
        return new Testbed(KafkaNodes.cluster(new NodeSetup(home, directory, nodes, heap, settings)));
    }

    public Testbed keepData(boolean keep) {
        if (keep) {
            owned.clear();
        }
        return this;
    }

    /** Returns a client that stays open until the testbed closes. */
    public synchronized Admin adminClient() {
        if (admin == null) {
            admin = brokers().admin();
        }
        return admin;
    }

    /** Returns a runner whose steps fail as soon as a node exits. */
    public Steps steps(Consumer<String> log, Duration limit) {
        return new Steps(log, limit, () -> !unexpectedExits().isEmpty());
    }

    /** Deletes another directory together with the nodes' data, and returns it. */
    public Path own(Path directory) {
        owned.add(directory);
        return directory;
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
        super.close();
        try {
            for (Path directory : owned) {
                LiveDirectory.remove(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
