package io.braid.chaos;

import io.braid.perf.measure.Commands;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;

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
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);

    /** Whether the options name a running cluster, and the shell commands that stop and start its nodes. */
    private final boolean external;

    RollingRun(RunPlan plan, boolean external) throws IOException {
        super("rolling", plan);
        this.external = external;
    }

    @Override
    void execute() throws IOException, InterruptedException {
        about.put("broker", external ? "cluster" : plan.broker());
        about.put("client", options.client.text());
        about.put("nodes", plan.nodes());
        if (external) {
            connect(options.security.brokers(options.bootstrap));
            restartAll(node -> shell(options.stopCommand, node), node -> {
                shell(options.startCommand, node);
                admin.awaitInSync(RECOVERY).ifPresent(faults::stuck);
            });
        } else {
            LocalCluster cluster = own(plan.plainCluster());
            startNodes();
            restartAll(cluster::stop, node -> {
                cluster.launch(node);
                awaitRecovery();
            });
        }
    }

    private interface NodeAction {
        void run(int node) throws IOException, InterruptedException;
    }

    private void restartAll(NodeAction stop, NodeAction startAndSync) throws IOException, InterruptedException {
        startLoad(TOPIC + "-" + System.currentTimeMillis(), RECORD_BYTES, 2, clients());
        Thread.sleep(WARM_UP_MS);
        for (int node = 1; node <= plan.nodes(); node++) {
            faults.note("sending SIGTERM to node " + node);
            stop.run(node);
            faults.note("starting node " + node);
            startAndSync.run(node);
            faults.note("node " + node + " is back and in sync");
            Thread.sleep(CALM_MS);
        }
        load.readAll(RECOVERY);
    }

    private static void shell(String command, int node) throws IOException, InterruptedException {
        String line = command.replace("{}", Integer.toString(node));
        Commands.Outcome outcome = Commands.run(COMMAND_TIMEOUT, "sh", "-c", line);
        outcome.orThrow("'" + line + "' exited with " + outcome.status());
    }
}
