package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.topic.LogDirs.Stored;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeLogDirs: returns this broker's log directories with their partitions and sizes.
 *
 * <p>A requested partition is listed if this broker has a replica of it, with size 0 if it was never written. A request
 * for all partitions omits those without data, because they use no space and there may be millions.
 */
public record DescribeLogDirsHandler(int nodeId, MetadataSource metadata, LogDirs logDirs, Executor executor)
        implements ChargingHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {
    // The approximate heap size of the entries of a response.
    private static final int TOPIC_BYTES = 160;
    private static final int PARTITION_BYTES = 48;

    @Override
    public CompletableFuture<DescribeLogDirsResponseData> respond(
            Caller caller, short version, DescribeLogDirsRequestData request, ResponseMemory memory) {
        ClusterImage image = metadata.image();
        Map<Integer, ShardTopics> byShard = new LinkedHashMap<>();
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        if (request.topics() == null) {
            for (ShardImage shard : image.shards()) {
                if (shard.replicas().contains(nodeId)) {
                    ShardTopics topics = new ShardTopics(image, memory);
                    byShard.put(shard.id(), topics);
                    reads.add(logDirs.forEachStored(shard.id(), topics::add));
                }
            }
        } else {
            requestedPartitions(image, request).forEach((shard, wanted) -> {
                ShardTopics topics = new ShardTopics(image, memory);
                byShard.put(shard, topics);
                reads.add(logDirs.stored(shard, wanted).thenAccept(stored -> topics.addAll(wanted, stored)));
            });
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenApplyAsync(done -> response(byShard), executor);
    }

    @Override
    public DescribeLogDirsResponseData failure(short version, DescribeLogDirsRequestData request, Errors error) {
        return new DescribeLogDirsResponseData().setErrorCode(error.code());
    }

    /** Returns the requested partitions that have a replica on this broker, by shard. */
    private Map<Integer, List<CopyKey>> requestedPartitions(ClusterImage image, DescribeLogDirsRequestData request) {
        Map<Integer, List<CopyKey>> wanted = new LinkedHashMap<>();
        request.topics()
                .forEach(requested -> image.topic(requested.topic()).ifPresent(topic -> {
                    for (int partition : requested.partitions()) {
                        if (partition < 0 || partition >= topic.partitionCount()) {
                            continue;
                        }
                        ShardImage shard = image.shardOf(topic, partition);
                        if (shard.replicas().contains(nodeId)) {
                            wanted.computeIfAbsent(shard.id(), id -> new ArrayList<>())
                                    .add(topic.homeOf(partition));
                        }
                    }
                }));
        return wanted;
    }

    private DescribeLogDirsResponseData response(Map<Integer, ShardTopics> byShard) {
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        List<Map<String, DescribeLogDirsTopic>> topics = new ArrayList<>();
        for (LogDirs.Directory directory : logDirs.directories()) {
            topics.add(new TreeMap<>());
            response.results()
                    .add(new DescribeLogDirsResult()
                            .setErrorCode(directory.error().code())
                            .setLogDir(directory.path())
                            .setTotalBytes(directory.totalBytes())
                            .setUsableBytes(directory.usableBytes()));
        }
        byShard.forEach((shard, found) -> {
            Map<String, DescribeLogDirsTopic> local = topics.get(logDirs.directoryOf(shard));
            for (DescribeLogDirsTopic topic : found.topics) {
                DescribeLogDirsTopic known = local.putIfAbsent(topic.name(), topic);
                if (known != null) {
                    known.partitions().addAll(topic.partitions());
                }
            }
        });
        for (int i = 0; i < topics.size(); i++) {
            List<DescribeLogDirsTopic> sorted = new ArrayList<>(topics.get(i).values());
            response.results().get(i).setTopics(sorted);
        }
        return response;
    }

    /** Collects the response's entries for one shard, and charges them. Used by one thread at a time. */
    private static final class ShardTopics {
        private final ClusterImage image;
        private final ResponseMemory memory;
        private final List<DescribeLogDirsTopic> topics = new ArrayList<>();
        private Uuid lastId;

        /** Null if the last topic was just deleted, and so no longer has a name. */
        private TopicImage topic;
        /** Null until the last topic has an entry. */
        private DescribeLogDirsTopic last;

        ShardTopics(ClusterImage image, ResponseMemory memory) {
            this.image = image;
            this.memory = memory;
        }

        void addAll(List<CopyKey> wanted, List<Stored> stored) {
            Map<CopyKey, Stored> found = new HashMap<>();
            stored.forEach(each -> found.put(each.partition(), each));
            wanted.stream().distinct().forEach(each -> add(found.getOrDefault(each, new Stored(each, 0, 0, 0))));
        }

        void add(Stored stored) {
            if (!stored.partition().topicId().equals(lastId)) {
                lastId = stored.partition().topicId();
                topic = image.topic(lastId).orElse(null);
                last = null;
            }
            int partition = topic == null ? -1 : topic.partitionAt(stored.partition());
            if (partition < 0) {
                return; // The topic was deleted, or the copy is not the partition's home.
            }
            if (last == null) {
                last = new DescribeLogDirsTopic().setName(topic.name());
                memory.charge(TOPIC_BYTES + last.name().length());
                topics.add(last);
            }
            memory.charge(PARTITION_BYTES);
            last.partitions()
                    .add(new DescribeLogDirsPartition()
                            .setPartitionIndex(partition)
                            .setPartitionSize(stored.sizeBytes()));
        }
    }
}
