package io.braid.chaos;

import io.braid.chaos.check.MovePauses;
import io.braid.perf.measure.Wait;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;

/** Moves one partition from node to node under transactional load, and kills a node during some moves. Used by one thread. */
final class MoveRun extends ScenarioRun {
    private static final int MOVES_PER_KILL = 20;
    private static final int MAX_KILL_DELAY_MS = 100;
    private static final int WARM_UP_TRANSACTIONS = 300;
    /** Includes the producer's first write to the new leader in the pause of a move. */
    private static final int TRANSACTIONS_AFTER_MOVE = 3;

    private final Random random;
    private final MovePauses pauses = new MovePauses();
    private List<Integer> replicas = List.of();
    private int kills;

    MoveRun(RunPlan plan) throws IOException {
        super("moves", plan);
        this.random = new Random(options.seed);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        LocalCluster cluster = own(plan.plainBraid());
        startNodes();
        createTransactions(clients());
        TopicPartition partition = transactions.addBusyWriter(pauses::onTransactionEnded);
        transactions.start();
        boolean healthy = awaitTransactions(WARM_UP_TRANSACTIONS)
                && await("cannot describe the topic", () -> {
                    replicas = admin.replicas(partition);
                    return !replicas.isEmpty();
                });
        while (healthy && pauses.moves() < options.moves) {
            healthy = move(cluster, partition);
        }
        log.accept("performing the final read");
        transactions.readAll(RECOVERY);
        about.put("moves", pauses.moves());
        about.put("kills", kills);
        about.put("transaction-p50-ms", pauses.usualGapMs());
        about.put("move-pause-p50-ms", pauses.pauseMs(0.5));
        about.put("move-pause-p90-ms", pauses.pauseMs(0.9));
        about.put("move-pause-max-ms", pauses.pauseMs(1));
    }

    /** Shifts all replicas by one node, so that the leader changes. Returns false if the cluster is stuck. */
    private boolean move(LocalCluster cluster, TopicPartition partition) throws IOException, InterruptedException {
        replicas = replicas.stream().map(node -> 1 + node % plan.nodes()).toList();
        long fromMs = history.nowMs();
        faults.note("move " + (pauses.moves() + 1) + " of " + partition + " to " + replicas);
        if (!await("the move was not accepted", () -> admin.tryReassign(partition, replicas))) {
            return false;
        }
        int victim = pauses.moves() % MOVES_PER_KILL == MOVES_PER_KILL / 2 ? 1 + kills++ % plan.nodes() : 0;
        if (victim > 0) {
            Thread.sleep(random.nextInt(MAX_KILL_DELAY_MS));
            faults.note("kill -9 and restart of node " + victim);
            cluster.kill(victim);
            cluster.launch(victim);
        }
        if (!await("the move did not end", () -> admin.isAssigned(partition, replicas))
                || !awaitTransactions(TRANSACTIONS_AFTER_MOVE)) {
            return false;
        }
        pauses.onMoved(fromMs, history.nowMs());
        if (victim > 0) {
            awaitRecovery();
        }
        return true;
    }

    private boolean awaitTransactions(int more) {
        int wanted = pauses.transactions() + more;
        return await("transactions do not commit", () -> pauses.transactions() >= wanted);
    }

    private boolean await(String problem, Wait.Attempt<Boolean, RuntimeException> condition) {
        boolean holds = Wait.until(RECOVERY, 50, condition);
        if (!holds) {
            faults.stuck(problem);
        }
        return holds;
    }
}
