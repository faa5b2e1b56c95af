package io.braid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that the simulation detects each planted bug. */
class PlantedBugTest {
    private static final int SEEDS = 1_500;
    private static final int STEPS = 3_000;
    private static final Set<Bug> ABOUT_TRANSACTIONS = Set.of(
            Bug.MARKER_LOST_AT_FAILOVER,
            Bug.STABLE_OFFSET_PAST_OPEN_TRANSACTION,
            Bug.LATE_WRITE_ACCEPTED,
            Bug.DECISION_FORGOTTEN);
    private static final Set<Bug> ABOUT_MIRRORING = Set.of(Bug.COPIED_PRODUCERS_REMEMBERED, Bug.FOREIGN_LEADER_EPOCH);

    /**
     * Known seeds for bugs that few seeds detect. The test tries them first, and searches other seeds if code changes
     * have made them ineffective.
     */
    private static final Map<Bug, Long> CAUGHT = Map.of(
            Bug.SAME_EPOCH_WITHOUT_REPLICA, 13L,
            Bug.DEAD_INCARNATION_FETCH, 454L,
            Bug.METADATA_BEHIND_EPOCH, 753L,
            Bug.MARKER_LOST_AT_FAILOVER, 408L);

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "LEAD_WITHOUT_LOST_ENTRIES"})
    void plantedBugIsCaughtAndReplayed(Bug bug) {
        Optional<Simulation.Outcome> caught = Optional.of(run(CAUGHT.getOrDefault(bug, 0L), bug))
                .filter(outcome -> outcome.violation() != null)
                .or(() -> LongStream.range(0, SEEDS)
                        .parallel()
                        .mapToObj(seed -> run(seed, bug))
                        .filter(outcome -> outcome.violation() != null)
                        .findAny());
        assertThat(caught).as("%s in %d seeds", bug.description(), SEEDS).isPresent();
        System.out.println(bug + " is caught by seed " + caught.get().seed());
        Simulation.Outcome replayed = run(caught.get().seed(), bug);
        assertThat(replayed.violation()).hasMessage(caught.get().violation().getMessage());
        assertThat(replayed.fingerprint()).isEqualTo(caught.get().fingerprint());
        assertThat(replayed.describe())
                .contains("bin/braid simulate --seed " + replayed.seed())
                .contains("--bug " + bug.option());
    }

    private static Simulation.Outcome run(long seed, Bug bug) {
        // Without the load of the other features, the same number of events holds more faults.
        Set<Feature> features = ABOUT_TRANSACTIONS.contains(bug)
                ? Set.of(Feature.TRANSACTIONS)
                : ABOUT_MIRRORING.contains(bug) ? Set.of(Feature.MIRRORING) : Set.of();
        return new Simulation(seed, STEPS, features, bug, null).run();
    }
}
