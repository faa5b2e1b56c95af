package io.braid.chaos;

import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.Machines;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.LoadPlan;
import io.braid.chaos.plan.Plan;
import io.braid.chaos.plan.PlanExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a machine failure {@link Plan} on a new cluster under load. Repeats the failure in rounds until the time is up,
 * and waits for full recovery between rounds. A node is started exactly once after each termination. Writes a history.
 * Used by one thread.
 */
final class PlanRun {
    private static final Duration RECOVERY = Duration.ofMinutes(3);
    /** Time for JIT compilation on the nodes before the first round. */
    private static final long WARM_UP_MS = 20_000;

    private static final long CALM_MS = 8_000;

    private final Machines machines;
    private final int members;
    private final Plan plan;
    private final RunPlan settings;
    private final Path history;
    private final Consumer<String> log;

    /**
     * Measurements of the run.
     *
     * @param rounds the number of completed rounds
     * @param recoveryMs the longest time from the end of a fault until all replicas were in sync and all
     *     controllers had caught up
     */
    record Result(int rounds, long recoveryMs) {}

    /** @param machines the cluster, which this run starts and closes; nodes beyond {@code members} are spares */
    PlanRun(Machines machines, int members, Plan plan, RunPlan settings, Path history, Consumer<String> log) {
        this.machines = machines;
        this.members = members;
        this.plan = plan;
        this.settings = settings;
        this.history = history;
        this.log = log;
    }

    Result run() throws IOException, InterruptedException {
        Files.createDirectories(history.getParent());
        Thread hook = new Thread(machines::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try (HistoryFile file = new HistoryFile(history);
                machines) {
            file.note(Op.Note.Kind.RUN, "plan", plan.text());
            machines.start(members);
            try (ClusterAdmin admin = new ClusterAdmin(machines.brokers())) {
                admin.createTopic(RunPlan.TOPIC, settings.partitions(), settings.replicas(), settings.minInSync());
            }
            try (Load load = new Load(load(), file)) {
                load.start();
                Result result = rounds(load, file);
                load.stopWriting();
                load.readAll(RECOVERY);
                recordUnexpectedExits(file);
                return result;
            }
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private Result rounds(Load load, HistoryFile file) throws IOException, InterruptedException {
        PlanExecutor executor =
                new PlanExecutor(machines, members, ms -> runLoadFor(ms, load), description -> note(file, description));
        try (ClusterAdmin admin = new ClusterAdmin(machines.brokers())) {
            if (!admin.awaitWritten(RunPlan.TOPIC, settings.partitions(), RECOVERY)) {
                stuck(file, "some partitions had no records before the first fault");
            }
        }
        runLoadFor(WARM_UP_MS, load);
        long endNs = System.nanoTime() + settings.lengthMs() * 1_000_000;
        long recoveryMs = 0;
        int rounds = 0;
        do {
            int victim = victim(executor, rounds);
            try {
                if (!executor.round(plan, victim)) {
                    break;
                }
            } catch (IOException e) {
                file.note(Op.Note.Kind.STUCK, "plan", e.getMessage());
                log.accept("stuck: " + e.getMessage());
            }
            recordUnexpectedExits(file);
            for (int node : executor.members()) {
                machines.launch(node); // No effect unless the node died.
            }
            awaitRecovery(executor, file);
            recoveryMs = Math.max(recoveryMs, (System.nanoTime() - executor.faultEndNs()) / 1_000_000);
            rounds++;
            runLoadFor(CALM_MS, load);
        } while (System.nanoTime() < endNs);
        return new Result(rounds, recoveryMs);
    }

    /** Picks the node to fail, alternating between the active controller's node and the next node. */
    private int victim(PlanExecutor executor, int round) throws InterruptedException {
        try (ClusterAdmin admin = new ClusterAdmin(machines.brokers())) {
            int leader = admin.controllerLeader()
                    .filter(executor.members()::contains)
                    .orElseGet(() -> executor.members().iterator().next());
            return round % 2 == 0 ? leader : executor.next(leader);
        }
    }

    /** Waits for full recovery, using a new client that has no stale connections. */
    private void awaitRecovery(PlanExecutor executor, HistoryFile file) throws InterruptedException {
        for (int node : executor.members()) {
            if (!machines.awaitReady(node, RECOVERY)) {
                stuck(file, "node " + node + " did not become ready");
            }
        }
        try (ClusterAdmin admin = new ClusterAdmin(machines.brokers())) {
            Optional<String> missing = admin.awaitInSync(RECOVERY);
            missing.ifPresent(description -> stuck(file, description));
            admin.awaitControllers(executor.members(), missing.isPresent() ? Duration.ZERO : RECOVERY)
                    .ifPresent(description -> stuck(file, description));
        }
        note(file, "recovered");
    }

    private void recordUnexpectedExits(HistoryFile file) {
        for (String death : machines.unexpectedExits()) {
            file.note(Op.Note.Kind.DIED, "plan", death);
            log.accept(death);
        }
    }

    private void stuck(HistoryFile file, String description) {
        file.note(Op.Note.Kind.STUCK, "plan", description);
        log.accept("stuck: " + description);
    }

    private void note(HistoryFile file, String description) {
        file.note(Op.Note.Kind.FAULT, "plan", description);
        log.accept(String.format("%7.1f s  %s", file.nowMs() / 1000.0, description));
    }

    private static void runLoadFor(long ms, Load load) throws InterruptedException {
        long endNs = System.nanoTime() + ms * 1_000_000;
        while (System.nanoTime() < endNs) {
            load.replaceBroken();
            Thread.sleep(50);
        }
    }

    private LoadPlan load() {
        return new LoadPlan(
                settings.client(),
                machines.brokers(),
                RunPlan.TOPIC,
                settings.partitions(),
                3,
                settings.rate(),
                150,
                2,
                2,
                Map.of(),
                settings.seed());
    }
}
