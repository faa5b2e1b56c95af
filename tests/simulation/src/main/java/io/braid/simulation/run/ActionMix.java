package io.braid.simulation.run;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The frequencies of the faults and changes in one run. Each seed omits some kinds and multiplies others, because a kind
 * that always runs can hide the defects that another would find (swarm testing, Groce et al., 2012).
 */
final class ActionMix {
    /** The mean time between two occurrences of an action of weight 1. */
    private static final long INTERVAL_MS = 200_000;

    private static final List<Double> FACTORS = List.of(0.0, 0.0, 0.5, 1.0, 1.0, 1.0, 2.0, 4.0);

    /** One run in this many has no machine faults, so that nothing excuses a delay or an error. */
    private static final int CALM_RUNS = 12;

    /** One occurrence of an action, which takes all its choices from {@code random}. */
    record Occurrence(int atMs, Action action, SeededRandom random) {}

    private ActionMix() {}

    static boolean isCalm(World world) {
        return world.random("calm").oneIn(world.features().equals(Set.of("applications")) ? 2 : CALM_RUNS);
    }

    /** Draws a schedule. Each kind has its own, so omitting a feature or an action does not move the others. */
    static List<Occurrence> schedule(World world, List<Action> actions, long lengthMs) {
        List<Occurrence> schedule = new ArrayList<>();
        for (Action action : actions) {
            SeededRandom random = world.random("action " + action.name());
            double meanMs = INTERVAL_MS / (action.weight() * random.pick(FACTORS));
            for (double atMs = 1 + meanMs * random.nextExponential();
                    atMs < lengthMs;
                    atMs += meanMs * random.nextExponential()) {
                schedule.add(new Occurrence((int) atMs, action, random.split()));
            }
        }
        schedule.sort(Comparator.comparingInt(Occurrence::atMs));
        return schedule;
    }
}
