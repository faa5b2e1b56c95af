package io.braid.simulation.run;

import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import java.util.function.Consumer;

/**
 * A short run that states a fault step by step. Unlike a seed, it still reproduces the fault after the code has changed.
 * All oracles of a random run apply.
 *
 * @param seed selects the load, and the settings that the scenario leaves open
 * @param settings node settings, as {@code key=value} and separated by white space
 * @param revert removes the fix, so that a test can prove that the scenario still reaches it
 */
public record Scenario(
        String name, long seed, String features, String settings, Steps steps, Consumer<Cluster> revert) {
    /** Runs in place of the random faults and changes. */
    public interface Steps {
        void run(Script script) throws Exception;
    }

    /** Returns the planted bug that this scenario must catch. */
    public Bug regression() {
        return new Bug("regression-" + name, "reverts the fix of the scenario " + name, features, revert);
    }
}
