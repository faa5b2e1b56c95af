package io.braid.perf.profile;

import io.braid.perf.measure.Named;

/** The workloads whose CPU cost is measured. */
enum Load implements Named {
    PRODUCE,
    REPLICATE,
    CONSUME;

    /** Returns the number of nodes, which is also the replication factor. */
    int nodes() {
        return this == REPLICATE ? 3 : 1;
    }
}
