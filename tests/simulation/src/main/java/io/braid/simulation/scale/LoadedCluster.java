package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.controller.balance.AutoBalancer;
import io.braid.controller.balance.BalancerSettings;
import io.braid.controller.balance.LeaderBalance;
import io.braid.controller.balance.LoadReport;
import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.controller.balance.Remedy;
import io.braid.controller.balance.Round;
import io.braid.controller.balance.ShardLoad;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the production balancer and metadata state machine in virtual time. The brokers are a model: they report a given
 * load with noise, and take time to copy data. Owned by one thread.
 */
class LoadedCluster {
    private static final long COPY_BYTES_PER_MS = 100_000;

    final Metadata metadata;
    /** The size of each shard, and its load without the hot partitions. */
    final Map<Integer, ShardLoad> shards = new HashMap<>();

    final List<HotPartition> hot = new ArrayList<>();
    /** The disk sizes of the brokers whose disks are not huge. */
    final Map<Integer, Long> disks = new HashMap<>();
    /** All moves that the balancer has made. */
    final List<Remedy> moves = new ArrayList<>();

    final List<Long> roundNs = new ArrayList<>();

    BalancerSettings settings = BalancerSettings.DEFAULT;
    /** The maximum relative error of each reported rate. */
    double noise;
    /** Whether partition moves make no progress. */
    boolean partitionsStuck;

    long nowMs;
    long lastMoveMs;
    Round latest;
    AutoBalancer balancer = new AutoBalancer(0);

    private final Random random;
    /** The completion time of each copy, by shard id or hot partition. */
    private final Map<Object, Long> copies = new HashMap<>();

    LoadedCluster(ClusterSize size, Random random) {

        this.random = random;
        this.metadata = SizedCluster.create(size);
    }

    ClusterImage image() {
        return metadata.image();
    }

    /** Advances the time, and returns the balancer's moves. Throws if the controller rejects one. */
    List<Remedy> run(Duration time) {
        int before = moves.size();
        for (long endMs = nowMs + time.toMillis(); nowMs < endMs; nowMs += settings.intervalMs()) {
            image().shards().forEach(this::replicate);
            LeaderBalance.due(image()).ifPresent(metadata::apply);
            hot.forEach(this::copy);
            report();
            roundNs.add(Measured.once(() -> latest = balancer.plan(image(), settings, nowMs))
                    .ns());
            if (settings.mode() == BalancerSettings.Mode.ON && moves.addAll(latest.remedies())) {
                latest.commands().forEach(metadata::apply);
                lastMoveMs = nowMs;
            }
            metadata.takeChanges();
        }
        return List.copyOf(moves.subList(before, moves.size()));
    }

    /** Returns the true traffic of the running brokers under their present leaders. */
    DoubleSummaryStatistics traffic() {
        Map<Integer, List<HotPartition>> hottest = hotByShard();
        return perBroker((shard, broker) ->
                (broker == shard.leader() ? shard.replicas().size() : 1)
                        * (load(shard).bytesPerSecond()
                                + hottest.getOrDefault(shard.id(), List.of()).stream()
                                        .mapToLong(HotPartition::load)
                                        .sum()));
    }

    DoubleSummaryStatistics bytes() {
        return perBroker((shard, broker) -> (double) load(shard).bytes());
    }

    static double peak(DoubleSummaryStatistics loads) {
        return loads.getMax() / loads.getAverage();
    }

    private DoubleSummaryStatistics perBroker(BiFunction<ShardImage, Integer, Double> amount) {
        Map<Integer, Double> sums = new HashMap<>();
        image().shards()
                .forEach(shard -> shard.isr().forEach(id -> sums.merge(id, amount.apply(shard, id), Double::sum)));
        return running().mapToDouble(id -> sums.getOrDefault(id, 0.0)).summaryStatistics();
    }

    private Stream<Integer> running() {
        return image().brokers().stream().filter(broker -> !broker.fenced()).map(BrokerImage::id);
    }

    private BrokerImage broker(int id) {
        return image().broker(id).orElseThrow();
    }

    private ShardLoad load(ShardImage shard) {
        return shards.getOrDefault(shard.id(), ShardLoad.NONE);
    }

    private Relocation location(HotPartition partition) {
        return image().topic(partition.topicId()).orElseThrow().relocation(partition.partition());
    }

    private Map<Integer, List<HotPartition>> hotByShard() {
        return hot.stream()
                .collect(Collectors.groupingBy(
                        partition -> location(partition).home().shardId()));
    }

    private boolean isCopied(Object subject, long bytes) {
        return copies.computeIfAbsent(subject, key -> nowMs + bytes / COPY_BYTES_PER_MS) <= nowMs
                && copies.remove(subject) != null;
    }

    private void replicate(ShardImage shard) {
        if (shard.isr().size() == shard.replicas().size() || shard.leader() == ShardImage.NO_LEADER) {
            return;
        }
        List<Command.InSyncReplica> inSync = shard.replicas().stream()
                .map(this::broker)
                .filter(broker -> !broker.fenced())
                .map(broker -> new Command.InSyncReplica(broker.id(), broker.epoch()))
                .toList();
        if (inSync.size() > shard.isr().size()
                && isCopied(shard.id(), shard.moving() ? load(shard).bytes() : 0)) {
            metadata.apply(new Command.AlterShard(
                    shard.leader(),
                    metadata.epoch(shard.leader()),
                    shard.id(),
                    shard.leaderEpoch(),
                    shard.version(),
                    inSync));
        }
    }

    private void copy(HotPartition partition) {
        Relocation before = location(partition);
        if (before.move().isPresent() && !partitionsStuck && isCopied(partition, partition.bytes())) {
            Location source = before.home();
            step(
                    partition,
                    new MoveStep.Begin(
                            source, epoch(source), before.move().get().target()));
            Location target = location(partition).incoming().orElseThrow();
            step(partition, new MoveStep.Switch(target, epoch(target), 1));
            step(partition, new MoveStep.Release(source));
        }
    }

    private int epoch(Location location) {
        return image().shard(location.shardId()).orElseThrow().leaderEpoch();
    }

    private void step(HotPartition partition, MoveStep.Action action) {
        metadata.apply(
                new Command.MovePartitions(List.of(new MoveStep(partition.topicId(), partition.partition(), action))));
    }

    private void report() {
        Map<Integer, List<HotPartition>> hottest = hotByShard();
        Map<Integer, List<LoadReport.Replica>> replicas = new HashMap<>();
        for (ShardImage shard : image().shards()) {
            for (int id : shard.isr()) {
                Optional<LoadReport.Writes> writes = id == shard.leader()
                        ? Optional.of(writes(shard, hottest.getOrDefault(shard.id(), List.of())))
                        : Optional.empty();
                replicas.computeIfAbsent(id, key -> new ArrayList<>())
                        .add(new LoadReport.Replica(shard.id(), 0, load(shard).bytes(), writes));
            }
        }
        running().forEach(id -> {
            List<LoadReport.Replica> held = replicas.getOrDefault(id, List.of());
            long total = disks.getOrDefault(id, 1L << 50);
            long free =
                    total - held.stream().mapToLong(LoadReport.Replica::bytes).sum();
            balancer.onReport(new LoadReport(id, List.of(new LoadReport.Disk(total, free)), held), settings, nowMs);
        });
    }

    private LoadReport.Writes writes(ShardImage shard, List<HotPartition> partitions) {
        List<HotPartition> measured = new ArrayList<>();
        long total = noisy(load(shard).bytesPerSecond());
        for (HotPartition one : partitions) {
            long load = noisy((double) one.load());
            measured.add(new HotPartition(one.topicId(), one.partition(), load, one.bytes()));
            total += load;
        }
        return new LoadReport.Writes(total, 0, measured);
    }

    private long noisy(double rate) {
        return Math.round(rate * (1 + noise * (2 * random.nextDouble() - 1)));
    }
}
