package io.braid.broker.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.topic.LogDirs.Partition;
import io.braid.broker.topic.LogDirs.Stored;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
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
public final class DescribeLogDirsHandler
        implements RespondingHandler<DescribeLogDirsRequestData, DescribeLogDirsResponseData> {

    private final int nodeId;
    private final MetadataSource metadata;
    private final Authorizer authorizer;
    private final LogDirs logDirs;
    private final Executor background;

    /** Creates a handler that builds its responses on {@code background}. */
    public DescribeLogDirsHandler(
            int nodeId, MetadataSource metadata, Authorizer authorizer, LogDirs logDirs, Executor background) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.logDirs = logDirs;
        this.background = background;
    }

    @Override
    public Executor executorFor(short version, DescribeLogDirsRequestData request) {
        return background;
    }

    @Override
    public CompletableFuture<DescribeLogDirsResponseData> respond(
            Caller caller, short version, DescribeLogDirsRequestData request) {
        if (!authorizer.allowsOnCluster(caller, AclOperation.DESCRIBE)) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
        ClusterImage image = metadata.image();
        Map<Integer, List<Partition>> wanted =
                request.topics() == null ? localShards(image) : requestedPartitions(image, request);
        Map<Integer, CompletableFuture<List<Stored>>> stored = new LinkedHashMap<>();
        wanted.forEach((shard, partitions) -> stored.put(shard, logDirs.stored(shard, partitions)));
        return CompletableFuture.allOf(stored.values().toArray(CompletableFuture[]::new))
                .thenApplyAsync(done -> response(image, wanted, stored), background);
    }

    @Override
    public DescribeLogDirsResponseData failure(short version, DescribeLogDirsRequestData request, Errors error) {
        return new DescribeLogDirsResponseData().setErrorCode(error.code());
    }

    /** Maps each shard with a replica on this broker to an empty list, which selects all its partitions. */
    private Map<Integer, List<Partition>> localShards(ClusterImage image) {
        Map<Integer, List<Partition>> wanted = new LinkedHashMap<>();
        for (ShardImage shard : image.shards()) {
            if (shard.replicas().contains(nodeId)) {
                wanted.put(shard.id(), List.of());
            }
        }
        return wanted;
    }

    /** Returns the requested partitions that have a replica on this broker, by shard. */
    private Map<Integer, List<Partition>> requestedPartitions(ClusterImage image, DescribeLogDirsRequestData request) {
        Map<Integer, List<Partition>> wanted = new LinkedHashMap<>();
        request.topics().forEach(requested -> image.topic(requested.topic()).ifPresent(topic -> {
            for (int partition : requested.partitions()) {
                if (partition < 0 || partition >= topic.partitionCount()) {
                    continue;
                }
                ShardImage shard = image.shardOf(topic, partition);
                if (shard.replicas().contains(nodeId)) {
                    wanted.computeIfAbsent(shard.id(), id -> new ArrayList<>())
                            .add(new Partition(topic.id(), partition));
                }
            }
        }));
        return wanted;
    }

    private DescribeLogDirsResponseData response(
            ClusterImage image,
            Map<Integer, List<Partition>> wanted,
            Map<Integer, CompletableFuture<List<Stored>>> stored) {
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
        wanted.forEach((shard, partitions) -> {
            Map<String, DescribeLogDirsTopic> local = topics.get(logDirs.directoryOf(shard));
            Map<Partition, Stored> found = new HashMap<>();
            stored.get(shard).join().forEach(each -> found.put(each.partition(), each));
            partitions.forEach(each -> found.putIfAbsent(each, new Stored(each, 0, 0, 0)));
            found.values().forEach(each -> add(local, image, each));
        });
        for (int i = 0; i < topics.size(); i++) {
            List<DescribeLogDirsTopic> sorted = new ArrayList<>(topics.get(i).values());
            response.results().get(i).setTopics(sorted);
        }
        return response;
    }

    private static void add(Map<String, DescribeLogDirsTopic> topics, ClusterImage image, Stored stored) {
        // A topic that was just deleted no longer has a name.
        image.topic(stored.partition().topicId()).ifPresent(topic -> topics.computeIfAbsent(
                        topic.name(), name -> new DescribeLogDirsTopic().setName(name))
                .partitions()
                .add(new DescribeLogDirsPartition()
                        .setPartitionIndex(stored.partition().partition())
                        .setPartitionSize(stored.sizeBytes())));
    }
}
