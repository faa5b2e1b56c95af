package io.braid.simulation.run;

import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import java.util.Locale;
import java.util.function.Function;

/** The features that a run combines, in the order in which they start. To add one, write a {@link Workload} and list it here. */
public enum Feature {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // Constructor references have no state.
    final Function<Cluster, Workload> workload;

    Feature(Function<Cluster, Workload> workload) {
        this.workload = workload;
    }

    /** Returns the name on the command line. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
