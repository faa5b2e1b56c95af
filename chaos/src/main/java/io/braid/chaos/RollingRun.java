package io.braid.chaos;

import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.LoadPlan;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs a rolling restart under load. For each node, sends SIGTERM, starts the node and waits until all replicas are
 * in sync. Writes a history. Used by one thread.
 */
final class RollingRun {
    private static final Duration RECOVERY = Duration.ofMinutes(3);

    /** The pause between two restarts, for JIT compilation on the restarted node. */
    private static final long CALM_MS = 20_000;

    /**
     * The pause before the first restart. On few cores, JIT compilation in three JVMs would otherwise dominate the
     * measured pauses.
     */
    private static final long WARM_UP_MS = 60_000;

    private final NodeCluster cluster;
    private final ClientKind client;
    private final Path history;
    private final int partitions;
    private final int rate;
    private final long seed;
    private final Consumer<String> log;

    /** @param cluster the cluster, which this run starts and closes */
    RollingRun(
            NodeCluster cluster,
            ClientKind client,
            Path history,
            int partitions,
            int rate,
            long seed,
            Consumer<String> log) {
        this.cluster = cluster;
        this.client = client;
        this.history = history;
        this.partitions = partitions;
        this.rate = rate;
        this.seed = seed;
        this.log = log;
    }

    void run() throws IOException, InterruptedException {
        Files.createDirectories(history.getParent());
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try (HistoryFile file = new HistoryFile(history);
                cluster) {
            log.accept("starting " + cluster.size() + " nodes");
            cluster.start();
            String topic = RunPlan.TOPIC + "-" + System.currentTimeMillis();
            try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers())) {
                int replicas = Math.min(3, cluster.size());
                admin.createTopic(topic, partitions, replicas, Math.min(2, replicas));
                try (Load load = new Load(plan(topic), file)) {
                    load.start();
                    Thread.sleep(WARM_UP_MS);
                    for (int node = 1; node <= cluster.size(); node++) {
                        restart(node, admin, file);
                    }
                    load.stopWriting();
                    load.readAll(RECOVERY);
                }
            }
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private void restart(int node, ClusterAdmin admin, HistoryFile file) throws IOException, InterruptedException {
        note(file, "sending SIGTERM to node " + node);
        cluster.stop(node);
        note(file, "starting node " + node);
        cluster.launch(node);
        if (!cluster.awaitReady(node, RECOVERY)) {
            file.note(Op.Note.Kind.STUCK, "rolling", "node " + node + " did not become ready");
        }
        Optional<String> missing = admin.awaitInSync(RECOVERY);
        missing.ifPresent(description -> file.note(Op.Note.Kind.STUCK, "rolling", description));
        note(file, "node " + node + " is back and in sync");
        Thread.sleep(CALM_MS);
    }

    private void note(HistoryFile file, String description) {
        file.note(Op.Note.Kind.FAULT, "rolling", description);
        log.accept(String.format("%7.1f s  %s", file.nowMs() / 1000.0, description));
    }

    private LoadPlan plan(String topic) {
        return new LoadPlan(client, cluster.brokers(), topic, partitions, 3, rate, 150, 2, 2, Map.of(), seed);
    }
}
