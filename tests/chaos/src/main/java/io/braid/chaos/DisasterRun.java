package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.perf.measure.Driver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes restore points under load and process faults, destroys all nodes and their disks, restores one point into a new
 * cluster, and continues the load there. Used by one thread; the backups run on another.
 */
final class DisasterRun extends ScenarioRun {
    private static final long BACKUP_PAUSE_MS = 4_000;

    /** A restore point, and the times between which it was taken. */
    private record Point(String id, long startedMs, long doneMs) {}

    private final List<Point> points = new CopyOnWriteArrayList<>();

    DisasterRun(RunPlan plan) throws IOException {
        super("disaster", plan);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        noteReplay("disaster --restore-nodes " + options.restoreNodes);
        loadAndDestroy(own(plan.plainBraid()));
        // An older point also shows that its objects outlived later merges and deletions.
        Point point = points.get(new SplittableRandom(options.seed).nextInt(points.size()));
        history.event(Op.RESTORE, "point", Map.of("topic", TOPIC, "s", point.startedMs(), "done", point.doneMs()));
        RunPlan restored = plan.on(options.restoreNodes, Optional.empty(), plan.directory());
        BraidMachines cluster = own(restored.plainBraid());
        faults.note("restoring " + point.id() + " into " + cluster.size() + " nodes");
        cluster.restore(point.id());
        resume();
    }

    private void loadAndDestroy(BraidMachines cluster) throws IOException, InterruptedException {
        startNodes();
        createTransactions(clients());
        startLoad(TOPIC, RECORD_BYTES, 3, clients());
        transactions.start();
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
        load.abandon();
        transactions.abandon();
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
            injectProcessFaults(cluster, options.seed, options.lengthMs());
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
        awaitRecovery();
        List<TopicPartition> partitions = new ArrayList<>(Clients.partitions(TOPIC, options.partitions));
        TransactionalLoad.TOPICS.forEach(
                topic -> partitions.addAll(Clients.partitions(topic, TransactionalLoad.PARTITIONS)));
        RestoredState state = new RestoredState(admin, history, partitions);
        Map<TopicPartition, Long> ends = state.recordPartitions();
        state.recordGroup(TransactionalLoad.GROUP);
        Load.groups().forEach(state::recordGroup);
        faults.note("resuming the load");
        resumeLoads();
        state.awaitGrowth(ends);
        load.stopWriting();
        faults.note("performing the final read");
        load.readAll(RECOVERY);
        transactions.readAll(RECOVERY);
    }
}
