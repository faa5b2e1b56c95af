package io.braid.broker.http.topic;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.record.RecordSource;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;

/** Lists the partitions of a topic in order, optionally only those with records. Used by one thread at a time. */
final class PartitionList {
    private static final int LOG_DIRS_VERSION = 4;
    /** The number of partitions whose sizes are queried in one request. */
    private static final int SCAN_BATCH_PARTITIONS = 20_000;
    /** The limit for partitions that one page scans, even if all of them are empty. */
    private static final int MAX_SCANNED_PARTITIONS = 200_000;

    private final Client client;
    private final ClusterImage image;
    private final TopicImage topic;
    private final Paging paging;
    private final boolean withRecords;
    private final Map<Integer, Long> sizes = new TreeMap<>();
    private final Map<Integer, Long> viewRecords = new HashMap<>();
    private int next;

    private PartitionList(Call call, ClusterImage image, TopicImage topic) {
        this.client = call.client();
        this.image = image;
        this.topic = topic;
        this.paging = Paging.of(call.query());
        this.withRecords = call.query().flag("withRecords");
        this.next = paging.firstNumber();
    }

    static CompletableFuture<Response> page(Cluster cluster, Call call) {
        PartitionList list = new PartitionList(call, cluster.image(), cluster.topic(call));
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
                if (!withRecords || bytes > 0 || viewRecords.getOrDefault(partition, 0L) > 0) {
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

    /** Returns the sizes of non-empty partitions. Ignores brokers that deny the request or do not respond. */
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
        DescribableLogDirTopicCollection topics = new DescribableLogDirTopicCollection();
        topics.add(new DescribableLogDirTopic()
                .setTopic(topic.name())
                .setPartitions(IntStream.range(from, to).boxed().toList()));
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                responses.add(client.requestFromBroker(
                                broker.id(),
                                new DescribeLogDirsRequestData().setTopics(topics),
                                LOG_DIRS_VERSION,
                                DescribeLogDirsResponseData.class)
                        .handle((response, failure) -> {
                            if (response != null) {
                                synchronized (found) {
                                    collectSizes(response, found);
                                }
                            }
                            return null;
                        }));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> found);
    }

    private static void collectSizes(DescribeLogDirsResponseData response, Map<Integer, Long> found) {
        response.results().forEach(directory -> directory.topics().forEach(one -> one.partitions()
                .forEach(partition -> found.merge(partition.partitionIndex(), partition.partitionSize(), Math::max))));
    }

    private CompletableFuture<Response> respond() {
        Collection<Integer> shown = List.copyOf(sizes.keySet());
        RecordSource source = new RecordSource(client, topic);
        return offsets(source, shown, RecordSource.EARLIEST)
                .thenCombine(offsets(source, shown, RecordSource.LATEST), this::respond);
    }

    /** Looks up offsets, and returns none if a leader does not respond. */
    private static CompletableFuture<Map<Integer, Long>> offsets(
            RecordSource source, Collection<Integer> partitions, long timestamp) {
        return partitions.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : source.offsets(partitions, timestamp).exceptionally(failure -> Map.of());
    }

    private Response respond(Map<Integer, Long> starts, Map<Integer, Long> ends) {
        return Response.json(out -> {
            out.writeStartObject();
            out.writeArrayFieldStart("partitions");
            for (Map.Entry<Integer, Long> one : sizes.entrySet()) {
                write(out, one.getKey(), one.getValue(), starts, ends);
            }
            out.writeEndArray();
            Paging.writeNext(
                    out, next < topic.partitionCount() ? Optional.of(Integer.toString(next - 1)) : Optional.empty());
            out.writeEndObject();
        });
    }

    private void write(JsonGenerator out, int partition, long bytes, Map<Integer, Long> starts, Map<Integer, Long> ends)
            throws IOException {
        ShardImage shard = image.shardOf(topic, partition);
        out.writeStartObject();
        out.writeNumberField("partition", partition);
        out.writeNumberField("shard", shard.id());
        out.writeNumberField("leader", shard.leader());
        numbers(out, "replicas", shard.replicas());
        numbers(out, "inSync", shard.isr());
        if (starts.containsKey(partition)) {
            out.writeNumberField("start", starts.get(partition));
        }
        if (ends.containsKey(partition)) {
            out.writeNumberField("end", ends.get(partition));
        }
        if (viewRecords.containsKey(partition)) {
            out.writeNumberField("records", viewRecords.get(partition));
        } else if (!topic.isView() && starts.containsKey(partition) && ends.containsKey(partition)) {
            out.writeNumberField("records", Math.max(0, ends.get(partition) - starts.get(partition)));
        }
        out.writeNumberField("bytes", bytes);
        out.writeEndObject();
    }

    private static void numbers(JsonGenerator out, String name, List<Integer> numbers) throws IOException {
        out.writeArrayFieldStart(name);
        for (int number : numbers) {
            out.writeNumber(number);
        }
        out.writeEndArray();
    }
}
