package io.braid.broker.shard;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.RestoreDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.AppendCondition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Deletes a topic only if its partition has a given end offset. The leader rejects writes from that check until it knows
 * the outcome, and the controller rejects the deletion if the leader has changed. Thread-safe.
 */
public record ConditionalDeletions(
        Shards shards, Supplier<ClusterImage> images, Function<Command, CompletableFuture<CommandResult>> controller) {
    private static final long RETRY_MS = 200;

    /** The time after a deletion in which a write that was validated before it may still arrive. */
    private static final long LINGER_MS = 10_000;

    /** Returns the controller's result, or the reason why the deletion was not submitted. */
    public CompletableFuture<CommandResult> delete(Uuid topicId, long endOffset) {
        ClusterImage image = images.get();
        TopicImage topic = image.topic(topicId).orElse(null);
        if (topic == null) {
            return failed(Errors.UNKNOWN_TOPIC_ID, "no topic has the id " + topicId);
        }
        if (topic.partitionCount() > 1) {
            return failed(AppendCondition.CONFLICT, "topic " + topic.name() + " has several partitions");
        }
        if (topic.relocations().activeCount() > 0) {
            return failed(
                    Errors.REASSIGNMENT_IN_PROGRESS,
                    "topic " + topic.name() + " is moving; wait, or delete it without an end offset");
        }
        Optional<CommandResult.Item> needed = RestoreDecisions.rejectIfNeeded(topic, image);
        if (needed.isPresent()) {
            return failed(needed.get().error(), needed.get().message());
        }
        ShardImage home = image.shardOf(topic, 0);
        List<Command.LedShard> leaders = topic.shardIds().stream()
                .map(id ->
                        new Command.LedShard(id, image.shard(id).orElseThrow().leaderEpoch()))
                .toList();
        Command command = new Command.DeleteEmptyTopics(List.of(new Command.EmptyTopic(topicId, leaders)));
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        ShardCall.Work<Errors> fence = (host, respond, nowMs) ->
                respond.accept(host.closed().fence(topic, home.leaderEpoch(), endOffset, released, nowMs));
        return shards.open()
                .call(home.id(), Errors.NOT_LEADER_OR_FOLLOWER, fence)
                .thenCompose(error -> switch (error) {
                    case NONE -> submit(command, home.id(), released);
                    case NOT_LEADER_OR_FOLLOWER ->
                        failed(error, "the leader of topic " + topic.name() + " is changing; try again");
                    default ->
                        failed(
                                error,
                                "topic " + topic.name() + " does not end at offset " + endOffset
                                        + ", or is being deleted; read it again");
                });
    }

    /** Repeats a command with an unknown outcome in the background, for as long as the shard's thread runs. */
    private CompletableFuture<CommandResult> submit(Command command, int shardId, CompletableFuture<Boolean> released) {
        return controller
                .apply(command)
                .exceptionally(failure -> CommandResult.failed(Errors.REQUEST_TIMED_OUT, failure.toString()))
                .thenApply(result -> {
                    if (!result.ok()) {
                        ShardHost host = shards.open().find(shardId);
                        if (host != null) {
                            shards.runtime()
                                    .delayed(RETRY_MS, TimeUnit.MILLISECONDS)
                                    .execute(() -> host.thread().submitControl(nowMs -> {
                                        var unused = submit(command, shardId, released);
                                    }));
                        }
                    } else if (result.items().get(0).ok()
                            || result.items().get(0).error() == Errors.UNKNOWN_TOPIC_ID) {
                        var unused = shards.runtime().completeOnTimeout(released, true, LINGER_MS);
                    } else {
                        released.complete(true);
                    }
                    return result;
                });
    }

    private static CompletableFuture<CommandResult> failed(Errors error, String message) {
        return CompletableFuture.completedFuture(CommandResult.failed(error, message));
    }
}
