package io.braid.simulation.scale;

import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.controller.balance.Remedy;
import io.braid.controller.balance.ShardLoad;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Balances a large cluster with skewed load, and measures the exceptions that partition moves add to the metadata. */
final class BalanceRun {
    private static final Duration QUIET = Duration.ofMinutes(35); // longer than the cooldown
    private static final Duration LIMIT = Duration.ofHours(4);
    private static final double SHARD_RATE = 200_000;
    private static final double SHARD_BYTES = 2e9;
    private static final int BROKERS_PER_HOT_SHARD = 10;
    private static final int HOT_PARTITIONS = 8;

    private final ClusterSize size;
    private final Random random;
    private final LoadedCluster cluster;

    BalanceRun(ClusterSize size, long seed) {
        this.size = size;
        this.random = new Random(seed);
        this.cluster = new LoadedCluster(size, random);
    }

    Map<String, Object> run() {
        skew();
        Map<String, Object> line = Fields.of("measure", "balance");
        line.putAll(size.withClients(0).describe());
        line.put("hotPartitions", cluster.hot.size());
        describe(line, "Before");
        Map<Long, Integer> perHalfHour = new TreeMap<>();
        while (!isQuiet() && cluster.nowMs < LIMIT.toMillis()) {
            long period = cluster.nowMs / Duration.ofMinutes(30).toMillis();
            perHalfHour.merge(period, cluster.run(Duration.ofMinutes(1)).size(), Integer::sum);
            if (LoadedCluster.peak(cluster.traffic()) <= 1.2) {
                line.putIfAbsent("within20PercentAfterS", cluster.nowMs / 1000);
            }
        }
        describe(line, "After");
        line.put("converged", isQuiet());
        line.put("movesPerHalfHour", List.copyOf(perHalfHour.values()));
        line.put(
                "repeatedMoves",
                cluster.moves.size()
                        - cluster.moves.stream().map(Remedy::action).distinct().count());
        line.put("lastMoveAfterS", cluster.lastMoveMs / 1000);
        for (Remedy.Kind kind : Remedy.Kind.values()) {
            line.put(
                    kind.label() + "Moves",
                    cluster.moves.stream().filter(move -> move.kind() == kind).count());
        }
        line.put(
                "copiedPercent",
                ResultFields.rounded(100
                        * cluster.moves.stream().mapToDouble(this::copiedBytes).sum()
                        / cluster.bytes().getSum()));
        line.put(
                "exceptions",
                cluster.image().topicShapes("").stream()
                        .mapToLong(topic -> topic.relocations().size())
                        .sum());
        List<Long> rounds = cluster.roundNs.stream().sorted().toList();
        line.put("roundMedianMs", rounds.get(rounds.size() / 2) / 1_000_000);
        line.put("roundMaxMs", rounds.get(rounds.size() - 1) / 1_000_000);
        return line;
    }

    private double copiedBytes(Remedy move) {
        return (double) move.bytes() * (move.kind() == Remedy.Kind.PARTITION ? size.replicationFactor() : 1);
    }

    private boolean isQuiet() {
        return cluster.nowMs - cluster.lastMoveMs >= QUIET.toMillis();
    }

    /** Gives the shards log-normal loads and sizes, and a few shards hot partitions with twice the traffic of a broker. */
    private void skew() {
        cluster.noise = 0.2;
        for (ShardImage shard : cluster.image().shards()) {
            double weight = Math.exp(random.nextGaussian());
            cluster.shards.put(
                    shard.id(),
                    new ShardLoad(
                            Math.round(SHARD_BYTES * weight * Math.exp(random.nextGaussian() / 2)),
                            SHARD_RATE * weight));
        }
        long load = Math.round(2 * cluster.traffic().getAverage() / size.replicationFactor() / HOT_PARTITIONS);
        Map<Integer, Integer> missing = new HashMap<>();
        for (int i = 0; i < Math.max(1, size.brokers() / BROKERS_PER_HOT_SHARD); i++) {
            TopicImage topic = cluster.image().topicsWithPrefix("").get(random.nextInt(size.topics()));
            missing.put(topic.shardOf(random.nextInt(topic.partitionCount())), HOT_PARTITIONS);
        }
        cluster.image().forEachTopic(topic -> {
            for (int partition = 0; partition < topic.partitionCount() && !missing.isEmpty(); partition++) {
                if (missing.containsKey(topic.shardOf(partition))) {
                    missing.compute(topic.shardOf(partition), (shard, left) -> left == 1 ? null : left - 1);
                    cluster.hot.add(new HotPartition(topic.id(), partition, load, (long) SHARD_BYTES));
                }
            }
        });
    }

    private void describe(Map<String, Object> line, String when) {
        long[] snapshotBytes = {0};
        SnapshotCodec.encode(cluster.image(), chunk -> snapshotBytes[0] += chunk.length);
        line.put("trafficPeak" + when, ResultFields.rounded(LoadedCluster.peak(cluster.traffic())));
        line.put("bytesPeak" + when, ResultFields.rounded(LoadedCluster.peak(cluster.bytes())));
        line.put(
                "bytesLow" + when,
                ResultFields.rounded(cluster.bytes().getMin() / cluster.bytes().getAverage()));
        line.put("snapshotBytes" + when, snapshotBytes[0]);
        line.put("footprintBytes" + when, cluster.image().footprint());
    }
}
