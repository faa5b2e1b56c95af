package io.braid.chaos.mix;

import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Workload;
import java.util.Random;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;

/** One client of the feature mix. */
abstract class MixWorkload extends Workload {
    /**
     * A route to the cluster, and the objects that all workloads share.
     *
     * @param values supplies values that are greater than all earlier ones
     * @param seeds supplies the seed of each new workload
     */
    record Route(Clients clients, Admin admin, LongSupplier values, Random seeds) {}

    final Admin admin;
    final LongSupplier values;

    MixWorkload(Route route, String name) {
        super(route.clients(), name, route.seeds().nextLong());
        this.admin = route.admin();
        this.values = route.values();
    }

    /** Prepares the write of a record with a new value. */
    final RecordWrite write(String topic, int partition) {
        return new RecordWrite(history, name, topic, partition, values.getAsLong());
    }

    /** Records the final state that only this workload knows about. Called after all faults, and again if it throws. */
    void readFinalState() {}

    /** A transactional producer reports some of its failures as an illegal state. */
    @Override
    protected final boolean isExpected(RuntimeException error) {
        return super.isExpected(error) || error instanceof IllegalStateException;
    }
}
