package io.braid.simulation.run;

import static io.braid.simulation.run.SharedSimulator.SIMULATOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.Outcome;
import io.braid.simulation.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
    private static final int STEPS = 2_000;
    private static final long FIRST = Long.getLong("simulation.first", 0);
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 2);

    @Test
    @Tag("smoke")
    void invariantsHoldInAShortRun() {
        passingTrace(SIMULATOR, FIRST, "transactions,groups");
    }

    @Test
    @Tag("release")
    void invariantsHoldWithAllFeaturesAndTheRunDoesNotAffectTheNext() {
        passingTrace(SIMULATOR, FIRST, "all");
        assertThat(SIMULATOR.isWarm()).as("the run leaves its JVM reusable").isTrue();

        try (Simulator fresh = new Simulator()) {
            assertThat(passingTrace(SIMULATOR, FIRST, "transactions,groups"))
                    .containsExactlyElementsOf(passingTrace(fresh, FIRST, "transactions,groups"));
        }
    }

    /** A fresh JVM replays the last seed while another runs all of them, so earlier runs must leave nothing behind. */
    @Test
    @Tag("release")
    void invariantsHoldAndASeedGivesTheSameTraceInAnotherJvm() {
        long last = FIRST + SEEDS - 1;
        CompletableFuture<List<String>> fresh = CompletableFuture.supplyAsync(() -> {
            try (Simulator simulator = new Simulator()) {
                List<String> trace = passingTrace(simulator, last, "all");
                for (long seed = FIRST; seed <= last; seed++) {
                    passingTrace(simulator, seed, "some");
                }
                return trace;
            }
        });
        try (Simulator simulator = new Simulator()) {
            for (long seed = FIRST; seed < last; seed++) {
                passingTrace(simulator, seed, "all");
                assertThat(simulator.isWarm() || seed > FIRST)
                        .as("the first run leaves its JVM reusable")
                        .isTrue();
            }
            assertThat(passingTrace(simulator, last, "all")).containsExactlyElementsOf(fresh.join());
        }
    }

    @Test
    void applicationWithKafkaClientsKeepsTheRulesOfTheGeneratedPrograms() {
        assertThat(passingTrace(SIMULATOR, FIRST, "kafka-applications")).anyMatch(line -> line.contains(": received "));
    }

    private static List<String> passingTrace(Simulator simulator, long seed, String features) {
        List<String> trace = new ArrayList<>();
        Outcome outcome = simulator.run(Plan.of(seed, features, "none").withSteps(STEPS), trace::add);
        assertThat(outcome.violation()).as(outcome.describe()).isNull();
        assertThat(outcome.tally()).containsKey("records acknowledged");
        assertThat(outcome.actions()).isNotEmpty();
        assertThat(outcome.total(Tally.CHECKED)).isPositive();
        trace.add(outcome.describe());
        return trace;
    }
}
