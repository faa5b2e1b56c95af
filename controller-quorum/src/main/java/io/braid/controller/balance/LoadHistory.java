package io.braid.controller.balance;

import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.controller.balance.LoadReport.Writes;
import io.braid.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The latest report of each broker, and the recent writes of each shard under any leader. Owned by one thread. */
final class LoadHistory {
    private static final int MAX_MISSED_REPORTS = 3;

    private record Received(LoadReport report, long timeMs) {}

    private record Key(Uuid topicId, int partition) {}

    /** The average loads by shard id. */
    record Loads(Map<Integer, ShardLoad> shards, Map<Integer, List<HotPartition>> hottest) {
        void add(int shardId, long bytes, double load) {
            shards.merge(
                    shardId,
                    new ShardLoad(bytes, load),
                    (a, b) -> new ShardLoad(a.bytes() + b.bytes(), a.bytesPerSecond() + b.bytesPerSecond()));
        }
    }

    private final Map<Integer, Received> latest = new HashMap<>();
    private final Map<Integer, Deque<Writes>> windows = new HashMap<>();
    private final Map<Integer, SteadyRate> rates = new HashMap<>();

    void add(LoadReport report, int samples, long nowMs) {
        latest.put(report.brokerId(), new Received(report, nowMs));
        for (LoadReport.Replica replica : report.replicas()) {
            replica.writes().ifPresent(writes -> {
                Deque<Writes> window = windows.computeIfAbsent(replica.shardId(), id -> new ArrayDeque<>(samples));
                while (window.size() >= samples) {
                    window.removeFirst();
                }
                window.addLast(writes);
            });
        }
    }

    /** Forgets old reports and deleted shards. */
    void expire(ClusterImage image, long intervalMs, long nowMs) {
        latest.values().removeIf(received -> nowMs - received.timeMs() > (MAX_MISSED_REPORTS + 1) * intervalMs);
        windows.keySet().removeIf(id -> image.shard(id).isEmpty());
        rates.keySet().retainAll(windows.keySet());
    }

    Optional<LoadReport> report(int brokerId) {
        return Optional.ofNullable(latest.get(brokerId)).map(Received::report);
    }

    /**
     * Returns the loads. A hot partition counts for the shard to which it has moved or is moving, wherever it was
     * measured, so the balancer never corrects an imbalance twice. Call once per round.
     */
    Loads loads(ClusterImage image) {
        Loads loads = new Loads(new HashMap<>(), new HashMap<>());
        for (Received received : latest.values()) {
            for (LoadReport.Replica replica : received.report().replicas()) {
                loads.shards()
                        .merge(
                                replica.shardId(),
                                new ShardLoad(replica.bytes(), 0),
                                (a, b) -> a.bytes() >= b.bytes() ? a : b);
            }
        }
        Map<Key, HotPartition> partitions = new LinkedHashMap<>();
        windows.forEach((shardId, window) -> {
            double others = 0;
            for (Writes writes : window) {
                others += writes.load();
                for (HotPartition hot : writes.hottest()) {
                    others -= hot.load();
                    // A partition move changes both shards' loads, however small it is.
                    destination(hot, image).filter(id -> !id.equals(shardId)).ifPresent(id -> {
                        rates.remove(id);
                        rates.remove(shardId);
                    });
                    partitions.merge(
                            new Key(hot.topicId(), hot.partition()),
                            new HotPartition(hot.topicId(), hot.partition(), hot.load() / window.size(), hot.bytes()),
                            LoadHistory::sum);
                }
            }
            loads.add(shardId, 0, Math.max(0, others) / window.size());
        });
        partitions.values().forEach(hot -> attribute(hot, image, loads));
        loads.shards()
                .replaceAll((id, load) -> new ShardLoad(
                        load.bytes(),
                        rates.computeIfAbsent(id, unused -> new SteadyRate()).update(load.bytesPerSecond())));
        return loads;
    }

    private static HotPartition sum(HotPartition a, HotPartition b) {
        return new HotPartition(a.topicId(), a.partition(), a.load() + b.load(), Math.max(a.bytes(), b.bytes()));
    }

    private static void attribute(HotPartition hot, ClusterImage image, Loads loads) {
        destination(hot, image).ifPresent(shardId -> {
            loads.add(shardId, 0, (double) hot.load());
            loads.hottest().computeIfAbsent(shardId, id -> new ArrayList<>()).add(hot);
        });
    }

    private static Optional<Integer> destination(HotPartition hot, ClusterImage image) {
        return image.topic(hot.topicId())
                .filter(topic -> hot.partition() < topic.partitionCount())
                .map(topic -> topic.relocation(hot.partition()).destination());
    }
}
