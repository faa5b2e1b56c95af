package io.braid.broker.http.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.read.OffsetSpec;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.GroupOperations;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The routes that list, describe and delete groups and reset their offsets. Thread-safe. */
public record GroupRoutes(Cluster cluster) {
    private static final int COMMIT_VERSION = 8;
    private static final int DELETE_VERSION = 2;
    /** The limit for partitions in one offset reset. */
    private static final int MAX_PARTITIONS = HttpLimits.MAX_RESET_PARTITIONS;

    public List<Route> routes() {
        return List.of(
                Route.get(
                        "/v1/groups",
                        call -> GroupList.page(cluster, call),
                        "prefix",
                        "contains",
                        "lag",
                        "gaps",
                        "recent",
                        "after",
                        "limit"),
                Route.get(
                        "/v1/topics/{topic}/groups",
                        call -> GroupList.ofTopic(cluster, call),
                        "gaps",
                        "recent",
                        "after",
                        "limit"),
                Route.get("/v1/groups/{group}", this::view, "recent", "after", "limit"),
                Route.delete("/v1/groups/{group}", this::delete),
                Route.post("/v1/groups/{group}/offsets", this::reset, DryRun.PARAMETER));
    }

    private CompletableFuture<Response> view(Call call) {
        checkOffsetsTopicExists(call);
        return GroupView.of(cluster, call);
    }

    /** Fails fast if the offsets topic does not exist yet, because without a coordinator the request would time out. */
    private void checkOffsetsTopicExists(Call call) {
        if (cluster.image().topic(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()) {
            throw HttpError.of(
                    Errors.GROUP_ID_NOT_FOUND,
                    "group " + call.path("group") + ": " + Errors.GROUP_ID_NOT_FOUND.message());
        }
    }

    /** Deletes the group that the path names, whatever its type. */
    public CompletableFuture<Response> delete(Call call) {
        checkOffsetsTopicExists(call);
        DeleteGroupsRequestData request = new DeleteGroupsRequestData().setGroupsNames(List.of(call.path("group")));
        cluster.group(call, AclOperation.DELETE);
        CompletableFuture<Void> checked = call.preconditions().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : exists(call).thenAccept(exists -> {
                    if (!exists) {
                        throw HttpError.of(Errors.GROUP_ID_NOT_FOUND);
                    }
                    call.checkPreconditions("group " + call.path("group"), true);
                });
        return checked.thenCompose(
                        passed -> call.client().request(request, DELETE_VERSION, DeleteGroupsResponseData.class))
                .thenApply(response -> {
                    response.results()
                            .forEach(result -> checkDeletion(call.path("group"), Errors.forCode(result.errorCode())));
                    return Response.empty(HttpResponseStatus.NO_CONTENT);
                });
    }

    private static void checkDeletion(String group, Errors error) {
        if (error == Errors.NON_EMPTY_GROUP) {
            throw HttpError.of(error, "group " + group + " has active members; stop them first");
        }
        HttpError.check(error.code(), "group " + group + ": " + error.message());
    }

    private CompletableFuture<Boolean> exists(Call call) {
        return cluster.findGroup(call).thenApply(Optional::isPresent);
    }

    private CompletableFuture<Response> reset(Call call) {
        cluster.group(call, AclOperation.READ);
        return call.body()
                .thenCompose(body -> call.preconditions().isEmpty()
                        ? reset(call, body)
                        : exists(call).thenCompose(exists -> {
                            call.checkPreconditions("group " + call.path("group"), exists);
                            return reset(call, body);
                        }));
    }

    private CompletableFuture<Response> reset(Call call, ObjectNode body) {
        Call.expect(body, "to", "topic", "partition");
        if (!body.path("topic").isTextual() || !body.path("to").isValueNode()) {
            throw HttpError.invalid(
                    "the fields topic and to are required; to must be earliest, latest, time:... or an offset");
        }
        String name = body.get("topic").textValue();
        TopicImage topic = cluster.topic(call, name).orElseThrow(() -> Cluster.missing(name));
        List<Integer> partitions = partitions(body.get("partition"), topic);
        return OffsetSpec.resolve(
                        new RecordSource(call.client(), topic),
                        partitions,
                        "to",
                        body.get("to").asText())
                .thenCompose(offsets -> DryRun.isRequested(call)
                        ? ResetEstimate.of(call, cluster.image(), topic, offsets)
                                .thenApply(DryRun::toResponse)
                        : commit(call, topic, offsets)
                                .thenApply(done ->
                                        Response.json(Fields.of("topic", name).with("committed", offsets))));
    }

    private static List<Integer> partitions(JsonNode given, TopicImage topic) {
        if (given != null && !given.isNull()) {
            if (!given.isIntegralNumber() || !given.canConvertToInt()) {
                throw HttpError.invalid("partition must be an integer, not " + given);
            }
            Cluster.checkPartition(given.intValue(), topic);
            return List.of(given.intValue());
        }
        if (topic.partitionCount() > MAX_PARTITIONS) {
            throw HttpError.invalid("topic " + topic.name() + " has more than " + MAX_PARTITIONS
                    + " partitions; reset them one at a time, or use braid groups reset");
        }
        return IntStream.range(0, topic.partitionCount()).boxed().toList();
    }

    /** Commits as a standalone consumer. The coordinator rejects such a commit while the group has members. */
    private static CompletableFuture<Void> commit(Call call, TopicImage topic, Map<Integer, Long> offsets) {
        String group = call.path("group");
        OffsetCommitRequestTopic committed = new OffsetCommitRequestTopic().setName(topic.name());
        offsets.forEach((partition, offset) -> committed
                .partitions()
                .add(new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("")));
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(-1)
                .setTopics(List.of(committed));
        return new GroupOperations(call.client(), group)
                .change(request, COMMIT_VERSION, OffsetCommitResponseData.class)
                .thenAccept(response -> response.topics()
                        .forEach(one -> one.partitions()
                                .forEach(partition -> check(group, Errors.forCode(partition.errorCode())))));
    }

    private static void check(String group, Errors error) {
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.ILLEGAL_GENERATION) {
            throw HttpError.of(
                    Errors.NON_EMPTY_GROUP,
                    "group " + group
                            + " has active members, which would keep their current positions; stop them first");
        }
        HttpError.check(error.code(), "");
    }
}
