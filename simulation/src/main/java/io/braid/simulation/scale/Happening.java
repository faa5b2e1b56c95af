package io.braid.simulation.scale;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster event whose cost and propagation are measured. */
enum Happening {
    BROKER_LOSS("broker-loss", "one broker is fenced") {
        @Override
        void happen(MetadataOperations on) {
            on.fence(0);
        }

        @Override
        Set<Integer> dead(ClusterSize size) {
            return Set.of(0);
        }
    },
    BROKER_RETURN("broker-return", "the broker registers, is unfenced, catches up and regains leadership") {
        @Override
        void prepare(MetadataOperations on) {
            on.fence(0);
        }

        @Override
        void happen(MetadataOperations on) {
            on.comeBack(0, false);
        }
    },
    RACK_LOSS("rack-loss", "every broker of one rack is fenced") {
        @Override
        void happen(MetadataOperations on) {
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
    ROLLING_RESTART("rolling-restart", "brokers shut down cleanly and restart one at a time") {
        @Override
        void happen(MetadataOperations on) {
            for (int id = 0; id < restarts(on.size()); id++) {
                on.fence(id);
                on.comeBack(id, true);
            }
        }
    },
    BIG_TOPIC("topic-big", "one topic of 10,000,000 partitions is created") {
        @Override
        void happen(MetadataOperations on) {
            on.create("clicks", 1, BIG_TOPIC_PARTITIONS);
        }
    },
    MANY_TOPICS("topics-many", "10,000 topics of 10 partitions are created, 1,000 per command") {
        @Override
        void happen(MetadataOperations on) {
            for (int batch = 0; batch < 10; batch++) {
                on.create("batch-" + batch, SizedCluster.BATCH, 10);
            }
        }
    };

    static final int BIG_TOPIC_PARTITIONS = 10_000_000;
    private static final int RESTARTS = 10;

    private final String id;
    private final String description;

    Happening(String id, String description) {
        this.id = id;
        this.description = description;
    }

    String id() {
        return id;
    }

    String description() {
        return description;
    }

    /** Sets up the preconditions, which are not measured. */
    void prepare(MetadataOperations on) {}

    abstract void happen(MetadataOperations on);

    /** Returns the brokers that are down while the changes propagate. */
    Set<Integer> dead(ClusterSize size) {
        return Set.of();
    }

    /** Returns the number of brokers in the simulated rolling restart. Every further broker would cost the same. */
    static int restarts(ClusterSize size) {
        return Math.min(RESTARTS, size.brokers());
    }
}
