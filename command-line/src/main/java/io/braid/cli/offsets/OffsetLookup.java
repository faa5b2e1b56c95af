package io.braid.cli.offsets;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.client.ClusterClient;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Looks up log start offsets, log end offsets and offsets by timestamp. Uses Kafka's admin client only if the options
 * require it, because that client fetches the metadata of entire topics, however large. Otherwise uses Braid's own
 * client. Confined to one thread; methods block.
 */
public final class OffsetLookup implements AutoCloseable {
    public static final long LATEST = -1;
    public static final long EARLIEST = -2;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Admin admin; // null if Braid's client is used; otherwise cluster and consumer are null
    private final ClusterClient cluster;
    private final Consumer<byte[], byte[]> consumer;
    private final Map<String, OptionalInt> partitionCounts = new HashMap<>();

    private OffsetLookup(Admin admin, ClusterClient cluster, Consumer<byte[], byte[]> consumer) {
        this.admin = admin;
        this.cluster = cluster;
        this.consumer = consumer;
    }

    public static OffsetLookup open(ClientOptions options, Admin admin) {
        if (options.hasProperties()) {
            return new OffsetLookup(admin, null, null);
        }
        String bootstrap = options.reachable();

        return new OffsetLookup(
                null,
                ClusterClient.open(options.config(TIMEOUT).build()),
                Consumer.builder(bootstrap, Deserializer.bytes(), Deserializer.bytes())
                        .client(options::setUp)
                        .offsetReset(OffsetReset.none())
                        .apiTimeout(TIMEOUT)
                        .build());
    }

    /**
     * Returns an offset for each partition.
     *
     * @param at {@link #LATEST}, {@link #EARLIEST}, or a timestamp to find the first record at or after it; the
     *     offset is negative if there is no such record
     * @param failed receives the partitions that cannot be queried, such as those of a deleted topic; the result
     *     omits them
     */
    public Map<TopicPartition, Long> of(
            Collection<TopicPartition> partitions, long at, BiConsumer<TopicPartition, Throwable> failed) {
        if (admin != null) {
            return byAdmin(partitions, at, failed);
        }
        List<TopicPartition> existingPartitions = existing(partitions, failed);
        if (at == EARLIEST) {
            return consumer.beginningOffsets(existingPartitions);
        }
        if (at == LATEST) {
            return consumer.endOffsets(existingPartitions);
        }
        Map<TopicPartition, Long> times = new HashMap<>();
        existingPartitions.forEach(partition -> times.put(partition, at));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        consumer.offsetsForTimes(times).forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    /**
     * Moves offsets by a number of records, and omits partitions that do not belong to a view. The result is empty if
     * Kafka's admin client is in use, because it does not support this.
     */
    public Map<TopicPartition, Long> shiftInViews(Map<TopicPartition, Long> offsets, long records) {
        return admin == null ? ViewShifts.shift(cluster, IsolationLevel.READ_UNCOMMITTED, offsets, records) : Map.of();
    }

    /** Filters out missing partitions, because the client would wait for their topics to be created. */
    private List<TopicPartition> existing(
            Collection<TopicPartition> partitions, BiConsumer<TopicPartition, Throwable> failed) {
        Map<String, CompletableFuture<OptionalInt>> requested = new HashMap<>();
        for (TopicPartition partition : partitions) {
            if (!partitionCounts.containsKey(partition.topic())) {
                requested.computeIfAbsent(partition.topic(), cluster::countPartitions);
            }
        }
        requested.forEach((topic, count) -> partitionCounts.put(topic, PageClient.await(count)));
        List<TopicPartition> existing = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            if (partition.partition() < partitionCounts.get(partition.topic()).orElse(0)) {
                existing.add(partition);
            } else {
                failed.accept(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION.exception());
            }
        }
        return existing;
    }

    private Map<TopicPartition, Long> byAdmin(
            Collection<TopicPartition> partitions, long at, BiConsumer<TopicPartition, Throwable> failed) {
        OffsetSpec spec = at == LATEST
                ? OffsetSpec.latest()
                : at == EARLIEST ? OffsetSpec.earliest() : OffsetSpec.forTimestamp(at);
        Map<TopicPartition, OffsetSpec> requested = new HashMap<>();
        partitions.forEach(partition -> requested.put(partition, spec));
        var responses = admin.listOffsets(requested);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : requested.keySet()) {
            try {
                offsets.put(
                        partition,
                        KafkaFutures.await(responses.partitionResult(partition)).offset());
            } catch (InterruptException e) {
                throw e;
            } catch (RuntimeException e) {
                failed.accept(partition, e);
            }
        }
        return offsets;
    }

    @Override
    public void close() {
        if (admin == null) {
            consumer.close();
            cluster.close();
        }
    }
}
