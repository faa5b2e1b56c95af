package io.braid.simulation;

/** A transactional id and its successive producers, which occasionally overlap. */
final class TransactionalId {
    private final SimCluster cluster;
    private final SimClient client;
    private final String name;
    /** Whether each transaction bumps the producer epoch, as newer clients do (KIP-890). */
    private final boolean epochs;

    private ModelTransactions newest;

    TransactionalId(SimCluster cluster, SimClient client, String name) {
        this.cluster = cluster;
        this.client = client;
        this.name = name;
        this.epochs = cluster.chance.percent(60);
    }

    String name() {
        return name;
    }

    boolean epochs() {
        return epochs;
    }

    /** Starts a new producer, even if an earlier one is still running. */
    void start() {
        newest = new ModelTransactions(cluster, client, this);
        newest.start();
    }

    /** Called when a producer has stopped. */
    void onStopped(ModelTransactions producer) {
        if (producer == newest) {
            client.after(cluster.chance.between(1, 3_000), () -> {
                if (producer == newest) {
                    start();
                }
            });
        }
    }

    /** Whether its newest producer is between two transactions. */
    boolean idle() {
        return newest.idle();
    }
}
