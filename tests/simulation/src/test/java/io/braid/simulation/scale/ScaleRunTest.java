package io.braid.simulation.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.scale.ScaleRun.CostsFrom;
import io.braid.simulation.scale.ScaleRun.Plan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses small clusters in which each machine computes its own results. Every run checks that all participants reach the
 * final state.
 */
class ScaleRunTest {
    private static final ClusterSize SMALL = new ClusterSize(12, 4, 30, 600, 40, 25, 3);

    private static final List<Scenario> LOSSES =
            List.of(Scenario.BROKER_LOSS, Scenario.BROKER_RETURN, Scenario.RACK_LOSS);

    private static Plan plan(List<Scenario> happenings, boolean sharing, boolean sizes) {
        return new Plan(CostsFrom.STATED, List.of(1, 3), happenings, happenings, sharing, sizes);
    }

    private static List<Map<String, Object>> run(long seed, List<Scenario> happenings, boolean sharing) {
        List<Map<String, Object>> lines = new ArrayList<>();
        new ScaleRun("full", SMALL, plan(happenings, sharing, false), seed, lines::add).run();
        return new ResultLines(lines).where("experiment", "spreading").all();
    }

    private static PropagationResult spread(Scenario happening, long seed, Function<Propagation, Dissemination> way) {
        ChangeSet wave = ChangeSet.of(happening, SizedCluster.create(SMALL), SMALL);
        Population population = Population.of(SMALL, new SeededRandom(seed));
        return new Propagation(SMALL, wave, population, Costs.STATED, seed, false).run(way);
    }

    @Test
    void everyScenarioReachesAllParticipantsWithEveryStrategy() {
        List<Map<String, Object>> spreads = run(1, List.of(Scenario.values()), false);

        assertThat(spreads).hasSize(3 * Scenario.values().length);
        for (Map<String, Object> spread : spreads) {
            assertThat((double) spread.get("brokerP50Ms")).as("%s", spread).isPositive();
            assertThat((double) spread.get("brokerMaxMs")).as("%s", spread).isGreaterThanOrEqualTo((double)
                    spread.get("brokerP99Ms"));
        }
    }

    @Test
    void resultsDependOnlyOnTheSeed() {
        assertThat(run(2, LOSSES, false)).isEqualTo(run(2, LOSSES, false));
        assertThat(run(2, LOSSES, false)).isNotEqualTo(run(3, LOSSES, false));
    }

    @Test
    void sharingDoesNotChangeTheResults() {
        assertThat(run(4, LOSSES, true)).isEqualTo(run(4, LOSSES, false));
    }

    @Test
    void everyBrokerReceivesEveryChangeOnce() {
        PropagationResult pull = spread(Scenario.RACK_LOSS, 5, world -> new PullDissemination(world, false));
        PropagationResult gossip = spread(Scenario.RACK_LOSS, 5, world -> new GossipDissemination(world, 3, false));

        int changesTimesLive = 3 * 9;
        assertThat(pull.world().brokerDelays.count()).isEqualTo(changesTimesLive);
        assertThat(gossip.world().brokerDelays.count()).isEqualTo(changesTimesLive);
        assertThat(pull.world().brokerDelays.ms(0.01)).isPositive();
        assertThat(gossip.world().brokerDelays.ms(0.01)).isPositive();
        assertThat(pull.world().clientDelays.ms(0.01)).isPositive();
    }

    /** With a fan-out of one, the leader initially sends one change in four only to a dead broker. */
    @Test
    void changeSentOnlyToDeadBrokersStillReachesAllBrokers() {
        for (long seed = 1; seed <= 20; seed++) {
            PropagationResult gossip =
                    spread(Scenario.RACK_LOSS, seed, world -> new GossipDissemination(world, 1, false));

            assertThat(gossip.world().brokerDelays.count()).as("seed %d", seed).isEqualTo(3 * 9);
        }
    }

    @Test
    void recordCountOfABrokerLossDependsOnItsShards() {
        ChangeSet wave = ChangeSet.of(Scenario.BROKER_LOSS, SizedCluster.create(SMALL), SMALL);

        assertThat(wave.changes()).hasSize(1);
        int shardsPerBroker = SMALL.shards() * SMALL.replicationFactor() / SMALL.brokers();
        assertThat(wave.records()).isBetween(1L, 2L + 2L * shardsPerBroker);
        ChangeSet big = ChangeSet.of(Scenario.BIG_TOPIC, SizedCluster.create(SMALL), SMALL);
        assertThat(big.records())
                .as("records for a topic with ten million partitions")
                .isEqualTo(1);
    }

    @Test
    void reportHasTablesAndPlots(@TempDir Path directory) throws Exception {
        List<Map<String, Object>> lines = new ArrayList<>();
        new ScaleRun("full", SMALL, plan(LOSSES, true, true), 1, lines::add).run();
        for (int brokers : new int[] {4, 8}) {
            new ScaleRun("brokers", SMALL.withBrokers(brokers), plan(LOSSES, true, false), 1, lines::add).run();
        }

        new ScaleReport(lines).write(directory);

        String report = Files.readString(directory.resolve("report.md"));
        assertThat(report).contains("| rack-loss | pull |", "## By brokers", "![delay](delay.svg)");
        assertThat(directory.resolve("delay.svg")).isNotEmptyFile();
        assertThat(directory.resolve("delay.png")).isNotEmptyFile();
        assertThat(Files.readAllLines(directory.resolve("lines.jsonl"))).hasSameSizeAs(lines);
    }
}
