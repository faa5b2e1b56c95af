package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.KafkaMachines;
import io.braid.chaos.cluster.Machines;
import io.braid.chaos.history.Op;
import io.braid.chaos.plan.Plan;
import io.braid.chaos.plan.PlanExecutor;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs a machine failure {@link Plan} on a new cluster under load. Repeats the failure in rounds until the time is up,
 * and waits for full recovery between rounds. A node is started exactly once after each termination. Writes a history.
 * Used by one thread.
 */
final class PlanRun extends ScenarioRun {
    /** Time for JIT compilation on the nodes before the first round. */
    private static final long WARM_UP_MS = 20_000;

    private static final long CALM_MS = 8_000;

    /** The maximum number of nodes that one run can replace. */
    private static final int SPARES = 3;

    private final Plan failure;
    private Machines machines;
    private int rounds;

    /** The longest time from the end of a fault until all replicas were in sync and all controllers had caught up. */
    private long recoveryMs;

    PlanRun(RunPlan plan, Plan failure) throws IOException {
        super("plan", plan);
        this.failure = failure;
    }

    @Override
    void execute() throws IOException, InterruptedException {
        log.accept(failure.text() + " on " + plan.broker() + ": " + failure.description);
        RunPlan all =
                plan.on(plan.nodes() + (failure == Plan.REPLACE ? SPARES : 0), plan.kafkaHome(), plan.directory());
        int diskMib = failure == Plan.FULL_DISK ? ChaosRun.SMALL_DISK_SPARE_MIB : 0;
        machines = own(
                plan.kafkaHome().isPresent()
                        ? new KafkaMachines(all.kafkaSetup(), plan.nodes(), diskMib)
                        : all.braid(BraidMachines.Network.ALL, diskMib));
        history.note(Op.Note.Kind.RUN, "plan", failure.text());
        machines.start(plan.nodes(), LocalCluster.START);
        connect(machines.brokers());
        startLoad(TOPIC, RECORD_BYTES, 2, clients());
        if (!admin.awaitWritten(TOPIC, options.partitions, RECOVERY)) {
            faults.stuck("some partitions had no records before the first fault");
        }
        rounds();
        load.readAll(RECOVERY);
    }

    private void rounds() throws IOException, InterruptedException {
        PlanExecutor executor = new PlanExecutor(machines, plan.nodes(), this::runLoadFor, faults::note);
        runLoadFor(WARM_UP_MS);
        long endNs = System.nanoTime() + options.lengthMs() * 1_000_000;
        do {
            int victim = victim(executor, rounds);
            try {
                if (!executor.round(failure, victim)) {
                    break;
                }
            } catch (IOException e) {
                faults.stuck(e.getMessage());
            }
            recordExits();
            for (int node : executor.members()) {
                machines.launch(node); // No effect unless the node died.
            }
            awaitMembers(executor);
            recoveryMs = Math.max(recoveryMs, (System.nanoTime() - executor.faultEndNs()) / 1_000_000);
            rounds++;
            runLoadFor(CALM_MS);
        } while (System.nanoTime() < endNs);
    }

    /** Picks the node to fail, alternating between the active controller's node and the next node. */
    private int victim(PlanExecutor executor, int round) {
        try (ClusterAdmin fresh = new ClusterAdmin(machines.brokers())) {
            int leader = fresh.controllerLeader()
                    .filter(executor.members()::contains)
                    .orElseGet(() -> executor.members().iterator().next());
            return round % 2 == 0 ? leader : executor.next(leader);
        }
    }

    /** Waits for full recovery, using a new client that has no stale connections. */
    private void awaitMembers(PlanExecutor executor) {
        executor.members().forEach(this::awaitReady);
        try (ClusterAdmin fresh = new ClusterAdmin(machines.brokers())) {
            Optional<String> missing = fresh.awaitInSync(RECOVERY);
            missing.ifPresent(faults::stuck);
            fresh.awaitControllers(executor.members(), missing.isPresent() ? Duration.ZERO : RECOVERY)
                    .ifPresent(faults::stuck);
        }
        faults.note("recovered");
    }

    private void runLoadFor(long ms) throws InterruptedException {
        long endNs = System.nanoTime() + ms * 1_000_000;
        while (System.nanoTime() < endNs) {
            load.replaceBroken();
            Thread.sleep(50);
        }
    }

    /** Runs the plan and adds it to the table. Keeps the history and logs, and also the node data of a failed run. */
    CheckReport runInto(PlanTable table) throws IOException, InterruptedException {
        CheckReport report = run();
        table.add(new PlanTable.Run(
                failure, plan.broker(), rounds, report.longestPauseOfAllMs(), recoveryMs, report.anomalies()));
        about.put("plan", failure.text());
        about.put("broker", plan.broker());
        about.put("client", options.client.text());
        about.put("rounds", rounds);
        about.put("whole-again-ms", recoveryMs);
        if (report.valid()) {
            for (int node = 1; node <= machines.size(); node++) {
                LiveDirectory.remove(machines.data(node));
            }
        } else {
            about.put("history", plan.history().toString());
        }
        return report;
    }
}
