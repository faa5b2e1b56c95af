package io.braid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Runs many seeds of the shipped code with all features. {@code -Dsimulation.seeds} sets the number of seeds and
 * {@code -Dsimulation.first} the first seed.
 */
class SimulationTest {
    private static final int DEFAULT_SEEDS = 100;
    private static final int SEEDS = Integer.getInteger("simulation.seeds", DEFAULT_SEEDS);
    private static final long FIRST = Long.getLong("simulation.first", 0);

    @Test
    void noSeedViolatesAnInvariant() {
        ConcurrentSkipListSet<String> reached = new ConcurrentSkipListSet<>();
        List<String> broken = LongStream.range(FIRST, FIRST + SEEDS)
                .parallel()
                .mapToObj(seed -> new Simulation(seed, Simulation.DEFAULT_STEPS, Feature.all(), Bug.NONE, null).run())
                .peek(outcome -> reached.addAll(outcome.tally().keySet()))
                .filter(outcome -> outcome.violation() != null)
                .map(Simulation.Outcome::describe)
                .toList();
        assertThat(broken).as("seeds %d to %d", FIRST, FIRST + SEEDS - 1).isEmpty();
        if (SEEDS >= DEFAULT_SEEDS) {
            assertThat(reached)
                    .contains(
                            "batches through gateways",
                            "catalogs of deposed leaders",
                            "objects deleted during faults",
                            "objects rewritten",
                            "recovery elections",
                            "restore points",
                            "store requests delayed",
                            "store responses lost",
                            "unclean elections with an archive",
                            "clock jumps",
                            "batches compacted away",
                            "conditions met",
                            "conditions rejected",
                            "copies stopped as source_truncated",
                            "empty batches copied",
                            "groups resumed after a promotion",
                            "promotions that aborted transactions",
                            "topics promoted",
                            "empty topics deleted",
                            "empty topics kept",
                            "log starts moved",
                            "packed log starts",
                            "appends held for a move",
                            "open transactions moved",
                            "partition moves cancelled",
                            "partition moves restarted",
                            "partitions moved again",
                            "queues restored",
                            "queue events: invalid_delay",
                            "queue events: lock_expired",
                            "queue events: out_of_attempts",
                            "queue events: redriven",
                            "dead letters resent",
                            "seeks in views",
                            "stable offsets checked",
                            "streams members fenced",
                            "tasks moved",
                            "tokens accepted",
                            "tokens rejected after a restart",
                            "tokens rejected as expired",
                            "tokens deleted after their expiry",
                            "topics re-created",
                            "waits in gateways",
                            "fetches of dead incarnations",
                            "ISR changes proposed",
                            "snapshot copies resumed",
                            "snapshots installed",
                            "truncations below a checkpoint");
        }
    }

    @Test
    void unusedShardsAreRemovedDuringFaults() {
        // A view would keep the shards that it covers.
        Set<Feature> features = EnumSet.complementOf(EnumSet.of(Feature.VIEWS));
        List<Simulation.Outcome> outcomes = LongStream.range(FIRST, FIRST + Math.max(20, SEEDS / 5))
                .parallel()
                .mapToObj(seed -> new Simulation(seed, Simulation.DEFAULT_STEPS, features, Bug.NONE, null).run())
                .toList();

        assertThat(outcomes.stream()
                        .filter(outcome -> outcome.violation() != null)
                        .map(Simulation.Outcome::describe))
                .isEmpty();
        assertThat(outcomes.stream().flatMap(outcome -> outcome.tally().keySet().stream()))
                .contains("replicas of removed shards dropped");
    }

    @Test
    void seedReproducesExactly() {
        for (long seed = 0; seed < 3; seed++) {
            assertThat(fingerprint(seed)).isEqualTo(fingerprint(seed));
        }
        assertThat(fingerprint(1)).isNotEqualTo(fingerprint(2));
    }

    private static long fingerprint(long seed) {
        return new Simulation(seed, Simulation.DEFAULT_STEPS, Feature.all(), Bug.NONE, null)
                .run()
                .fingerprint();
    }

    @Test
    void tracingDoesNotChangeTheRun() {
        List<String> lines = new ArrayList<>();
        long traced = new Simulation(3, Simulation.DEFAULT_STEPS, Feature.all(), Bug.NONE, lines::add)
                .run()
                .fingerprint();
        assertThat(traced).isEqualTo(fingerprint(3));
        assertThat(lines).hasSizeGreaterThan(100);
    }
}
