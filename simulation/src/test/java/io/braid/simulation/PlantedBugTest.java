package io.braid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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

    /** The bugs of queues, and the check that must detect each of them. */
    private static final Map<Bug, String> ABOUT_QUEUES = Map.of(
            Bug.RELEASE_DISCARDS_RECORD,
            QueueOracle.FINISHED,
            Bug.ACKNOWLEDGMENT_FORGOTTEN,
            QueueOracle.NEVER_UNDONE,
            Bug.QUEUE_IGNORES_KEYS,
            QueueOracle.ORDERED,
            Bug.QUEUE_IGNORES_DELAYS,
            QueueOracle.NEVER_EARLY,
            Bug.QUEUE_IGNORES_ISOLATION,
            QueueOracle.INTACT,
            Bug.DEAD_LETTERS_WITH_NEW_PRODUCER,
            QueueOracle.DEAD_LETTERED_ONCE);

    private static final Map<Bug, String> ABOUT_ARCHIVES = Map.of(
            Bug.SWEEP_WITHOUT_ALL_REPLICAS,
            ArchiveOracle.REPLICAS,
            Bug.SWEEP_WITH_STALE_ISR,
            ArchiveOracle.REPLICAS,
            Bug.FAILED_UPLOAD_PUBLISHED,
            ArchiveOracle.REPLICAS,
            Bug.PARTLY_DELETED_BATCH_DROPPED,
            ArchiveOracle.COMPLETE,
            Bug.REWRITE_KEEPS_INPUTS,
            ArchiveOracle.COMPLETE,
            Bug.APPLIED_CATALOG_TRUNCATED,
            ArchiveOracle.APPLIED,
            Bug.LATE_PIN_ACCEPTED,
            ArchiveOracle.POINTS,
            Bug.FAILED_PIN_KEPT,
            ArchiveOracle.ORPHAN);

    private static final Map<Bug, String> ABOUT_MOVES = Map.of(
            Bug.MOVE_WITHOUT_PAUSE,
            MoveOracle.UNCHANGED,
            Bug.MOVE_WITHOUT_EPOCH_OFFSET,
            MoveOracle.EPOCHS,
            Bug.MOVE_WITHOUT_QUEUES,
            QueueOracle.NEVER_UNDONE);

    /**
     * Known seeds for bugs that few seeds detect. The test tries them first, and searches other seeds if code changes
     * have made them ineffective.
     */
    private static final Map<Bug, Long> CAUGHT = Map.ofEntries(
            Map.entry(Bug.MOVE_WITHOUT_PAUSE, 11L),
            Map.entry(Bug.MOVE_WITHOUT_EPOCH_OFFSET, 3L),
            Map.entry(Bug.MOVE_WITHOUT_QUEUES, 1L),
            Map.entry(Bug.SAME_EPOCH_WITHOUT_REPLICA, 13L),
            Map.entry(Bug.DEAD_INCARNATION_FETCH, 486L),
            Map.entry(Bug.METADATA_BEHIND_EPOCH, 376L),
            Map.entry(Bug.MARKER_LOST_AT_FAILOVER, 422L),
            Map.entry(Bug.ACKNOWLEDGMENT_FORGOTTEN, 750L),
            Map.entry(Bug.SWEEP_WITH_STALE_ISR, 83L),
            Map.entry(Bug.SWEEP_WITHOUT_ALL_REPLICAS, 8L),
            Map.entry(Bug.LATE_PIN_ACCEPTED, 12L),
            Map.entry(Bug.APPLIED_CATALOG_TRUNCATED, 3L),
            Map.entry(Bug.FAILED_PIN_KEPT, 1L));

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "LEAD_WITHOUT_LOST_ENTRIES"})
    void plantedBugIsCaughtAndReplayed(Bug bug) {
        Optional<Simulation.Outcome> caught = Optional.of(run(CAUGHT.getOrDefault(bug, 0L), bug))
                .filter(outcome -> detects(outcome, bug))
                .or(() -> LongStream.range(0, SEEDS)
                        .parallel()
                        .mapToObj(seed -> run(seed, bug))
                        .filter(outcome -> detects(outcome, bug))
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

    private static boolean detects(Simulation.Outcome outcome, Bug bug) {
        return outcome.violation() != null
                && Stream.of(ABOUT_QUEUES, ABOUT_ARCHIVES, ABOUT_MOVES)
                        .allMatch(checks -> outcome.violation().getMessage().contains(checks.getOrDefault(bug, "")));
    }

    private static Simulation.Outcome run(long seed, Bug bug) {
        return new Simulation(seed, STEPS, features(bug), bug, null).run();
    }

    /** Without the load of the other features, the same number of events holds more faults. */
    private static Set<Feature> features(Bug bug) {
        if (ABOUT_TRANSACTIONS.contains(bug)) {
            return Set.of(Feature.TRANSACTIONS);
        }
        if (ABOUT_MOVES.containsKey(bug)) {
            return bug == Bug.MOVE_WITHOUT_QUEUES ? Set.of(Feature.MOVES, Feature.QUEUES) : Set.of(Feature.MOVES);
        }
        if (ABOUT_MIRRORING.contains(bug)) {
            return Set.of(Feature.MIRRORING);
        }
        if (ABOUT_QUEUES.containsKey(bug)) {
            return Set.of(Feature.QUEUES, Feature.TRANSACTIONS);
        }
        return ABOUT_ARCHIVES.containsKey(bug) ? Set.of(Feature.ARCHIVE) : Set.of();
    }
}
