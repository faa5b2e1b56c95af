package io.braid.broker.topic;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.CommandItems;
import io.braid.broker.handler.Deadline;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.MoveStep;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles AlterPartitionReassignments by moving each partition to a shard with the requested replicas. Responds once this
 * broker's metadata image has the moves.
 */
public record AlterPartitionReassignmentsHandler(MetadataSource metadata, PoolPolicy policy, Executor background)
        implements ChargingHandler<AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData> {
    /** The estimated heap usage of a step and its error message. */
    private static final int STEP_BYTES = 300;

    private record Pending(MoveStep step, ReassignablePartitionResponse result) {}

    @Override
    public CompletableFuture<AlterPartitionReassignmentsResponseData> respond(
            Caller caller, short version, AlterPartitionReassignmentsRequestData request, ResponseMemory memory) {
        ClusterImage image = metadata.image();
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        List<Pending> pending = new ArrayList<>();
        request.topics().forEach(topic -> {
            Optional<TopicImage> known = image.topic(topic.name());
            ReassignableTopicResponse results = new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(results);
            for (ReassignablePartition target : topic.partitions()) {
                var result = new ReassignablePartitionResponse().setPartitionIndex(target.partitionIndex());
                unknown(topic.name(), known, target.partitionIndex())
                        .or(() -> outcome(image, known.orElseThrow(), target, request.allowReplicationFactorChange()))
                        .ifPresentOrElse(outcome -> complete(result, outcome), () -> {
                            memory.charge(STEP_BYTES);
                            pending.add(new Pending(step(known.orElseThrow(), target), result));
                        });
                results.partitions().add(memory.charge(result, version));
            }
        });
        return Deadline.within(metadata.runtime(), request.timeoutMs(), submit(pending))
                .thenApply(done -> response);
    }

    private static MoveStep step(TopicImage topic, ReassignablePartition target) {
        return new MoveStep(
                topic.id(),
                target.partitionIndex(),
                target.replicas() == null ? new MoveStep.Cancel() : new MoveStep.ToReplicas(target.replicas()));
    }

    /** Submits one command at a time, and fills in the results. */
    private CompletableFuture<Void> submit(List<Pending> pending) {
        if (pending.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<MoveStep> steps =
                pending.stream().limit(Limits.MAX_MOVE_STEPS).map(Pending::step).toList();
        return metadata.submit(new Command.MovePartitions(steps, policy))
                .thenComposeAsync(
                        result -> {
                            List<CommandResult.Item> items = CommandItems.of(result, steps.size());
                            for (int i = 0; i < items.size(); i++) {
                                complete(pending.get(i).result(), CommandItems.errorOf(items.get(i)));
                            }
                            return submit(pending.subList(steps.size(), pending.size()));
                        },
                        background);
    }

    @Override
    public AlterPartitionReassignmentsResponseData failure(
            short version, AlterPartitionReassignmentsRequestData request, Errors error) {
        return (AlterPartitionReassignmentsResponseData) new AlterPartitionReassignmentsRequest.Builder(request)
                .build(version)
                .getErrorResponse(0, error.exception())
                .data();
    }

    private static Optional<ApiError> unknown(String name, Optional<TopicImage> topic, int partition) {
        if (topic.isEmpty()) {
            return error(Errors.UNKNOWN_TOPIC_OR_PARTITION, "Unable to find a topic named " + name + ".");
        }
        return partition < 0 || partition >= topic.get().partitionCount()
                ? error(Errors.UNKNOWN_TOPIC_OR_PARTITION, "Unable to find partition " + name + ":" + partition + ".")
                : Optional.empty();
    }

    /** Returns the outcome, or empty if the controller must decide. */
    private static Optional<ApiError> outcome(
            ClusterImage image, TopicImage topic, ReassignablePartition target, boolean mayChangeFactor) {
        int partition = target.partitionIndex();
        List<Integer> replicas = target.replicas();
        ShardImage shard = image.shardOf(topic, partition);
        boolean moving = topic.relocation(partition).move().isPresent();
        if (replicas == null) {
            if (shard.moving() && !moving) {
                return error(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "The partition is moving with all of shard " + shard.id()
                                + "; to cancel, move the shard back (braid shards move " + shard.id() + ").");
            }
            return Optional.empty();
        }
        Optional<ApiError> malformed = ReplicaAssignments.malformed(image, replicas);
        if (malformed.isPresent()) {
            return malformed;
        }
        int factor = image.replicationFactor(topic, partition);
        if (!mayChangeFactor && replicas.size() != factor) {
            return error(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "The replication factor is changed from " + factor + " to " + replicas.size());
        }
        return !moving && replicas.equals(shard.target()) ? Optional.of(ApiError.NONE) : Optional.empty();
    }

    private static void complete(ReassignablePartitionResponse result, ApiError outcome) {
        // The request names topics, so a topic that was deleted meanwhile must not be reported by id.
        Errors error = outcome.is(Errors.UNKNOWN_TOPIC_ID) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : outcome.error();
        result.setErrorCode(error.code()).setErrorMessage(outcome.isFailure() ? outcome.messageWithFallback() : null);
    }
}
