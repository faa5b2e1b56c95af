package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.perf.measure.Driver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Takes restore points under load and process faults, destroys all nodes and their disks, restores one point into a new
 * cluster, and continues the load there. Used by one thread; the backups run on another.
 */
final class DisasterRun extends ScenarioRun {
    private static final long BACKUP_PAUSE_MS = 4_000;

    /** A restore point, and the times between which it was taken. */
    private record Point(String id, long startedMs, long doneMs) {}

    private final List<Point> points = new CopyOnWriteArrayList<>();
    private Load oldLoad;
    private TransactionalLoad oldTransactions;

    private final ScenarioOptions options;

    DisasterRun(RunPlan plan, ScenarioOptions options, Consumer<String> log) throws IOException {
        super("disaster", plan, log);
        this.options = options;
    }

    @Override
    void execute() throws IOException, InterruptedException {
        String replay = plan.replay() + " --scenario disaster --restore-nodes " + options.restoreNodes;
        about.put("replay", replay);
        history.note(Op.Note.Kind.RUN, "chaos", replay);
        log.accept("replay: " + replay);
        loadAndDestroy(own(ChaosRun.plainCluster(plan)));
        // An older point also shows that its objects outlived later merges and deletions.
        Point point = points.get(new SplittableRandom(plan.seed()).nextInt(points.size()));
        history.event(
                Op.RESTORE, "point", Map.of("topic", RunPlan.TOPIC, "s", point.startedMs(), "done", point.doneMs()));
        BraidMachines cluster =
                own(ChaosRun.plainCluster(plan.on(options.restoreNodes, Optional.empty(), plan.directory())));
        faults.note("restoring " + point.id() + " into " + cluster.size() + " nodes");
        cluster.restore(point.id());
        resume();
    }

    private void loadAndDestroy(BraidMachines cluster) throws IOException, InterruptedException {
        startNodes();
        oldTransactions = transactions(clients());
        oldLoad = startLoad(plan.load(RunPlan.TOPIC, RECORD_BYTES, 3), clients());
        oldTransactions.start();
        for (String topic : TransactionalLoad.TOPICS) {
            if (!admin.awaitWritten(topic, TransactionalLoad.PARTITIONS, RECOVERY)) {
                faults.stuck("nothing was written to " + topic);
            }
        }
        backUpDuringFaults(cluster);
        awaitRecovery();
        backUp(cluster);
        recordExits();
        faults.note("kill -9 of all nodes, deleting their data");
        cluster.close();
        oldLoad.abandon();
        oldTransactions.abandon();
        closeCluster();
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.wipe(node);
        }
    }

    private void backUpDuringFaults(BraidMachines cluster) throws IOException, InterruptedException {
        try (Driver backups = new Driver()) {
            backups.every("chaos-backups", BACKUP_PAUSE_MS, () -> {
                try {
                    backUp(cluster);
                } catch (IOException e) {
                    faults.note(e.getMessage()); // A backup may fail during a fault.
                }
            });
            injectProcessFaults(cluster, plan.seed(), plan.lengthMs());
            backups.throwIfFailed();
        }
    }

    private void backUp(BraidMachines cluster) throws IOException, InterruptedException {
        long startedMs = history.nowMs();
        String id = cluster.backUp();
        points.add(new Point(id, startedMs, history.nowMs()));
        faults.note("took restore point " + id);
    }

    private void resume() throws IOException, InterruptedException {
        faults.note("starting the restored nodes");
        startNodes();
        try (Load load = oldLoad.successor(clients());
                TransactionalLoad transactions = oldTransactions.successor(clients(), plan.seed())) {
            awaitRecovery();
            RestoredState state = new RestoredState(admin, history);
            state.addTopic(RunPlan.TOPIC, plan.partitions());
            TransactionalLoad.TOPICS.forEach(topic -> state.addTopic(topic, TransactionalLoad.PARTITIONS));
            state.recordPartitions();
            state.recordGroup(TransactionalLoad.GROUP);
            for (String group : Load.groups()) {
                state.recordGroup(group);
            }
            faults.note("resuming the load");
            load.start();
            transactions.start();
            state.awaitNewRecords();
            load.stopWriting();
            faults.note("performing the final read");
            load.readAll(RECOVERY);
            transactions.readAll(RECOVERY);
        }
    }
}
