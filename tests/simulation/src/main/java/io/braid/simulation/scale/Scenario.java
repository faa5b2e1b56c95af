package io.braid.simulation.scale;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster event whose cost and propagation are measured. */
enum Scenario {
    /** One broker is fenced. */
    BROKER_LOSS("broker-loss"),
    /** The broker registers, is unfenced, catches up and regains leadership. */
    BROKER_RETURN("broker-return"),
    /** Every broker of one rack is fenced. */
    RACK_LOSS("rack-loss"),
    /** Brokers shut down cleanly and restart one at a time. */
    ROLLING_RESTART("rolling-restart"),
    /** One topic of 10,000,000 partitions is created. */
    BIG_TOPIC("topic-big"),
    /** 10,000 topics of 10 partitions are created, 1,000 per command. */
    MANY_TOPICS("topics-many");

    static final int BIG_TOPIC_PARTITIONS = 10_000_000;
    private static final int RESTARTS = 10;

    private final String id;

    Scenario(String id) {
        this.id = id;
    }

    String id() {
        return id;
    }

    /** Sets up the preconditions, which are not measured. */
    void prepare(MetadataOperations on) {
        if (this == BROKER_RETURN) {
            on.fence(0);
        }
    }

    void execute(MetadataOperations on) {
        switch (this) {
            case BROKER_LOSS, RACK_LOSS -> dead(on.size).forEach(on::fence);
            case BROKER_RETURN -> on.restart(0, false);
            case ROLLING_RESTART -> {
                for (int id = 0; id < restarts(on.size); id++) {
                    on.fence(id);
                    on.restart(id, true);
                }
            }
            case BIG_TOPIC -> on.create("clicks", 1, BIG_TOPIC_PARTITIONS);
            case MANY_TOPICS -> {
                for (int batch = 0; batch < 10; batch++) {
                    on.create("batch-" + batch, SizedCluster.BATCH, 10);
                }
            }
        }
    }

    /** Returns the brokers that are down while the changes propagate. */
    Set<Integer> dead(ClusterSize size) {
        return switch (this) {
            case BROKER_LOSS -> Set.of(0);
            case RACK_LOSS ->
                IntStream.range(0, size.brokers())
                        .filter(id -> id % size.racks() == 0)
                        .boxed()
                        .collect(Collectors.toCollection(TreeSet::new));
            default -> Set.of();
        };
    }

    /** Returns the number of brokers to restart. A few suffice, because each further one would cost the same. */
    static int restarts(ClusterSize size) {
        return Math.min(RESTARTS, size.brokers());
    }
}
