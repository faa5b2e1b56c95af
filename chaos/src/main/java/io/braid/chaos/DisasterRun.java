package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.FaultLog;
import io.braid.chaos.fault.Nemesis;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.TransactionalLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Takes restore points under load and process faults, destroys all nodes and their disks, restores one point into a new
 * cluster, and continues the load there. Used by one thread; the backups run on another.
 */
final class DisasterRun {
    private static final long BACKUP_PAUSE_MS = 4_000;

    /** A restore point, and the times between which it was taken. */
    private record Point(String id, long startedMs, long doneMs) {}

    private final RunPlan plan;
    private final HistoryFile history;
    private final Consumer<String> log;
    private final List<Point> points = new CopyOnWriteArrayList<>();
    private Load oldLoad;
    private TransactionalLoad oldTransactions;

    DisasterRun(RunPlan plan, HistoryFile history, Consumer<String> log) {
        this.plan = plan;
        this.history = history;
        this.log = log;
    }

    void run(int restoredNodes) throws IOException, InterruptedException {
        try (BraidMachines cluster = cluster(plan)) {
            loadAndDestroy(cluster);
        }
        // An older point also shows that its objects outlived later merges and deletions.
        Point point = points.get(new SplittableRandom(plan.seed()).nextInt(points.size()));
        history.add(new Op.Event(
                history.nowMs(),
                Op.RESTORE,
                "point",
                Map.of("topic", RunPlan.TOPIC, "s", point.startedMs(), "done", point.doneMs())));
        try (BraidMachines cluster = cluster(plan.withNodes(restoredNodes))) {
            note("restoring " + point.id() + " into " + restoredNodes + " nodes");
            cluster.restore(point.id());
            resume(cluster);
        }
    }

    private static BraidMachines cluster(RunPlan plan) throws IOException, InterruptedException {
        BraidMachines cluster = new BraidMachines(ChaosRun.setup(plan, BraidMachines.Network.NOTHING, 0));
        cluster.killOnExit();
        return cluster;
    }

    private void loadAndDestroy(BraidMachines cluster) throws IOException, InterruptedException {
        log.accept("starting " + cluster.size() + " nodes in " + plan.directory());
        cluster.start();
        try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers());
                Load load = new Load(ChaosRun.load(plan, cluster), history);
                TransactionalLoad transactions = new TransactionalLoad(
                        plan.client(), cluster.bootstrap(), RunPlan.TOPIC, history, plan.seed())) {
            oldLoad = load;
            oldTransactions = transactions;
            admin.createTopic(RunPlan.TOPIC, plan.partitions(), plan.replicas(), plan.minInSync());
            for (String topic : transactions.topics()) {
                admin.createTopic(topic, transactions.partitions(), plan.replicas(), plan.minInSync());
            }
            load.start();
            transactions.start();
            for (String topic : transactions.topics()) {
                if (!admin.awaitWritten(topic, transactions.partitions(), ChaosRun.RECOVERY)) {
                    history.note(Op.Note.Kind.STUCK, "chaos", "nothing was written to " + topic);
                }
            }
            backUpDuringFaults(cluster, admin);
            ChaosRun.awaitRecovery(cluster, admin, history);
            backUp(cluster);
            recordExits(cluster);
            note("kill -9 of all nodes, deleting their data");
            cluster.close();
            load.abandon();
            transactions.abandon();
        }
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.wipe(node);
        }
    }

    private void backUpDuringFaults(BraidMachines cluster, ClusterAdmin admin)
            throws IOException, InterruptedException {
        CountDownLatch healed = new CountDownLatch(1);
        Thread backups = new Thread(() -> backUpUntil(healed, cluster), "chaos-backups");
        backups.start();
        try {
            Set<Fault> faults =
                    plan.faults().stream().filter(Fault::isProcessFault).collect(Collectors.toSet());
            new Nemesis(cluster, admin, Optional.empty(), new FaultLog(history, log))
                    .run(Schedule.of(plan.seed(), plan.nodes(), plan.lengthMs(), faults), () -> recordExits(cluster));
        } finally {
            healed.countDown();
            backups.join();
        }
    }

    private void backUpUntil(CountDownLatch healed, BraidMachines cluster) {
        try {
            while (!healed.await(BACKUP_PAUSE_MS, TimeUnit.MILLISECONDS)) {
                try {
                    backUp(cluster);
                } catch (IOException e) {
                    note(e.getMessage()); // A backup may fail during a fault.
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void backUp(BraidMachines cluster) throws IOException, InterruptedException {
        long startedMs = history.nowMs();
        String id = cluster.backUp();
        points.add(new Point(id, startedMs, history.nowMs()));
        note("took restore point " + id);
    }

    private void resume(BraidMachines cluster) throws IOException, InterruptedException {
        note("starting the restored nodes");
        cluster.start();
        try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers());
                Load load = oldLoad.successor(ChaosRun.load(plan, cluster));
                TransactionalLoad transactions = oldTransactions.successor(cluster.bootstrap(), plan.seed())) {
            ChaosRun.awaitRecovery(cluster, admin, history);
            RestoredState state = new RestoredState(admin, history);
            state.addTopic(RunPlan.TOPIC, plan.partitions());
            transactions.topics().forEach(topic -> state.addTopic(topic, transactions.partitions()));
            state.recordPartitions();
            state.recordGroup(TransactionalLoad.GROUP);
            for (String group : Load.groups()) {
                state.recordGroup(group);
            }
            note("resuming the load");
            load.start();
            transactions.start();
            state.awaitNewRecords();
            load.stopWriting();
            note("performing the final read");
            load.readAll(ChaosRun.RECOVERY);
            transactions.readAll(ChaosRun.RECOVERY);
            recordExits(cluster);
        }
    }

    private void recordExits(BraidMachines cluster) {
        cluster.unexpectedExits().forEach(exit -> history.note(Op.Note.Kind.DIED, "chaos", exit));
    }

    private void note(String text) {
        history.note(Op.Note.Kind.FAULT, "disaster", text);
        log.accept(String.format("%7.1f s  %s", history.nowMs() / 1000.0, text));
    }
}
