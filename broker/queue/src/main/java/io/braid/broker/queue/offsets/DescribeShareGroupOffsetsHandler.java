package io.braid.broker.queue.offsets;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.queue.admin.ClusterQueues;
import io.braid.broker.share.QueueStatus;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles DescribeShareGroupOffsets, with lag (KIP-1226). Only the shard leaders are involved, so any broker can serve it. */
record DescribeShareGroupOffsetsHandler(ShareOffsetHandlers broker)
        implements ChargingHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {
    private static final int UNKNOWN = -1;

    /** The heap of one partition's entry in the response. */
    private static final int PARTITION_BYTES = 56;

    @Override
    public CompletableFuture<DescribeShareGroupOffsetsResponseData> respond(
            Caller caller, short version, DescribeShareGroupOffsetsRequestData request, ResponseMemory memory) {
        // With a common key, the groups query the shards one at a time.
        return ChargedRows.collect(
                        request.groups(), group -> "", group -> describe(caller, group, memory), memory, version)
                .thenApply(groups -> new DescribeShareGroupOffsetsResponseData().setGroups(groups));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            Caller caller, DescribeShareGroupOffsetsRequestGroup group, ResponseMemory memory) {
        ApiError denied = broker.checkGroup(caller, AclOperation.DESCRIBE, group.groupId());
        if (denied.isFailure()) {
            return CompletableFuture.completedFuture(row(group, denied));
        }
        ClusterImage image = broker.metadata().image();
        Set<Uuid> topics = group.topics() == null
                ? Set.of()
                : group.topics().stream()
                        .flatMap(topic -> image.topic(topic.topicName()).stream())
                        .filter(topic -> isVisible(caller, topic))
                        .map(TopicImage::id)
                        .collect(Collectors.toSet());
        CompletableFuture<ClusterQueues.Result<List<QueueStatus>>> described =
                group.topics() != null && topics.isEmpty()
                        ? CompletableFuture.completedFuture(new ClusterQueues.Result<>(List.of(), Map.of()))
                        : broker.queues().describe(group.groupId(), topics, false);
        return described.thenApplyAsync(
                result -> {
                    if (result.error().isFailure()) {
                        // Admin clients silently omit a partition that has an error, so the entire group fails.
                        return row(group, ShareOffsetHandlers.toGroupError(result.error()));
                    }
                    Map<Uuid, Map<Integer, QueueStatus>> queues = new HashMap<>();
                    result.value()
                            .forEach(queue -> queues.computeIfAbsent(queue.id().topicId(), id -> new TreeMap<>())
                                    .put(queue.id().partition(), queue));
                    var requested = group.topics() == null ? allOf(caller, image, queues) : group.topics();
                    requested.forEach(topic -> memory.charge(
                            (long) PARTITION_BYTES * topic.partitions().size()));
                    return row(group, ApiError.NONE)
                            .setTopics(requested.stream()
                                    .map(topic -> describeTopic(caller, image, topic, queues))
                                    .toList());
                },
                broker.background());
    }

    /** Returns the request for all queues in the topics that the caller may describe. */
    private List<DescribeShareGroupOffsetsRequestTopic> allOf(
            Caller caller, ClusterImage image, Map<Uuid, Map<Integer, QueueStatus>> queues) {
        return queues.keySet().stream()
                .flatMap(id -> image.topic(id).stream())
                .filter(topic -> isVisible(caller, topic))
                .sorted(Comparator.comparing(TopicImage::name))
                .map(topic -> new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName(topic.name())
                        .setPartitions(List.copyOf(queues.get(topic.id()).keySet())))
                .toList();
    }

    private boolean isVisible(Caller caller, TopicImage topic) {
        return broker.authorizer().quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, topic.name());
    }

    /** Reports a partition without a queue with unknown offsets and no error, even if the partition does not exist. */
    private DescribeShareGroupOffsetsResponseTopic describeTopic(
            Caller caller,
            ClusterImage image,
            DescribeShareGroupOffsetsRequestTopic requested,
            Map<Uuid, Map<Integer, QueueStatus>> queues) {
        boolean allowed = broker.authorizer().allowsOnTopic(caller, AclOperation.DESCRIBE, requested.topicName());
        Optional<TopicImage> topic = image.topic(requested.topicName()).filter(found -> allowed);
        var result = new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(requested.topicName())
                .setTopicId(topic.map(TopicImage::id).orElse(Uuid.ZERO_UUID));
        for (int partition : requested.partitions()) {
            var row = new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(partition)
                    .setStartOffset(UNKNOWN)
                    .setLeaderEpoch(UNKNOWN)
                    .setErrorCode((allowed ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED).code());
            QueueStatus queue = queues.getOrDefault(result.topicId(), Map.of()).get(partition);
            if (queue != null && partition < topic.orElseThrow().partitionCount()) {
                row.setStartOffset(queue.startOffset())
                        .setLag(queue.backlog())
                        .setLeaderEpoch(LeaderEpochs.of(image, topic.get(), partition));
            }
            result.partitions().add(row);
        }
        return result;
    }

    @Override
    public DescribeShareGroupOffsetsResponseData failure(
            short version, DescribeShareGroupOffsetsRequestData request, Errors error) {
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(request.groups().stream()
                        .map(group -> row(group, new ApiError(error)))
                        .toList());
    }

    private static DescribeShareGroupOffsetsResponseGroup row(
            DescribeShareGroupOffsetsRequestGroup group, ApiError error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group.groupId())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }
}
