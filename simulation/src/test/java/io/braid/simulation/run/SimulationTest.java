package io.braid.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.Outcome;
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
        try (Simulator simulator = Simulator.forFewRuns()) {
            passingTrace(simulator, FIRST, "transactions,groups");
        }
    }

    /** A fresh JVM replays the last seed while another runs all of them, so earlier runs must leave nothing behind. */
    @Test
    void invariantsHoldAndASeedGivesTheSameTraceInAnotherJvm() {
        long last = FIRST + SEEDS - 1;
        CompletableFuture<List<String>> fresh = CompletableFuture.supplyAsync(() -> {
            try (Simulator simulator = Simulator.forFewRuns()) {
                List<String> trace = passingTrace(simulator, last, "all");
                for (long seed = FIRST; seed <= last; seed++) {
                    passingTrace(simulator, seed, "some");
                }
                return trace;
            }
        });
        try (Simulator simulator = Simulator.forFewRuns()) {
            for (long seed = FIRST; seed < last; seed++) {
                passingTrace(simulator, seed, "all");
                assertThat(simulator.isWarm() || seed > FIRST)
                        .as("the first run leaves its JVM reusable")
                        .isTrue();
            }
            assertThat(passingTrace(simulator, last, "all")).containsExactlyElementsOf(fresh.join());
        }
    }

    /** The only action cuts the power of all machines, at a metadata.version that has no recovery elections. */
    @Test
    void operatorUpgradesAClusterThatNeedsARecoveryElection() {
        Plan plan =
                Plan.of(6002, "empty-topics,operators", "none").withSteps(3_600).withOnly(List.of(10_440));
        List<String> trace = new ArrayList<>();
        try (Simulator simulator = Simulator.forFewRuns()) {
            Outcome outcome = simulator.run(plan, trace::add);
            assertThat(outcome.violation()).as(outcome.describe()).isNull();
        }
        List<String> events =
                List.of("power loss", "raise metadata.version", "event=recovery_election", "the faults end");
        assertThat(trace.stream()
                        .flatMap(line -> events.stream().filter(line::contains))
                        .distinct())
                .containsExactlyElementsOf(events);
    }

    /** The only action remounts a volume. PlantedBugTest proves that the oracles notice if the replica stays in sync. */
    @Test
    void replicaWhoseVolumeLosesItsCacheWithoutARebootWithdraws() {
        Plan plan = Plan.of(2, "none", "none").withSteps(1_600).withOnly(List.of(7_781));
        List<String> trace = new ArrayList<>();
        try (Simulator simulator = Simulator.forFewRuns()) {
            Outcome outcome = simulator.run(plan, trace::add);
            assertThat(outcome.violation()).as(outcome.describe()).isNull();
        }
        assertThat(trace)
                .anyMatch(line -> line.contains("the volume lost unflushed entries without a reboot"))
                .noneMatch(line -> line.contains("event=log_directory_unverified"));
    }

    /** The only action cuts a leader off from its peers, and reads from it after another broker has replaced it. */
    @Test
    void isolatedLeaderRejectsReadsByKey() {
        try (Simulator simulator = Simulator.forFewRuns()) {
            Outcome outcome =
                    simulator.run(Plan.of(30, "keys", "none").withSteps(400).withOnly(List.of(478)));
            assertThat(outcome.violation()).as(outcome.describe()).isNull();
            assertThat(outcome.tally())
                    .containsKeys(
                            "key reads from isolated leaders: NOT_LEADER_OR_FOLLOWER",
                            "key reads: records checked",
                            "key appends: successes checked",
                            "key appends: conflicts checked");
        }
    }

    /** A follower becomes the leader while its active segment has an aborted record that the archive has compacted. */
    @Test
    void newLeaderOfATieredTableReturnsNoAbortedRecord() {
        try (Simulator simulator = Simulator.forFewRuns()) {
            Outcome outcome =
                    simulator.run(Plan.of(203, "archive,gateways,keys", "none").withSteps(2_400));
            assertThat(outcome.violation()).as(outcome.describe()).isNull();
        }
    }

    private static List<String> passingTrace(Simulator simulator, long seed, String features) {
        List<String> trace = new ArrayList<>();
        Outcome outcome = simulator.run(Plan.of(seed, features, "none").withSteps(STEPS), trace::add);
        assertThat(outcome.violation()).as(outcome.describe()).isNull();
        assertThat(outcome.tally()).containsKey("records acknowledged");
        assertThat(outcome.actions()).isNotEmpty();
        trace.add(outcome.describe());
        return trace;
    }
}
