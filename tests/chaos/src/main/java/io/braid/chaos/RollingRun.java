package io.braid.chaos;

import io.braid.chaos.load.Load;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs a rolling restart under load. For each node, sends SIGTERM, starts the node and waits until all replicas are
 * in sync. Writes a history. Used by one thread.
 */
final class RollingRun extends ScenarioRun {

    /** The pause between two restarts, for JIT compilation on the restarted node. */
    private static final long CALM_MS = 20_000;

    /**
     * The pause before the first restart. On few cores, JIT compilation in three JVMs would otherwise dominate the
     * measured pauses.
     */
    private static final long WARM_UP_MS = 60_000;

    /** The running cluster to restart, or empty to start one. */
    private final Optional<NodeCluster> external;

    RollingRun(RunPlan plan, Optional<NodeCluster> external, Consumer<String> log) throws IOException {
        super("rolling", plan, log);
        this.external = external;
    }

    @Override
    void execute() throws IOException, InterruptedException {
        about.put("broker", external.isPresent() ? "cluster" : plan.broker());
        about.put("client", plan.client().text());
        about.put("nodes", plan.nodes());
        NodeCluster cluster = own(external.isPresent() ? external.get() : localCluster());
        startNodes();
        Load load = startLoad(plan.load(RunPlan.TOPIC + "-" + System.currentTimeMillis(), RECORD_BYTES, 2), clients());
        Thread.sleep(WARM_UP_MS);
        for (int node = 1; node <= cluster.size(); node++) {
            faults.note("sending SIGTERM to node " + node);
            cluster.stop(node);
            faults.note("starting node " + node);
            cluster.launch(node);
            awaitRecovery();
            faults.note("node " + node + " is back and in sync");
            Thread.sleep(CALM_MS);
        }
        load.readAll(RECOVERY);
    }

    private NodeCluster localCluster() throws IOException, InterruptedException {
        return plan.kafkaHome().isPresent()
                ? KafkaNodes.cluster(ChaosRun.kafkaSetup(plan))
                : ChaosRun.plainCluster(plan);
    }
}
