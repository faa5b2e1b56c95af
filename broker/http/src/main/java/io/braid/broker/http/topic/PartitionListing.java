package io.braid.broker.http.topic;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.PartitionOperations;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** Lists the partitions of a topic in order, optionally only those with records. Used by one thread at a time. */
final class PartitionListing {
    /** The number of partitions whose sizes are queried in one request. */
    private static final int SCAN_BATCH_PARTITIONS = 20_000;
    /** The limit for partitions that one page scans, even if all of them are empty. */
    private static final int MAX_SCANNED_PARTITIONS = 200_000;

    private static final long UNKNOWN_SIZE = -1;

    private final Client client;
    private final ClusterImage image;
    private final TopicImage topic;
    private final Paging paging;
    private final boolean withRecords;
    private final boolean seesSizes;
    private final Map<Integer, Long> sizes = new TreeMap<>();
    private final Map<Integer, Long> viewRecords = new HashMap<>();
    private int next;

    private PartitionListing(Call call, ClusterImage image, TopicImage topic, boolean seesSizes) {
        this.client = call.client();
        this.image = image;
        this.topic = topic;
        this.paging = Paging.of(call.query());
        this.withRecords = call.query().flag("withRecords");
        this.seesSizes = seesSizes;
        this.next = paging.firstNumber();
    }

    static CompletableFuture<Response> page(Cluster cluster, Call call) {
        boolean seesSizes = cluster.authorizer().quietly().allowsOnCluster(call.caller(), AclOperation.DESCRIBE);
        PartitionListing list = new PartitionListing(call, cluster.image(), cluster.topic(call), seesSizes);
        return list.scan(0).thenCompose(done -> list.respond());
    }

    /** Scans until the page is full or the scan limit is reached. */
    private CompletableFuture<Void> scan(int scanned) {
        int room = paging.limit() - sizes.size();
        if (room <= 0 || scanned >= MAX_SCANNED_PARTITIONS || next >= topic.partitionCount()) {
            return CompletableFuture.completedFuture(null);
        }
        int from = next;
        int to = Math.min(topic.partitionCount(), from + (withRecords ? SCAN_BATCH_PARTITIONS : room));
        next = to;
        return stored(from, to).thenCompose(found -> {
            for (int partition = from; partition < to; partition++) {
                long bytes = found.getOrDefault(partition, 0L);
                if (!withRecords || bytes != 0 || viewRecords.getOrDefault(partition, 0L) > 0) {
                    if (sizes.size() == paging.limit()) {
                        next = partition;
                        break;
                    }
                    sizes.put(partition, bytes);
                }
            }
            return scan(scanned + to - from);
        });
    }

    /** Returns the sizes of non-empty partitions. Ignores brokers that do not respond. */
    private CompletableFuture<Map<Integer, Long>> stored(int from, int to) {
        Map<Integer, Long> found = new HashMap<>();
        if (topic.isView()) {
            return new RecordSource(client, topic)
                    .viewRecords(IntStream.range(from, to).boxed().toList())
                    .handle((counts, failure) -> {
                        if (counts != null) {
                            viewRecords.putAll(counts);
                        }
                        return found;
                    });
        }
        if (!seesSizes) {
            return withRecords
                    ? nonEmpty(IntStream.range(from, to).boxed().toList())
                    : CompletableFuture.completedFuture(found);
        }
        List<TopicPartition> partitions = IntStream.range(from, to)
                .mapToObj(number -> new TopicPartition(topic.name(), number))
                .toList();
        return client.onAllBrokers(image, broker -> new PartitionOperations(broker).sizes(partitions))
                .thenApply(brokers -> {
                    for (Map<TopicPartition, Long> replicas : brokers.values()) {
                        replicas.forEach((name, bytes) -> found.merge(name.partition(), bytes, Math::max));
                    }
                    return found;
                });
    }

    /** Compares offsets, for a caller who may not see sizes. Keeps a partition whose offsets are unknown. */
    private CompletableFuture<Map<Integer, Long>> nonEmpty(List<Integer> partitions) {
        RecordSource source = new RecordSource(client, topic);
        return offsets(source, partitions, RecordSource.EARLIEST)
                .thenCombine(
                        offsets(source, partitions, RecordSource.LATEST),
                        (starts, ends) -> partitions.stream()
                                .filter(one -> starts.getOrDefault(one, 0L) < ends.getOrDefault(one, Long.MAX_VALUE))
                                .collect(Collectors.toMap(one -> one, one -> UNKNOWN_SIZE)));
    }

    private CompletableFuture<Response> respond() {
        Collection<Integer> shown = sizes.keySet().stream()
                .filter(partition ->
                        !client.isUnresponsive(image.shardOf(topic, partition).leader()))
                .toList();
        RecordSource source = new RecordSource(client, topic);
        return offsets(source, shown, RecordSource.EARLIEST)
                .thenCombine(offsets(source, shown, RecordSource.LATEST), this::respond);
    }

    /** Looks up offsets, and returns none if a leader does not respond. */
    private CompletableFuture<Map<Integer, Long>> offsets(
            RecordSource source, Collection<Integer> partitions, long timestamp) {
        return partitions.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : client.runtime()
                        .orTimeout(source.offsets(partitions, timestamp), HttpLimits.MAX_BROKER_WAIT_MS)
                        .exceptionally(failure -> Map.of());
    }

    private Response respond(Map<Integer, Long> starts, Map<Integer, Long> ends) {
        String cursor = next < topic.partitionCount() ? Integer.toString(next - 1) : "";
        return new ListPage<>(List.copyOf(sizes.keySet()), cursor)
                .toResponse(
                        "partitions",
                        partition -> fields(partition, starts.get(partition), ends.get(partition)),
                        client.unresponsiveBrokers());
    }

    /** Returns the fields of a partition, whose offsets are null if they are unknown. */
    private Fields fields(int partition, Long start, Long end) {
        ShardImage shard = image.shardOf(topic, partition);
        long records = topic.isView() || start == null || end == null ? -1 : Math.max(0, end - start);
        return Fields.of("partition", partition)
                .with("shard", shard.id())
                .with("leader", shard.leader())
                .with("replicas", shard.replicas())
                .with("inSync", shard.isr())
                .withIf(start != null, "start", start)
                .withIf(end != null, "end", end)
                .withKnown("records", viewRecords.getOrDefault(partition, records))
                .withIf(seesSizes || topic.isView(), "bytes", sizes.get(partition));
    }
}
