package io.braid.broker.queue.admin;

import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.LedQueuesRequest;
import io.braid.broker.peer.LedQueuesRequest.Operation;
import io.braid.broker.peer.LedQueuesRequest.Shard;
import io.braid.broker.peer.LedQueuesRequest.Start;
import io.braid.broker.peer.LedQueuesResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.queue.core.QueueMoves;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.share.LedQueues;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.EmptyPools;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.netty.channel.ConnectTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Administers a group's queues on all shard leaders, with one message per broker. A shard whose leader has moved, is
 * loading or is unreachable is retried for a few seconds, and then fails with NOT_LEADER_OR_FOLLOWER or
 * REQUEST_TIMED_OUT. An operation that overlaps the switch of a partition move is repeated.
 * Callers authorize the operation. An empty set of topics selects all topics.
 *
 * <p>Thread-safe; nothing blocks. The futures never fail, and complete on any thread, often a shard thread.
 *
 * @param retries runs each retry, and provides the pause
 */
public record ClusterQueues(int nodeId, MetadataSource metadata, PeerCalls peers, LedQueues led, Executor retries) {
    /** The size of a full page of {@link #groups}. */
    public static final int GROUPS_PER_PAGE = 500;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_MS = 100;
    private static final int MAX_ATTEMPTS = 30;
    private static final ApiError STILL_SUBSCRIBED = new ApiError(
            Errors.REQUEST_TIMED_OUT, "The controller did not delete the group's subscriptions. Try again.");
    private static final ApiError MOVING =
            new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, "A partition is moving to another shard. Try again.");

    /**
     * The result of an operation.
     *
     * @param value combined from the shards that succeeded
     * @param failedShards the errors of the other shards, by shard id
     */
    public record Result<T>(T value, Map<Integer, ApiError> failedShards) {
        /** Returns the error of any failed shard, or {@link ApiError#NONE}. */
        public ApiError error() {
            return failedShards.values().stream().findFirst().orElse(ApiError.NONE);
        }

        /** Describes the failed shards for an operator, or returns "" if there are none. */
        String failure() {
            return failedShards.keySet().stream()
                    .findFirst()
                    .map(shard -> "shard " + shard
                            + (failedShards.size() > 1 ? " and " + (failedShards.size() - 1) + " more" : "")
                            + " failed: " + error().messageWithFallback())
                    .orElse("");
        }
    }

    public ClusterQueues(int nodeId, MetadataSource metadata, PeerCalls peers, LedQueues led) {
        this(nodeId, metadata, peers, led, metadata.runtime().delayed(RETRY_MS, TimeUnit.MILLISECONDS));
    }

    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.LED_QUEUES, LedQueuesRequest.class, this::serve);
    }

    /** Returns a sorted page of the groups that have queues, starting at the id {@code first}. */
    public CompletableFuture<Result<List<String>>> groups(String first) {
        return run(
                Operation.GROUPS,
                first,
                () -> shardsOf(Set.of()),
                all -> all.flatMap(one -> one.groups().stream())
                        .sorted()
                        .distinct()
                        .limit(GROUPS_PER_PAGE)
                        .toList());
    }

    /** Describes a group's queues, in no particular order; see {@link LedQueues#describe}. */
    public CompletableFuture<Result<List<QueueStatus>>> describe(String group, Set<Uuid> topics, boolean details) {
        return run(
                details ? Operation.DESCRIBE_WITH_DETAILS : Operation.DESCRIBE,
                group,
                () -> shardsOf(topics),
                ClusterQueues::queuesOf);
    }

    /** Describes all of a group's queues, except in shards that have just failed, so that a listing waits for them only once. */
    CompletableFuture<Result<List<QueueStatus>>> describeExcept(String group, Set<Integer> failedShards) {
        return run(
                Operation.DESCRIBE_WITH_DETAILS,
                group,
                () -> shardsOf(Set.of()).stream()
                        .filter(shard -> !failedShards.contains(shard.id()))
                        .toList(),
                ClusterQueues::queuesOf);
    }

    /** Both shards may describe a queue that has just moved. */
    private static List<QueueStatus> queuesOf(Stream<LedQueuesResponse> responses) {
        Set<QueueId> seen = new HashSet<>();
        return responses
                .flatMap(one -> one.queues().stream())
                .filter(queue -> seen.add(queue.id()))
                .toList();
    }

    /** Sets the start offsets of one group's queues, and returns the outcome for each. The state topic must exist. */
    public CompletableFuture<Map<QueueId, ApiError>> reset(String group, Map<QueueId, Long> startOffsets) {
        Map<QueueId, ApiError> errors = new LinkedHashMap<>();
        Map<Integer, Shard> shards = new TreeMap<>();
        Supplier<List<Shard>> route = () -> {
            ClusterImage image = metadata.image();
            shards.clear();
            startOffsets.forEach((id, offset) -> image.topic(id.topicId())
                    .filter(topic -> id.partition() >= 0 && id.partition() < topic.partitionCount())
                    .ifPresentOrElse(
                            topic -> shards.computeIfAbsent(topic.shardOf(id.partition()), ClusterQueues::newShard)
                                    .starts()
                                    .add(new Start(id.topicId(), id.partition(), offset)),
                            () -> errors.put(id, new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION))));
            return List.copyOf(shards.values());
        };
        return acrossMoves(Operation.RESET, group, route, 1).thenApply(result -> {
            for (Shard shard : shards.values()) {
                ApiError error = result.failedShards().getOrDefault(shard.id(), ApiError.NONE);
                shard.starts()
                        .forEach(start -> errors.put(new QueueId(group, start.topicId(), start.partition()), error));
            }
            return errors;
        });
    }

    /** Deletes a group's queues and subscriptions, and returns the topics that had queues. */
    public CompletableFuture<Result<Set<Uuid>>> delete(String group, Set<Uuid> topics) {
        return run(
                        Operation.DELETE,
                        group,
                        () -> shardsOf(topics),
                        all -> all.flatMap(one -> one.deletedTopics().stream()).collect(Collectors.toSet()))
                .thenCompose(deleted -> unsubscribe(group, topics, deleted));
    }

    /** Reports a failure of the controller for all shards, so that the caller repeats the deletion. */
    private <T> CompletableFuture<Result<T>> unsubscribe(String group, Set<Uuid> topics, Result<T> deleted) {
        List<ConfigChange> changes = QueueSubscriptions.removal(metadata.image(), group, topics);
        if (changes.isEmpty() || deleted.error().isFailure()) {
            return CompletableFuture.completedFuture(deleted);
        }
        return metadata.submit(new Command.AlterConfigs(changes, false))
                .handle((result, thrown) -> thrown == null && result.ok()
                        ? deleted
                        : new Result<>(
                                deleted.value(),
                                shardsOf(topics).stream()
                                        .collect(Collectors.toMap(Shard::id, shard -> STILL_SUBSCRIBED))));
    }

    /** Offers a group's dead-lettered records to it again, and returns their number. */
    public CompletableFuture<Result<Long>> redrive(String group, Set<Uuid> topics) {
        return run(
                Operation.REDRIVE,
                group,
                () -> shardsOf(topics),
                all -> all.mapToLong(LedQueuesResponse::redriven).sum());
    }

    /** Performs a request on the shards that this broker leads. */
    CompletableFuture<LedQueuesResponse> serve(LedQueuesRequest request) {
        return request.clusterId().equals(metadata.image().clusterId())
                ? new LeaderOperation(led, request).run()
                : CompletableFuture.completedFuture(
                        LedQueuesResponse.failed(request, new ApiError(Errors.INCONSISTENT_CLUSTER_ID)));
    }

    /** Returns the shards that can have queues of the topics, which requires a partition of the state topic. */
    private List<Shard> shardsOf(Set<Uuid> topics) {
        ClusterImage image = metadata.image();
        List<Integer> withState = image.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                .map(TopicImage::shardIds)
                .orElse(List.of());
        if (topics.isEmpty()) {
            Set<Integer> withoutQueues = EmptyPools.offlineShards(image);
            return withState.stream()
                    .filter(id -> !withoutQueues.contains(id))
                    .map(ClusterQueues::newShard)
                    .toList();
        }
        Map<Integer, Shard> shards = new HashMap<>();
        for (Uuid topic : topics) {
            for (int shardId : image.topic(topic).map(TopicImage::shardIds).orElse(List.of())) {
                shards.computeIfAbsent(shardId, ClusterQueues::newShard)
                        .topics()
                        .add(topic);
            }
        }
        return withState.stream().map(shards::get).filter(Objects::nonNull).toList();
    }

    private static Shard newShard(int id) {
        return new Shard(id, new ArrayList<>(), new ArrayList<>());
    }

    private <T> CompletableFuture<Result<T>> run(
            Operation operation,
            String group,
            Supplier<List<Shard>> shards,
            Function<Stream<LedQueuesResponse>, T> combine) {
        return acrossMoves(operation, group, shards, 1)
                .thenApply(result -> new Result<>(combine.apply(result.value().stream()), result.failedShards()));
    }

    /** Repeats an operation on all of its shards if it may have missed a queue on the way from one to another. */
    private CompletableFuture<Result<List<LedQueuesResponse>>> acrossMoves(
            Operation operation, String group, Supplier<List<Shard>> shards, int round) {
        ClusterImage before = metadata.image();
        return attempt(operation, group, shards.get(), 1).thenCompose(result -> {
            Map<Integer, ApiError> failed = result.failedShards();
            boolean repeats = failed.isEmpty()
                    ? hasSwitched(before, metadata.image())
                    : failed.values().stream().allMatch(error -> error.is(QueueMoves.SWITCHING));
            if (!repeats || round == MAX_ATTEMPTS) {
                failed.replaceAll((shard, error) -> error.is(QueueMoves.SWITCHING) ? MOVING : error);
                return CompletableFuture.completedFuture(result);
            }
            List<LedQueuesResponse> changes =
                    operation == Operation.DELETE || operation == Operation.REDRIVE ? result.value() : List.of();
            return CompletableFuture.completedFuture(round + 1)
                    .thenComposeAsync(next -> acrossMoves(operation, group, shards, next), retries)
                    .thenApply(later -> new Result<>(
                            Stream.concat(changes.stream(), later.value().stream())
                                    .toList(),
                            later.failedShards()));
        });
    }

    private static boolean hasSwitched(ClusterImage before, ClusterImage after) {
        boolean[] switched = {false};
        for (TopicImage topic : after.relocatedTopics()) {
            before.topic(topic.id())
                    .ifPresent(
                            old -> topic.relocations().forEachSwitched(old.relocations(), now -> switched[0] = true));
        }
        return switched[0];
    }

    private CompletableFuture<Result<List<LedQueuesResponse>>> attempt(
            Operation operation, String group, List<Shard> shards, int attempt) {
        return sendToLeaders(operation, group, shards).thenCompose(responses -> {
            Map<Integer, ApiError> failed = new TreeMap<>();
            responses.forEach(response -> response.failures().forEach(one -> failed.put(one.shardId(), one.error())));
            List<Shard> moved = shards.stream()
                    .filter(shard ->
                            failed.getOrDefault(shard.id(), ApiError.NONE).is(Errors.NOT_LEADER_OR_FOLLOWER))
                    .toList();
            if (moved.isEmpty() || attempt == MAX_ATTEMPTS) {
                return CompletableFuture.completedFuture(new Result<>(responses, failed));
            }
            moved.forEach(shard -> failed.remove(shard.id()));
            return CompletableFuture.completedFuture(moved)
                    .thenComposeAsync(again -> attempt(operation, group, again, attempt + 1), retries)
                    .thenApply(later -> {
                        failed.putAll(later.failedShards());
                        return new Result<>(
                                Stream.concat(responses.stream(), later.value().stream())
                                        .toList(),
                                failed);
                    });
        });
    }

    private CompletableFuture<List<LedQueuesResponse>> sendToLeaders(
            Operation operation, String group, List<Shard> shards) {
        ClusterImage image = metadata.image();
        Map<Integer, List<Shard>> byLeader = shards.stream()
                .collect(Collectors.groupingBy(
                        shard -> image.shard(shard.id()).map(ShardImage::leader).orElse(ShardImage.NO_LEADER),
                        TreeMap::new,
                        Collectors.toList()));
        return Futures.all(byLeader.entrySet().stream()
                .map(part ->
                        send(part.getKey(), new LedQueuesRequest(image.clusterId(), operation, group, part.getValue())))
                .toList());
    }

    private CompletableFuture<LedQueuesResponse> send(int leader, LedQueuesRequest request) {
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(LedQueuesResponse.failed(
                    request, new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, "The shard has no leader.")));
        }
        CompletableFuture<LedQueuesResponse> response = leader == nodeId
                ? serve(request)
                : peers.send(leader, request.apiKey(), request, TIMEOUT).thenApply(LedQueuesResponse.class::cast);
        return metadata.runtime().orTimeout(response, TIMEOUT).exceptionally(failure -> {
            // A timeout is not retried, because the caller has already waited for it.
            Throwable cause = Errors.maybeUnwrapException(failure);
            boolean slow = cause instanceof TimeoutException || cause instanceof ConnectTimeoutException;
            return LedQueuesResponse.failed(
                    request,
                    new ApiError(
                            slow ? Errors.REQUEST_TIMED_OUT : Errors.NOT_LEADER_OR_FOLLOWER,
                            "Broker " + leader + " did not respond."));
        });
    }
}
