package io.braid.simulation.scale;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster event whose cost and propagation are measured. */
enum Scenario {
    /** One broker is fenced. */
    BROKER_LOSS("broker-loss") {
        @Override
        void execute(MetadataOperations on) {
            on.fence(0);
        }

        @Override
        Set<Integer> dead(ClusterSize size) {
            return Set.of(0);
        }
    },
    /** The broker registers, is unfenced, catches up and regains leadership. */
    BROKER_RETURN("broker-return") {
        @Override
        void prepare(MetadataOperations on) {
            on.fence(0);
        }

        @Override
        void execute(MetadataOperations on) {
            on.restart(0, false);
        }
    },
    /** Every broker of one rack is fenced. */
    RACK_LOSS("rack-loss") {
        @Override
        void execute(MetadataOperations on) {
            dead(on.size()).forEach(on::fence);
        }

        @Override
        Set<Integer> dead(ClusterSize size) {
            return IntStream.range(0, size.brokers())
                    .filter(id -> id % size.racks() == 0)
                    .boxed()
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    },
    /** Brokers shut down cleanly and restart one at a time. */
    ROLLING_RESTART("rolling-restart") {
        @Override
        void execute(MetadataOperations on) {
            for (int id = 0; id < restarts(on.size()); id++) {
                on.fence(id);
                on.restart(id, true);
            }
        }
    },
    /** One topic of 10,000,000 partitions is created. */
    BIG_TOPIC("topic-big") {
        @Override
        void execute(MetadataOperations on) {
            on.create("clicks", 1, BIG_TOPIC_PARTITIONS);
        }
    },
    /** 10,000 topics of 10 partitions are created, 1,000 per command. */
    MANY_TOPICS("topics-many") {
        @Override
        void execute(MetadataOperations on) {
            for (int batch = 0; batch < 10; batch++) {
                on.create("batch-" + batch, SizedCluster.BATCH, 10);
            }
        }
    };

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
    void prepare(MetadataOperations on) {}

    abstract void execute(MetadataOperations on);

    /** Returns the brokers that are down while the changes propagate. */
    Set<Integer> dead(ClusterSize size) {
        return Set.of();
    }

    /** Returns the number of brokers to restart. A few suffice, because each further one would cost the same. */
    static int restarts(ClusterSize size) {
        return Math.min(RESTARTS, size.brokers());
    }
}
