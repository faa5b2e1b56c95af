package io.braid.simulation;

import io.braid.controller.NewTopic;
import java.util.ArrayList;
import java.util.List;

/** Runs one transactional id on each client. {@link TransactionOracle} checks the results. */
final class TransactionWorkload implements Workload {
    private final SimCluster cluster;
    private final List<TransactionalId> ids = new ArrayList<>();

    TransactionWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        for (SimClient client : cluster.clients()) {
            ids.add(new TransactionalId(cluster, client, "id-" + client.number()));
        }
        ids.forEach(TransactionalId::start);
    }

    @Override
    public List<NewTopic> topics() {
        return List.of(cluster.internalTopic(SimCluster.TRANSACTION_STATE_TOPIC));
    }

    @Override
    public List<String> missing() {
        List<String> missing = new ArrayList<>(cluster.oracle.transactions().open());
        ids.stream().filter(id -> !id.idle()).forEach(id -> missing.add("an idle producer for " + id.name()));
        return missing;
    }
}
