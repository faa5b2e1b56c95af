package io.braid.perf.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.load.Acknowledgments;
import io.braid.perf.measure.load.FixedSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoutingComparisonTest {
    @TempDir
    private Path directory;

    /** Partition 0 has latencies of up to 2 ms. Partition 1 has one of 40 ms between 1,000 and 1,100 ms. */
    private static Acknowledgments two() {
        FixedSchedule schedule = new FixedSchedule(0, 100);
        Acknowledgments ledger = new Acknowledgments(schedule, 1_000, 2);
        long[] latencyMs = {1, 2, 2, 40};
        for (int i = 0; i < latencyMs.length; i++) {
            ledger.onCompletion(i, schedule.dueNs(i) + latencyMs[i] * 1_000_000, true);
        }
        return ledger;
    }

    @Test
    void computesStalenessAndAddedLatencyPerChange() {
        EpochArrivalTimes arrivals = new EpochArrivalTimes("t", 2);
        arrivals.see(0, 5, 1_010);
        arrivals.see(1, 8, 1_030);

        RoutingComparison comparison = new RoutingComparison(
                RoutingMode.WATCH,
                List.of(new LeaderChange(0, 5, 2, 1_000), new LeaderChange(1, 7, 3, 1_000)),
                arrivals,
                two(),
                500,
                3);

        Map<String, Object> line =
                ResultLine.parse(comparison.put(new ResultLine("routing")).text());
        assertThat(line)
                .containsEntry("way", "watch")
                .containsEntry("leaderChanges", 2L)
                .containsEntry("unseenChanges", 0L)
                .containsEntry("refusedBatchesPerChange", 1.5)
                .containsEntry("staleP50Ms", 10.0)
                .containsEntry("staleP99Ms", 30.0)
                .containsEntry("extraP50Ms", 0.0)
                .containsEntry("extraMaxMs", 38.0)
                .containsEntry("latencyP50Ms", 2.0);
        assertThat(comparison.good()).isTrue();
        assertThat(RoutingExperiment.table("routing table", "way", List.of(new ResultLine(line)))
                        .lines()
                        .skip(2))
                .map(row -> row.split("\\|", -1)[2].strip())
                .containsExactly("2", "1.50", "0", "10", "30", "0", "38");
    }

    @Test
    void changeMissedByTheWatchFailsTheRun() {
        List<LeaderChange> changes = List.of(new LeaderChange(0, 5, 2, 1_000));
        EpochArrivalTimes arrivals = new EpochArrivalTimes("t", 2);
        arrivals.see(0, 4, 900);

        assertThat(new RoutingComparison(RoutingMode.WATCH, changes, arrivals, two(), 500, 0).good())
                .isFalse();
        assertThat(new RoutingComparison(RoutingMode.ERROR, changes, arrivals, two(), 500, 0).good())
                .as("only the watch guarantees to see every change")
                .isTrue();
        assertThat(new RoutingComparison(RoutingMode.WATCH, List.of(), arrivals, two(), 500, 0).good())
                .as("no leader changed")
                .isFalse();
    }

    @Test
    void percentilesUseTheNearestRank() {
        double[] values = {1, 2, 3, 4};

        assertThat(Sample.percentile(values, 50)).isEqualTo(2);
        assertThat(Sample.percentile(values, 99)).isEqualTo(4);
        assertThat(Sample.percentile(values, 0)).isEqualTo(1);
        assertThat(Sample.percentile(new double[0], 50)).isNaN();
    }

    @Test
    void earliestBrokerDeterminesTheChangeTime() throws IOException {
        String line = "time=%s level=INFO thread=braid-shard-0 logger=ShardHost event=shard_role shard=%d role=%s"
                + " leader=%d epoch=%d in_sync=[1, 2] end=3 committed=3%n";
        Path one = directory.resolve("one");
        Path two = directory.resolve("two");
        Files.writeString(
                one,
                "braid ready node=1\n"
                        + String.format(Locale.ROOT, line, "1970-01-01T00:00:01.500Z", 65_537, "follower", 2, 7)
                        + String.format(Locale.ROOT, line, "1970-01-01T00:00:01.600Z", 65_537, "none", -1, 8));
        Files.writeString(two, String.format(Locale.ROOT, line, "1970-01-01T00:00:01.400Z", 65_537, "leader", 2, 7));

        assertThat(RoleLog.read(List.of(one, two))).containsExactly(new RoleLog.Role(65_537, 7, 2, 1_400));
    }

    @Test
    void changeIsSeenWhenTheTableShowsALaterEpochWithALeader() {
        EpochArrivalTimes arrivals = new EpochArrivalTimes("t", 2);
        PlacedTopic topic = new PlacedTopic("t", new Uuid(1, 2), 2, List.of(new PlacedTopic.Rule(0, 0, 0, 1, 2)));
        List<BrokerNode> brokers = List.of(new BrokerNode(1, "h", 1, ""));

        arrivals.accept(table(topic, brokers, new ShardTable.Entry(0, 1, 3), new ShardTable.Entry(1, -1, 4)));
        arrivals.accept(table(topic, brokers, new ShardTable.Entry(0, 1, 3), new ShardTable.Entry(1, 1, 5)));

        assertThat(arrivals.sawMs(new LeaderChange(0, 3, 1, 0))).isPresent();
        assertThat(arrivals.sawMs(new LeaderChange(0, 4, 1, 0))).isEqualTo(OptionalLong.empty());
        assertThat(arrivals.sawMs(new LeaderChange(1, 4, 1, 0))).isPresent();
    }

    private static RoutingTable table(PlacedTopic topic, List<BrokerNode> brokers, ShardTable.Entry... shards) {
        return RoutingTable.EMPTY.with(
                new RoutingTable.Delta(1, true, "c", brokers, List.of(shards), List.of(topic), List.of()));
    }
}
