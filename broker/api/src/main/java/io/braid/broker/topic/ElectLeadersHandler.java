package io.braid.broker.topic;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.Deadline;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.Footprint;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles ElectLeaders. A partition has the leader of its shard, so the controllers elect per shard. All partitions of
 * a shard share the outcome, including those that the request did not list.
 *
 * @param background serves requests for all partitions
 */
public record ElectLeadersHandler(MetadataSource metadata, Executor background)
        implements ChargingHandler<ElectLeadersRequestData, ElectLeadersResponseData> {
    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    // The estimated heap usage of a partition's result, and of an error message excluding the topic name.
    private static final int ROW_BYTES = 32;
    private static final int MESSAGE_BYTES = 96;

    @Override
    public CompletableFuture<ElectLeadersResponseData> respond(
            Caller caller, short version, ElectLeadersRequestData request, ResponseMemory memory) {
        byte type = request.electionType();
        if (type != PREFERRED && type != UNCLEAN) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REQUEST));
        }
        Command.Election election = type == UNCLEAN ? Command.Election.UNCLEAN : Command.Election.PREFERRED;
        if (request.topicPartitions() == null) {
            return elect(request, election, Set.of())
                    .thenApplyAsync(outcomes -> allElectedPartitions(outcomes, memory), background);
        }
        ClusterImage image = metadata.image();
        Set<Integer> shards = new TreeSet<>();
        for (TopicPartitions topic : request.topicPartitions()) {
            for (int partition : topic.partitions()) {
                shardOf(image, topic.topic(), partition).ifPresent(shards::add);
            }
        }
        return shards.isEmpty()
                ? CompletableFuture.completedFuture(named(request, image, Map.of(), memory))
                : elect(request, election, shards)
                        .thenApplyAsync(outcomes -> named(request, image, outcomes, memory), background);
    }

    /** Returns the outcome by shard id. An empty set selects all shards that need an election. */
    private CompletableFuture<Map<Integer, ApiError>> elect(
            ElectLeadersRequestData request, Command.Election election, Set<Integer> shards) {
        return Deadline.within(
                        metadata.runtime(),
                        request.timeoutMs(),
                        metadata.submit(new Command.ElectLeaders(election, List.copyOf(shards))))
                .thenApply(result -> outcomes(result, shards));
    }

    private static Map<Integer, ApiError> outcomes(CommandResult result, Set<Integer> shards) {
        if (!result.ok() && shards.isEmpty()) {
            throw result.error().exception(result.message());
        }
        Map<Integer, ApiError> outcomes = new HashMap<>();
        if (!result.ok()) {
            shards.forEach(shard -> outcomes.put(shard, new ApiError(result.error(), result.message())));
        }
        for (CommandResult.Item item : result.items()) {
            outcomes.put(Integer.valueOf(item.name()), new ApiError(item.error(), item.message()));
        }
        return outcomes;
    }

    @Override
    public ElectLeadersResponseData failure(short version, ElectLeadersRequestData request, Errors error) {
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        if (version > 0) {
            response.setErrorCode(error.code());
        }
        if (request.topicPartitions() != null) {
            request.topicPartitions().forEach(topic -> {
                ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic.topic());
                topic.partitions().forEach(partition -> add(result, partition, new ApiError(error, error.message())));
                response.replicaElectionResults().add(result);
            });
        }
        return response;
    }

    private ElectLeadersResponseData allElectedPartitions(Map<Integer, ApiError> outcomes, ResponseMemory memory) {
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        if (outcomes.isEmpty()) {
            return response;
        }
        Predicate<TopicImage> elected = shape -> shape.shardIds().stream().anyMatch(outcomes::containsKey);
        metadata.image().topicsWithShape(elected).forEach(topic -> {
            ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic.name());
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                ApiError outcome = outcomes.get(topic.shardOf(partition));
                if (outcome != null) {
                    memory.charge(ROW_BYTES);
                    add(result, partition, outcome);
                }
            }
            if (!result.partitionResult().isEmpty()) {
                memory.charge(Footprint.ofText(topic.name()));
                response.replicaElectionResults().add(result);
            }
        });
        return response;
    }

    private static ElectLeadersResponseData named(
            ElectLeadersRequestData request,
            ClusterImage image,
            Map<Integer, ApiError> outcomes,
            ResponseMemory memory) {
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        for (TopicPartitions topic : request.topicPartitions()) {
            ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic.topic());
            for (int partition : topic.partitions()) {
                ApiError outcome = shardOf(image, topic.topic(), partition)
                        .map(outcomes::get)
                        .orElseGet(() -> unknown(image, topic.topic(), partition, memory));
                add(result, partition, outcome);
            }
            response.replicaElectionResults().add(result);
        }
        return response;
    }

    private static Optional<Integer> shardOf(ClusterImage image, String name, int partition) {
        return image.topic(name)
                .filter(topic -> partition >= 0 && partition < topic.partitionCount())
                .map(topic -> topic.shardOf(partition));
    }

    private static ApiError unknown(ClusterImage image, String name, int partition, ResponseMemory memory) {
        memory.charge(MESSAGE_BYTES + 2L * name.length());
        Optional<TopicImage> topic = image.topic(name);
        return new ApiError(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                topic.isEmpty() ? "No such topic as " + name : "No such partition as " + name + "-" + partition);
    }

    private static void add(ReplicaElectionResult result, int partition, ApiError error) {
        result.partitionResult()
                .add(new PartitionResult()
                        .setPartitionId(partition)
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.isFailure() ? error.messageWithFallback() : null));
    }
}
