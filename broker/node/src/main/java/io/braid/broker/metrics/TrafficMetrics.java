package io.braid.broker.metrics;

import io.braid.broker.handler.TrafficListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Publishes the ten shards and ten partitions with the highest produce and fetch rates, so that the number of series
 * does not depend on the number of partitions. Thread-safe.
 */
public final class TrafficMetrics implements TrafficListener {

    static final int SHOWN = 10;

    private static final int STRIPES = 8;
    private static final int KEPT_PARTITIONS = 64;
    private static final int KEPT_SHARDS = 256;

    private record Partition(Uuid topicId, int partition) {}

    /** The counts from a subset of the threads; guarded by itself. */
    private static final class Stripe {
        final HeavyHitters<Partition> partitions = new HeavyHitters<>(KEPT_PARTITIONS);
        final HeavyHitters<Integer> shards = new HeavyHitters<>(KEPT_SHARDS);

        synchronized void add(Partition partition, int shard, long bytes) {
            partitions.add(partition, bytes);
            shards.add(shard, bytes);
        }

        synchronized void drain(Map<Partition, Long> byPartition, Map<Integer, Long> byShard) {
            partitions.drain((key, bytes) -> byPartition.merge(key, bytes, Long::sum));
            shards.drain((key, bytes) -> byShard.merge(key, bytes, Long::sum));
        }
    }

    /** The traffic in one direction. */
    private static final class Flow {
        final String direction;
        final List<Stripe> stripes = new ArrayList<>();

        Flow(String direction) {
            this.direction = direction;
            for (int i = 0; i < STRIPES; i++) {
                stripes.add(new Stripe());
            }
        }

        void add(Uuid topicId, int partition, int shard, long bytes) {
            int stripe = (int) (Thread.currentThread().getId() % STRIPES);
            stripes.get(stripe).add(new Partition(topicId, partition), shard, bytes);
        }
    }

    private final Flow in = new Flow("in");
    private final Flow out = new Flow("out");
    private final LongConsumer readBytes;
    private final RequestMetrics requests;
    private final Meters.Series partitions;
    private final Meters.Series shards;

    /**
     * @param readBytes receives the size of every read
     * @param requests receives every error
     */
    TrafficMetrics(Meters meters, LongConsumer readBytes, RequestMetrics requests) {
        this.readBytes = readBytes;
        this.requests = requests;
        this.partitions = meters.series(Metric.HOT_PARTITION);
        this.shards = meters.series(Metric.HOT_SHARD);
    }

    @Override
    public void produced(Uuid topicId, int partition, int shardId, long bytes) {
        in.add(topicId, partition, shardId, bytes);
    }

    @Override
    public void fetched(Uuid topicId, int partition, int shardId, long bytes) {
        out.add(topicId, partition, shardId, bytes);
        readBytes.accept(bytes);
    }

    @Override
    public void rejected(ApiKeys api, Errors error) {
        requests.onError(api, error);
    }

    /**
     * Publishes the rates since the last call. Must not be called concurrently.
     *
     * @param nanos the time since the last call
     * @param names resolves topic names; deleted topics are omitted
     */
    public void publish(long nanos, Function<Uuid, Optional<String>> names) {
        Map<List<String>, Number> partitionRows = new HashMap<>();
        Map<List<String>, Number> shardRows = new HashMap<>();
        for (Flow flow : List.of(in, out)) {
            Map<Partition, Long> byPartition = new HashMap<>();
            Map<Integer, Long> byShard = new HashMap<>();
            flow.stripes.forEach(stripe -> stripe.drain(byPartition, byShard));
            for (Map.Entry<Partition, Long> top : top(byPartition)) {
                names.apply(top.getKey().topicId())
                        .ifPresent(name -> partitionRows.put(
                                List.of(flow.direction, name, Integer.toString(top.getKey().partition)),
                                perSecond(top.getValue(), nanos)));
            }
            for (Map.Entry<Integer, Long> top : top(byShard)) {
                shardRows.put(List.of(flow.direction, top.getKey().toString()), perSecond(top.getValue(), nanos));
            }
        }
        partitions.replace(partitionRows);
        shards.replace(shardRows);
    }

    private static <K> List<Map.Entry<K, Long>> top(Map<K, Long> sums) {
        return sums.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SHOWN)
                .toList();
    }

    private static Number perSecond(long bytes, long nanos) {
        return bytes * 1e9 / Math.max(1, nanos);
    }
}
