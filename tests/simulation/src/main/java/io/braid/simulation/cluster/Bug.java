package io.braid.simulation.cluster;

import java.util.function.Consumer;

/**
 * A defect that probes add to the production code, to verify that the simulation detects it.
 *
 * @param features the features that expose it, separated by commas
 * @param plant runs before the workloads add their own probes
 */
public record Bug(String name, String description, String features, Consumer<Cluster> plant) {
    public static final Bug NONE = new Bug("none", "no bug", "none", cluster -> {});
}
