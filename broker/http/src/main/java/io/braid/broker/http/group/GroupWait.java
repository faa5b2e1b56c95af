package io.braid.broker.http.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.broker.reader.PartitionId;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/** One request that waits until a consumer group has committed beyond some records. Used by one thread at a time. */
public final class GroupWait {
    private static final int FETCH_VERSION = 10;
    private static final int DEFAULT_WAIT_MS = 5_000;
    private static final int MAX_WAIT_MS = 30_000;

    /** The heap for a position, apart from its topic's name. */
    private static final int POSITION_BYTES = 256;

    private record Target(String topic, long offset) {}

    private final Cluster cluster;
    private final OffsetWatches watches;
    private final Call call;
    private final String group;

    /** The last record that the group must still pass in each partition. */
    private final Map<PartitionId, Target> targets = new LinkedHashMap<>();

    private long deadlineMs;
    private volatile CompletableFuture<Void> signal = new CompletableFuture<>();

    private GroupWait(Cluster cluster, OffsetWatches watches, Call call) {
        this.cluster = cluster;
        this.watches = watches;
        this.call = call;
        this.group = cluster.group(call, AclOperation.DESCRIBE);
    }

    public static Route route(Cluster cluster) {
        OffsetWatches watches =
                new OffsetWatches((client, group, partitions) -> committed(cluster, client, group, partitions));
        return Route.post("/v1/groups/{group}/wait", call -> new GroupWait(cluster, watches, call).run())
                .needs(Permission.WAIT);
    }

    private CompletableFuture<Response> run() {
        return call.bodyWith("positions", "waitMs").thenCompose(body -> {
            deadlineMs = nowMs() + Call.integer(body, "waitMs", DEFAULT_WAIT_MS, 0, MAX_WAIT_MS);
            JsonNode positions = body.path("positions");
            if (!positions.isArray() || positions.size() > HttpLimits.MAX_WAIT_POSITIONS) {
                throw HttpError.invalid("positions must be an array of at most " + HttpLimits.MAX_WAIT_POSITIONS
                        + " objects with topic, partition and offset");
            }
            positions.forEach(this::add);
            CompletableFuture<Void> abandoned = call.longPoll().get();
            var unused = abandoned.thenRun(() -> signal.complete(null));
            return check(abandoned);
        });
    }

    private void add(JsonNode position) {
        Call.expect(position, "topic", "partition", "offset");
        JsonNode offset = position.path("offset");
        int partition = Call.integer(position, "partition", -1, 0, Integer.MAX_VALUE);
        String name = Call.string(position, "topic").orElse("");
        if (name.isEmpty()
                || partition < 0
                || !offset.isIntegralNumber()
                || !offset.canConvertToLong()
                || offset.longValue() < 0) {
            throw HttpError.invalid(
                    "invalid position " + position + "; give the topic, partition and offset of a written record");
        }
        TopicImage topic = cluster.topic(call, name).orElseThrow(() -> Cluster.missing(name));
        Cluster.checkPartition(partition, topic);
        call.memory().add(POSITION_BYTES + name.length());
        targets.merge(
                new PartitionId(topic.id(), partition),
                new Target(name, offset.longValue()),
                (one, other) -> one.offset() > other.offset() ? one : other);
    }

    private CompletableFuture<Response> check(CompletableFuture<Void> abandoned) {
        return committed(cluster, call.client(), group, targets.keySet()).thenCompose(committed -> {
            targets.entrySet()
                    .removeIf(target -> committed.getOrDefault(target.getKey(), -1L)
                            > target.getValue().offset());
            if (targets.isEmpty()) {
                return CompletableFuture.completedFuture(Response.json(Fields.of("passed", true)));
            }
            PartitionId partition = targets.keySet().iterator().next();
            Target first = targets.get(partition);
            long leftMs = deadlineMs - nowMs();
            if (leftMs <= 0 || abandoned.isDone()) {
                throw new HttpError(
                        HttpResponseStatus.GATEWAY_TIMEOUT,
                        "GROUP_BEHIND",
                        "group " + group + " has not committed beyond offset " + first.offset() + " of partition "
                                + partition.partition() + " of " + first.topic()
                                + "; wait again, or check that the group consumes this topic");
            }
            signal = watches.signalBeyond(call.client(), group, partition, first.offset());
            if (abandoned.isDone()) {
                signal.complete(null);
            }
            return call.client()
                    .runtime()
                    .completeOnTimeout(signal, null, leftMs)
                    .thenComposeAsync(woken -> check(abandoned), call.client().executor());
        });
    }

    private long nowMs() {
        return call.client().runtime().monotonicMs();
    }

    private static CompletableFuture<Map<PartitionId, Long>> committed(
            Cluster cluster, Client client, String group, Set<PartitionId> partitions) {
        if (partitions.isEmpty()
                || cluster.image().topic(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()) {
            return CompletableFuture.completedFuture(Map.of()); // no coordinator exists before the first group
        }
        Map<Uuid, OffsetFetchRequestTopics> topics = new LinkedHashMap<>();
        partitions.forEach(
                one -> topics.computeIfAbsent(one.topicId(), id -> new OffsetFetchRequestTopics().setTopicId(id))
                        .partitionIndexes()
                        .add(one.partition()));
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroups(List.of(
                        new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.copyOf(topics.values()))));
        return client.request(request, FETCH_VERSION, OffsetFetchResponseData.class)
                .handle((response, failure) -> {
                    if (failure == null) {
                        return offsetsIn(response);
                    }
                    if (Errors.maybeUnwrapException(failure) instanceof HttpError error && error.isRetriable()) {
                        return Map.of();
                    }
                    throw new CompletionException(Errors.maybeUnwrapException(failure));
                });
    }

    private static Map<PartitionId, Long> offsetsIn(OffsetFetchResponseData response) {
        Map<PartitionId, Long> offsets = new HashMap<>();
        response.groups().stream()
                .filter(group -> succeeded(group.errorCode()))
                .flatMap(group -> group.topics().stream())
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> succeeded(partition.errorCode()))
                        .forEach(partition -> offsets.put(
                                new PartitionId(topic.topicId(), partition.partitionIndex()),
                                partition.committedOffset())));
        return offsets;
    }

    /** Returns false after a temporary error, and throws after any other. */
    private static boolean succeeded(short code) {
        Errors error = Errors.forCode(code);
        if (error == Errors.UNKNOWN_TOPIC_ID) {
            throw HttpError.of(error, "the topic of a position was deleted");
        }
        if (error.exception() instanceof RetriableException) {
            return false;
        }
        HttpError.check(code, "");
        return true;
    }
}
