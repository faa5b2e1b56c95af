package io.braid.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.Outcome;
import io.braid.simulation.Violation;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static final Plan PLAN = Plan.of(1, "all", "none");
    private int runs;

    /** Loses a record if the actions at 3 s and 11 s run with moves. The second action alone violates another invariant. */
    private Outcome run(Plan plan) {
        runs++;
        Map<Integer, String> actions = new TreeMap<>();
        for (int ms = 1000; ms < plan.steps() * Plan.STEP_MS; ms += 1000) {
            if (plan.only() == null || plan.only().contains(ms)) {
                actions.put(ms, "action");
            }
        }
        boolean fails = actions.containsKey(11_000) && plan.features().contains(Feature.MOVES);
        Violation violation = fails ? new Violation(actions.containsKey(3_000) ? "no loss" : "liveness", "") : null;
        return new Outcome(plan.seed(), violation, 0, 0, 0, plan.replay(), Map.of(), actions);
    }

    @Test
    void keepsOnlyWhatTheSameViolationNeeds() {
        assertThat(Shrinker.shrink(this::run, PLAN, run(PLAN), 60).replay())
                .isEqualTo("bin/braid simulate --seed 1 --steps 2201 --features moves --only 3000,11000 --trace");
    }

    @Test
    void stopsAfterItsRuns() {
        assertThat(Shrinker.shrink(this::run, PLAN, run(PLAN), 3).violation().invariant())
                .isEqualTo("no loss");
        assertThat(runs).isEqualTo(4);
    }
}
