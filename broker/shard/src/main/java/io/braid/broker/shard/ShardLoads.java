package io.braid.broker.shard;

import io.braid.broker.handler.Futures;
import io.braid.broker.shard.append.WriteSampler;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.controller.balance.LoadReport;
import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.controller.balance.LoadReport.Replica;
import io.braid.controller.balance.LoadReport.Writes;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.table.PartitionTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures this broker's replicas for its load reports. Thread-safe, but measurements must not overlap. */
public final class ShardLoads {
    private static final int HOT_PARTITIONS = 16;
    /** The fraction of a shard's load below which a partition is not reported. */
    private static final double MIN_SHARE = 0.01;

    private record Start(int leaderEpoch, long timeMs) {}

    private final Shards shards;
    private final LogDirectories directories;
    private final Map<Integer, Start> starts = new ConcurrentHashMap<>();

    public ShardLoads(Shards shards, LogDirectories directories) {
        this.shards = shards;
        this.directories = directories;
    }

    /**
     * Returns the sizes, and the writes since the previous call, omitting shards whose queue is full. Does not block.
     *
     * @param nowMs the time on a monotonic clock
     */
    public CompletableFuture<List<Replica>> measure(ClusterImage image, long nowMs) {
        List<Integer> ids = shards.ids();
        starts.keySet().retainAll(Set.copyOf(ids));
        List<CompletableFuture<Replica>> all = new ArrayList<>();
        for (int id : ids) {
            CompletableFuture<Replica> one = new CompletableFuture<>();
            int disk = directories.indexOf(id);
            if (shards.open()
                    .submit(
                            id,
                            (host, shardMs) ->
                                    one.completeAsync(() -> measure(host, disk, image, nowMs), Runnable::run))) {
                all.add(one);
            }
        }
        return Futures.all(all).thenApply(replicas -> bounded(replicas.stream()));
    }

    private Replica measure(ShardHost host, int disk, ClusterImage image, long nowMs) {
        WriteSampler.Sample sample = host.appends().writes().drain();
        Optional<Writes> writes = Optional.ofNullable(starts.put(host.shardId(), new Start(host.leaderEpoch(), nowMs)))
                .filter(start ->
                        start.leaderEpoch() >= 0 && start.leaderEpoch() == host.leaderEpoch() && nowMs > start.timeMs())
                .map(start -> rates(
                        sample, (nowMs - start.timeMs()) / 1000.0, host.log().partitions(), image));
        return new Replica(host.shardId(), disk, host.log().sizeBytes(), writes);
    }

    private static Writes rates(WriteSampler.Sample sample, double seconds, PartitionTable table, ClusterImage image) {
        double total = Math.max(1, sample.bytes() + LoadReport.RECORD_BYTES * sample.records());

        List<HotPartition> hottest = new ArrayList<>();
        for (WriteSampler.Count count : sample.hottest()) {
            // A topic that has left the cache is no longer hot.
            TopicImage topic = image.isTopicInMemory(count.topicId())
                    ? image.topic(count.topicId()).orElse(null)
                    : null;
            int partition = topic == null ? -1 : topic.relocations().partitionOf(count.storedAs());
            if (partition >= 0 && hottest.size() < HOT_PARTITIONS && count.weight() >= MIN_SHARE * total) {
                int row = table.cached(topic.idMsb(), topic.idLsb(), count.storedAs());
                if (row >= 0) {
                    hottest.add(new HotPartition(
                            count.topicId(), partition, Math.round(count.weight() / seconds), table.sizeBytes(row)));
                }
            }
        }

        return new Writes(Math.round(sample.bytes() / seconds), Math.round(sample.records() / seconds), hottest);
    }

    /** Keeps the partitions of only the busiest shards. */
    private static List<Replica> bounded(Stream<Replica> replicas) {
        List<Replica> all = replicas.sorted(Comparator.comparingLong(
                        replica -> -replica.writes().map(Writes::load).orElse(0L)))
                .collect(Collectors.toCollection(ArrayList::new));
        all.subList(Math.min(all.size(), LoadReport.HOT_SHARDS), all.size())
                .replaceAll(replica -> new Replica(
                        replica.shardId(),
                        replica.disk(),
                        replica.bytes(),
                        replica.writes()
                                .map(writes ->
                                        new Writes(writes.bytesPerSecond(), writes.recordsPerSecond(), List.of()))));
        return all;
    }
}
