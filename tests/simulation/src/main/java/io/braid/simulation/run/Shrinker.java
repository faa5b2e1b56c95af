package io.braid.simulation.run;

import io.braid.simulation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Searches for the fewest features and actions that still violate the same invariant. Every omission also changes the
 * order of threads, so a failure that needs a rare race shrinks less than one that needs only an operator's change.
 */
public final class Shrinker {
    private final Function<Plan, Outcome> simulator;
    private Plan plan;
    private Outcome failure;
    private int runsLeft;

    private Shrinker(Function<Plan, Outcome> simulator, Plan plan, Outcome failure, int runs) {
        this.simulator = simulator;
        this.plan = plan;
        this.failure = failure;
        runsLeft = runs;
    }

    /** Returns the shortest failure that it finds within a number of runs. */
    public static Outcome shrink(Function<Plan, Outcome> simulator, Plan plan, Outcome failure, int runs) {
        Shrinker search = new Shrinker(simulator, plan, failure, runs);
        search.omit(plan.features(), Plan::withFeatures);
        search.omit(List.copyOf(search.failure.actions().keySet()), Plan::withOnly);
        int lastMs =
                search.failure.actions().keySet().stream().max(Integer::compare).orElse(0);
        search.stillFails(search.plan.withSteps(lastMs / Plan.STEP_MS + 1));
        return search.failure;
    }

    /** Tries to omit all items, then each half, and so on down to single items. */
    private <T> void omit(List<T> items, BiFunction<Plan, List<T>, Plan> keeping) {
        List<T> kept = items;
        for (int size = kept.size(); size > 0; size = Math.min(size, kept.size()) / 2) {
            for (int from = 0; from < kept.size(); ) {
                List<T> fewer = new ArrayList<>(kept);
                fewer.subList(from, Math.min(from + size, kept.size())).clear();
                if (stillFails(keeping.apply(plan, fewer))) {
                    kept = fewer;
                } else {
                    from += size;
                }
            }
        }
    }

    private boolean stillFails(Plan candidate) {
        if (runsLeft-- <= 0) {
            return false;
        }
        Outcome outcome = simulator.apply(candidate);
        boolean same = outcome.violation() != null
                && outcome.violation().invariant().equals(failure.violation().invariant());
        if (same) {
            plan = candidate;
            failure = outcome;
        }
        return same;
    }
}
