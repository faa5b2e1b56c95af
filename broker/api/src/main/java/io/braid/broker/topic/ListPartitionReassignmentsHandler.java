package io.braid.broker.topic;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListPartitionReassignments: lists the partitions that move alone or with their shards.
 *
 * @param background scans all partitions while a shard is moving
 */
public record ListPartitionReassignmentsHandler(MetadataSource metadata, Executor background)
        implements ChargingHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {
    /** The estimated heap usage of a partition's response entry, whose lists are shared with the metadata. */
    private static final int ROW_BYTES = 40;
    /** The same for a partition that moves alone, which has separate lists. */
    private static final int MOVE_BYTES = 220;

    /** The same for a topic, without the characters of its name. */
    private static final int TOPIC_BYTES = 140;

    @Override
    public Executor executorFor(short version, ListPartitionReassignmentsRequestData request) {
        return request.topics() == null ? background : INLINE;
    }

    @Override
    public CompletableFuture<ListPartitionReassignmentsResponseData> respond(
            Caller caller, short version, ListPartitionReassignmentsRequestData request, ResponseMemory memory) {
        return CompletableFuture.completedFuture(list(request, metadata.image(), memory));
    }

    private static ListPartitionReassignmentsResponseData list(
            ListPartitionReassignmentsRequestData request, ClusterImage image, ResponseMemory memory) {
        List<OngoingTopicReassignment> topics = new ArrayList<>();
        if (request.topics() == null && image.shards().stream().noneMatch(ShardImage::moving)) {
            for (TopicImage topic : image.relocatedTopics()) {
                if (topic.relocations().activeCount() > 0) {
                    add(
                            image,
                            topic,
                            topic.relocations().sorted().stream().mapToInt(Relocation::partition),
                            topics,
                            memory);
                }
            }
        } else if (request.topics() == null) {
            image.topicsWithShape(shape -> mayMove(image, shape))
                    .forEach(topic -> add(image, topic, IntStream.range(0, topic.partitionCount()), topics, memory));
        } else {
            for (ListPartitionReassignmentsTopics requested : request.topics()) {
                image.topic(requested.name())
                        .ifPresent(topic -> add(
                                image,
                                topic,
                                requested.partitionIndexes().stream()
                                        .mapToInt(Integer::intValue)
                                        .filter(p -> p >= 0 && p < topic.partitionCount()),
                                topics,
                                memory));
            }
        }
        return new ListPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setTopics(topics);
    }

    private static boolean mayMove(ClusterImage image, TopicImage topic) {
        return topic.relocations().activeCount() > 0
                || topic.shardIds().stream()
                        .anyMatch(
                                id -> image.shard(id).filter(ShardImage::moving).isPresent());
    }

    private static OngoingPartitionReassignment between(List<Integer> from, List<Integer> to) {
        List<Integer> removing = from.stream().filter(id -> !to.contains(id)).toList();
        return new OngoingPartitionReassignment()
                .setReplicas(Stream.concat(to.stream(), removing.stream()).toList())
                .setAddingReplicas(to.stream().filter(id -> !from.contains(id)).toList())
                .setRemovingReplicas(removing);
    }

    private static void add(
            ClusterImage image,
            TopicImage topic,
            IntStream partitions,
            List<OngoingTopicReassignment> topics,
            ResponseMemory memory) {
        List<OngoingPartitionReassignment> moving = new ArrayList<>();
        partitions.forEach(partition -> {
            ShardImage shard = image.shardOf(topic, partition);
            Relocation relocation = topic.relocations().get(partition);
            if (relocation != null && relocation.move().isPresent()) {
                memory.charge(MOVE_BYTES);
                moving.add(between(
                                shard.settledReplicas(),
                                image.shard(relocation.destination())
                                        .orElseThrow()
                                        .target())
                        .setPartitionIndex(partition));
            } else if (shard.moving()) {
                memory.charge(ROW_BYTES);
                moving.add(new OngoingPartitionReassignment()
                        .setPartitionIndex(partition)
                        .setReplicas(shard.replicas())
                        .setAddingReplicas(shard.adding())
                        .setRemovingReplicas(shard.removing()));
            }
        });
        if (!moving.isEmpty()) {
            memory.charge(TOPIC_BYTES + topic.name().length());
            topics.add(new OngoingTopicReassignment().setName(topic.name()).setPartitions(moving));
        }
    }

    @Override
    public ListPartitionReassignmentsResponseData failure(
            short version, ListPartitionReassignmentsRequestData request, Errors error) {
        return new ListPartitionReassignmentsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
