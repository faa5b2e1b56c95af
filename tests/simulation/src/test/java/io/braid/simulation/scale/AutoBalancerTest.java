package io.braid.simulation.scale;

import static io.braid.simulation.scale.LoadedCluster.peak;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MoveStep;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.balance.BalancerSettings;
import io.braid.controller.balance.Remedy;
import io.braid.controller.balance.Remedy.Kind;
import io.braid.controller.balance.ShardLoad;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the balancer's properties in virtual time, with the default settings. -Dbraid.balancer.seeds runs more seeds. */
class AutoBalancerTest {
    private static final long GB = 1L << 30;
    private static final long MB = 1 << 20;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("braid.balancer.seeds", 2));
    }

    /** Creates a cluster whose shards have log-normal sizes and rates, reported with errors of up to 30%. */
    private static OperatedCluster cluster(int brokers, int racks, int seed, double skew) {
        Random random = new Random(seed);
        OperatedCluster cluster =
                new OperatedCluster(new ClusterSize(brokers, racks, 1, 6000, 20 * brokers, 0, 1), random);
        cluster.noise = 0.3;
        cluster.image()
                .shards()
                .forEach(shard -> cluster.shards.put(
                        shard.id(),
                        new ShardLoad(
                                (long) (GB * Math.exp(skew * random.nextGaussian())),
                                MB * Math.exp(skew * random.nextGaussian()))));
        return cluster;
    }

    private static OperatedCluster withHotShard(int seed) {
        OperatedCluster cluster = cluster(3, 3, seed, 0);
        cluster.heat(cluster.image().topicsWithPrefix("").get(0), seed, 4, 60 * MB, 100 * MB);
        return cluster;
    }

    private static List<ShardImage> shardsOn(OperatedCluster cluster, int broker) {
        return cluster.image().shards().stream()
                .filter(shard -> shard.replicas().contains(broker))
                .toList();
    }

    private static void assertSpread(OperatedCluster cluster, int racks, int used) {
        assertThat(cluster.image().shards()).allSatisfy(shard -> {
            assertThat(shard.isr()).hasSize(3).hasSameSizeAs(shard.replicas());
            assertThat(shard.replicas().stream().map(id -> id % racks).distinct())
                    .hasSize(used);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void skewedLoadConvergesAndThenRestsDespiteNoise(int seed) {
        OperatedCluster cluster = cluster(4 + 4 * (seed % 3), 4, seed, 1);
        cluster.heat(cluster.image().topicsWithPrefix("").get(0), seed, 12, 8 * MB, GB);
        cluster.run(ofMinutes(60));
        assertThat(peak(cluster.traffic())).isLessThan(1.15);
        assertThat(peak(cluster.bytes())).isLessThan(1.15);
        assertSpread(cluster, 4, 3);
        // A broker at the edge of the tolerance may still need one correction.
        assertThat(cluster.run(ofHours(2))).hasSizeLessThan(5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void hotShardIsSplitWithinFiveMinutes(int seed) {
        OperatedCluster cluster = withHotShard(seed);
        assertThat(cluster.run(ofMinutes(5)))
                .filteredOn(move -> move.kind() != Kind.LEADERSHIP)
                .extracting(Remedy::kind)
                .containsExactly(Kind.PARTITION, Kind.PARTITION);
        assertThat(peak(cluster.traffic())).isLessThan(1.2);
        assertThat(cluster.run(ofHours(2))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newBrokerGetsItsShareAtTheCopyRate(int seed) {
        OperatedCluster cluster = cluster(3, 4, seed, 0.3);
        cluster.run(ofMinutes(10));
        cluster.start(3);
        assertThat(cluster.run(ofMinutes(8)).stream().mapToLong(Remedy::bytes).sum())
                .isBetween(GB, 300 * cluster.settings.copyRate() + 3 * GB);
        cluster.failOverController();
        cluster.run(ofMinutes(60));
        double share = cluster.bytes().getAverage();
        assertThat(cluster.bytes().getMin()).isGreaterThan(0.9 * share);
        assertThat(cluster.moves.stream().mapToDouble(Remedy::bytes).sum()).isLessThan(1.2 * share);
        assertThat(peak(cluster.traffic())).isLessThan(1.15);
        assertThat(cluster.run(ofMinutes(60))).allMatch(move -> move.kind() == Kind.LEADERSHIP);
    }

    @Test
    void fillingContinuesWhenTheOthersFallBelowTheMinimumSize() {
        OperatedCluster cluster = cluster(3, 4, 0, 0);
        cluster.shards.replaceAll((id, load) -> new ShardLoad(18 * MB, 0));
        cluster.start(3);
        cluster.run(ofMinutes(10));
        assertThat(shardsOn(cluster, 3)).hasSizeBetween(42, 45);
    }

    @Test
    void leadershipAloneMovesIfThatIsEnough() {
        OperatedCluster cluster = cluster(6, 6, 0, 0);
        shardsOn(cluster, 0).stream()
                .filter(shard -> shard.leader() == 0)
                .forEach(shard -> cluster.shards.put(shard.id(), new ShardLoad(GB, 2 * MB)));
        assertThat(cluster.run(ofMinutes(20))).extracting(Remedy::kind).containsOnly(Kind.LEADERSHIP);
        assertThat(peak(cluster.traffic())).isLessThan(1.1);
    }

    @Test
    void oneHugePartitionIsNotPassedAround() {
        OperatedCluster cluster = cluster(6, 6, 0, 0.3);
        cluster.heat(cluster.image().topicsWithPrefix("").get(0), 0, 1, 200 * MB, GB);
        cluster.run(ofHours(2));
        assertThat(cluster.run(ofHours(2))).isEmpty();
        assertThat(cluster.latest.status().notes()).anyMatch(note -> note.contains("no permitted move"));
    }

    @Test
    void burstsAndSmallLoadsMoveNothing() {
        OperatedCluster cluster = cluster(3, 3, 0, 0);
        for (int i = 0; i < 5; i++) {
            cluster.run(ofMinutes(4));
            cluster.heat(cluster.image().topicsWithPrefix("").get(0), 0, 4, GB, GB);
            cluster.run(ofSeconds(90));
            cluster.hot.clear();
        }
        cluster.shards.replaceAll((id, load) -> new ShardLoad(MB, 1000));
        cluster.start(3);
        cluster.run(ofMinutes(20));
        assertThat(cluster.moves).isEmpty();
    }

    @Test
    void stuckPartitionMoveIsCancelledEvenAfterAFailover() {
        OperatedCluster cluster = withHotShard(0);
        cluster.partitionsStuck = true;
        List<Integer> moving = cluster.run(ofMinutes(5)).stream()
                .filter(move -> move.kind() == Kind.PARTITION)
                .map(Remedy::partition)
                .toList();
        cluster.failOverController();
        assertThat(cluster.run(ofMinutes(60))).isEmpty();

        assertThat(cluster.run(ofMinutes(50)))
                .filteredOn(move -> moving.contains(move.partition()))
                .hasSize(2)
                .allMatch(move -> move.reason().contains("cancels"));
        assertThat(moving)
                .noneMatch(partition -> cluster.image()
                        .topicsWithPrefix("")
                        .get(0)
                        .relocation(partition)
                        .isActive());
    }

    @Test
    void rollingRestartDefersBalancing() {
        OperatedCluster cluster = withHotShard(0);
        for (int broker = 0; broker < 3; broker++) {
            cluster.stop(broker);
            cluster.run(ofMinutes(10));
            assertThat(cluster.latest.status().notes().get(0)).startsWith("broker " + broker + " is down");
            cluster.start(broker);
            cluster.run(ofMinutes(2));
        }
        assertThat(cluster.moves).isEmpty();
        assertThat(cluster.run(ofMinutes(3))).isNotEmpty();
    }

    @Test
    void lostRackIsReplacedAndUsedAgainWhenItReturns() {
        OperatedCluster cluster = cluster(6, 3, 0, 0.3);
        cluster.stop(0);
        assertThat(cluster.run(ofMinutes(29))).isEmpty();
        cluster.run(ofMinutes(40));
        assertSpread(cluster, 3, 3);
        cluster.stop(3);
        cluster.run(ofMinutes(90));
        assertSpread(cluster, 3, 2);
        cluster.start(0);
        cluster.start(3);
        cluster.run(ofMinutes(90));
        assertSpread(cluster, 3, 3);
    }

    @Test
    void moveToALostBrokerIsReverted() {
        OperatedCluster cluster = cluster(3, 4, 0, 0);
        cluster.start(3);
        assertThat(cluster.run(ofSeconds(190))).isNotEmpty();
        cluster.stop(3);
        cluster.run(ofMinutes(35));
        assertSpread(cluster, 4, 3);
    }

    @Test
    void fullDiskIsEvacuatedAndNotRefilled() {
        OperatedCluster cluster = cluster(6, 6, 0, 0);
        cluster.disks.put(2, 61 * GB);
        assertThat(cluster.run(ofHours(2)))
                .filteredOn(move -> move.kind() == Kind.REPLICA)
                .allMatch(move -> move.reason().startsWith("a disk of broker 2"));
        assertThat(shardsOn(cluster, 2)).hasSizeBetween(48, 51);
        IntStream.range(0, 6)
                .forEach(id -> cluster.disks.put(id, shardsOn(cluster, id).size() * GB));
        assertThat(cluster.run(ofMinutes(10))).isEmpty();
        assertThat(cluster.latest.status().notes()).anyMatch(note -> note.endsWith("add a broker or disk space"));
    }

    @Test
    void manualMovesStayForTheCooldown() {
        OperatedCluster cluster = cluster(3, 3, 0, 0);
        cluster.moveManually(new Command.MoveShards(cluster.image().shards().stream()
                .map(shard -> new Command.ShardMove(shard.id(), List.of(0, 1, 2)))
                .toList()));
        assertThat(cluster.run(ofMinutes(29))).isEmpty();
        assertThat(cluster.run(ofMinutes(3))).isNotEmpty();
    }

    @Test
    void cordonedBrokerReceivesNothing() {
        OperatedCluster cluster = cluster(3, 4, 0, 0);
        cluster.start(3);
        cluster.metadata.apply(new Command.CordonBroker(3, true));
        assertThat(cluster.run(ofMinutes(10))).isEmpty();
    }

    @Test
    void partitionsUnderAViewStay() {
        OperatedCluster cluster = withHotShard(0);
        NewTopic view =
                NewTopic.of(new Uuid(9, 9), "all", NewTopic.DEFAULT_COUNT, 3, Map.of(TopicImage.VIEW_OF, "team-"));
        cluster.metadata.apply(new Command.CreateTopics(List.of(view), PoolPolicy.DEFAULT, false));
        assertThat(cluster.run(ofMinutes(10))).extracting(Remedy::kind).containsOnly(Kind.LEADERSHIP);
    }

    @Test
    void explicitAssignmentsStay() {
        OperatedCluster cluster = withHotShard(0);
        cluster.start(3);
        cluster.moveManually(new Command.MovePartitions(cluster.hot.stream()
                .map(hot -> new MoveStep(hot.topicId(), hot.partition(), new MoveStep.ToReplicas(List.of(0, 3))))
                .toList()));
        assertThat(cluster.run(ofMinutes(40)))
                .isNotEmpty()
                .noneMatch(move -> cluster.image().isPinned(move.shardId()));
        assertThat(cluster.image().shards())
                .filteredOn(shard -> cluster.image().isPinned(shard.id()))
                .extracting(ShardImage::replicas)
                .containsExactly(List.of(0, 3));
    }

    @Test
    void adviceIsWhatSwitchingOnDoes() {
        OperatedCluster cluster = withHotShard(0);
        cluster.noise = 0;
        cluster.settings = cluster.settings.withMode(BalancerSettings.Mode.ADVISE);
        cluster.run(ofMinutes(10));
        List<Remedy> advice = cluster.latest.remedies();
        cluster.settings = BalancerSettings.DEFAULT;
        assertThat(cluster.run(ofSeconds(10))).isNotEmpty().isEqualTo(advice);
    }

    @Test
    void onlyUpgradedClustersAreLimitedToAdvice() {
        Metadata upgraded = new Metadata();
        upgraded.apply(new Command.CreateCluster("old", (short) 13));
        upgraded.apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        assertThat(upgraded.image().config(ConfigResourceType.BROKER, "")).containsEntry("balancer.mode", "advise");
        assertThat(withHotShard(0).image().config(ConfigResourceType.BROKER, ""))
                .isEmpty();
    }

    /** With hundreds of brokers, some are always close to a threshold. */
    @Test
    @Tag("release")
    void largeClusterRestsDespiteNoise() {
        Map<String, Object> line = new BalanceRun(new ClusterSize(400, 10, 1600, 800_000, 6400, 0, 1), 1).run();
        assertThat((long) line.get("lastMoveAfterS")).isLessThan(3600);
    }

    @Test
    void smallLastingChangeIsCorrected() {
        OperatedCluster cluster = cluster(6, 6, 0, 0);
        assertThat(cluster.run(ofMinutes(30))).isEmpty();
        shardsOn(cluster, 0).forEach(shard -> cluster.shards.put(shard.id(), new ShardLoad(GB, 1.2 * MB)));
        cluster.shards.replaceAll((id, load) -> load.bytesPerSecond() > MB ? load : new ShardLoad(GB, 0.9 * MB));
        assertThat(peak(cluster.traffic())).isGreaterThan(1.12);
        cluster.run(ofMinutes(25));
        assertThat(peak(cluster.traffic())).isLessThan(1.1);
    }

    @Test
    void scaleRunConverges() {
        Map<String, Object> line = new BalanceRun(new ClusterSize(10, 5, 10, 10_000, 300, 0, 1), 1).run();
        assertThat(line).containsEntry("converged", true).containsKey("within20PercentAfterS");
        assertThat((long) line.get("exceptions")).isPositive();
    }
}
