package io.braid.chaos;

import io.braid.chaos.check.MovePauses;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Moves one partition from node to node under transactional load, and kills a node during some moves. Used by one thread. */
final class MoveRun {
    private static final int MOVES_PER_KILL = 20;
    private static final int MAX_KILL_DELAY_MS = 100;
    private static final int WARM_UP_TRANSACTIONS = 300;
    /** Includes the producer's first write to the new leader in the pause of a move. */
    private static final int TRANSACTIONS_AFTER_MOVE = 3;

    private final RunPlan plan;
    private final HistoryFile history;
    private final Consumer<String> log;
    private final Random random;
    private final MovePauses pauses = new MovePauses();
    private List<Integer> replicas = List.of();
    private int kills;

    MoveRun(RunPlan plan, HistoryFile history, Consumer<String> log) {
        this.plan = plan;
        this.history = history;
        this.log = log;
        this.random = new Random(plan.seed());
    }

    /** Returns the measurements by name. */
    Map<String, Object> run(int moves) throws IOException, InterruptedException {
        try (LocalCluster cluster =
                new BraidMachines(ChaosRun.setup(plan, BraidMachines.Network.NOTHING, 0)).killOnExit()) {
            log.accept("starting " + plan.nodes() + " nodes in " + plan.directory());
            cluster.start();
            try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers());
                    TransactionalLoad load = new TransactionalLoad(
                            plan.client(), cluster.bootstrap(), RunPlan.TOPIC, history, plan.seed())) {
                for (String topic : load.topics()) {
                    admin.createTopic(topic, load.partitions(), plan.replicas(), plan.minInSync());
                }
                TopicPartition partition = load.addBusyWriter(pauses::onTransactionEnded);
                load.start();
                boolean healthy = awaitTransactions(WARM_UP_TRANSACTIONS)
                        && await("cannot describe the topic", () -> {
                            replicas = admin.replicas(partition);
                            return !replicas.isEmpty();
                        });
                while (healthy && pauses.moves() < moves) {
                    healthy = move(cluster, admin, partition);
                }
                log.accept("performing the final read");
                load.readAll(ChaosRun.RECOVERY);
                cluster.unexpectedExits().forEach(death -> history.note(Op.Note.Kind.DIED, "moves", death));
            }
        }
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("moves", pauses.moves());
        about.put("kills", kills);
        about.put("transaction-p50-ms", pauses.usualGapMs());
        about.put("move-pause-p50-ms", pauses.pauseMs(0.5));
        about.put("move-pause-p90-ms", pauses.pauseMs(0.9));
        about.put("move-pause-max-ms", pauses.pauseMs(1));
        return about;
    }

    /** Shifts all replicas by one node, so that the leader changes. Returns false if the cluster is stuck. */
    private boolean move(LocalCluster cluster, ClusterAdmin admin, TopicPartition partition)
            throws IOException, InterruptedException {
        replicas = replicas.stream().map(node -> 1 + node % plan.nodes()).toList();
        long fromMs = history.nowMs();
        note("move " + (pauses.moves() + 1) + " of " + partition + " to " + replicas);
        if (!await("the move was not accepted", () -> admin.tryReassign(partition, replicas))) {
            return false;
        }
        int victim = pauses.moves() % MOVES_PER_KILL == MOVES_PER_KILL / 2 ? 1 + kills++ % plan.nodes() : 0;
        if (victim > 0) {
            Thread.sleep(random.nextInt(MAX_KILL_DELAY_MS));
            note("kill -9 and restart of node " + victim);
            cluster.kill(victim);
            cluster.launch(victim);
        }
        if (!await("the move did not end", () -> admin.isAssigned(partition, replicas))
                || !awaitTransactions(TRANSACTIONS_AFTER_MOVE)) {
            return false;
        }
        pauses.onMoved(fromMs, history.nowMs());
        if (victim > 0) {
            ChaosRun.awaitRecovery(cluster, admin, history);
        }
        return true;
    }

    private boolean awaitTransactions(int more) throws InterruptedException {
        int wanted = pauses.transactions() + more;
        return await("transactions do not commit", () -> pauses.transactions() >= wanted);
    }

    private interface Check {
        boolean holds() throws InterruptedException;
    }

    private boolean await(String problem, Check check) throws InterruptedException {
        long deadlineMs = history.nowMs() + ChaosRun.RECOVERY.toMillis();
        while (!check.holds()) {
            if (history.nowMs() > deadlineMs) {
                history.note(Op.Note.Kind.STUCK, "moves", problem);
                return false;
            }
            Thread.sleep(50);
        }
        return true;
    }

    private void note(String description) {
        history.note(Op.Note.Kind.FAULT, "moves", description);
        log.accept(String.format("%7.1f s  %s", history.nowMs() / 1000.0, description));
    }
}
