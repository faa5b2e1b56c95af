package io.braid.broker.http.topic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.PartitionEndTags;
import io.braid.broker.operations.ConfigChanges;
import io.braid.broker.operations.DeletionEstimates.Sample;
import io.braid.broker.operations.RequestSender;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.DeletionCondition;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Creates, alters and deletes topics. Thread-safe. */
record TopicEdits(Cluster cluster) {
    private static final int CREATE_VERSION = 7;
    private static final int DELETE_VERSION = 6;
    private static final int PARTITIONS_VERSION = 3;
    private static final int TIMEOUT_MS = 30_000;
    /** Selects the cluster's default. */
    private static final int USE_DEFAULT = -1;

    /** Creates a topic. Its name is in the body, so the early check only denies callers who may create no topic. */
    CompletableFuture<Response> create(Call call) {
        if (!cluster.authorizer().quietly().allowsOnCluster(call.caller(), AclOperation.CREATE)
                && !cluster.authorizer().allowsOnSome(call.caller(), AclOperation.CREATE, ResourceType.TOPIC)) {
            throw HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no CREATE permission on any topic");
        }
        if (call.preconditions().requiredTags().isPresent()) {
            throw HttpError.preconditionFailed("the list of topics has no ETag that If-Match could match");
        }
        return call.bodyWith("name", "partitions", "replicationFactor", "settings", "viewOf")
                .thenCompose(body -> create(call, body));
    }

    private static CompletableFuture<Response> create(Call call, ObjectNode body) {
        if (!body.path("name").isTextual()) {
            throw HttpError.invalid("name must be a string");
        }
        CreatableTopic topic = new CreatableTopic()
                .setName(body.get("name").textValue())
                .setNumPartitions(count(body, "partitions"))
                .setReplicationFactor((short) Math.min(Short.MAX_VALUE, count(body, "replicationFactor")));
        Settings.parse(body).entries().forEach(entry -> addConfig(topic, entry.name(), String.valueOf(entry.value())));
        if (body.hasNonNull("viewOf")) {
            addConfig(topic, TopicImage.VIEW_OF, body.get("viewOf").asText());
        }
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        return call.client()
                .request(request, CREATE_VERSION, CreateTopicsResponseData.class)
                .thenApply(response -> {
                    CreatableTopicResult created = response.topics().iterator().next();
                    if (created.errorCode() == Errors.TOPIC_ALREADY_EXISTS.code()
                            && call.preconditions().requiresAbsence()) {
                        throw HttpError.preconditionFailed("topic " + created.name() + " already exists");
                    }
                    HttpError.check(created.errorCode(), created.errorMessage());
                    Fields fields = Fields.of("name", created.name())
                            .with("id", created.topicId())
                            .with("partitions", created.numPartitions())
                            .with("replicationFactor", created.replicationFactor());
                    return Response.json(HttpResponseStatus.CREATED, fields)
                            .with("location", call.request().prefix() + "/v1/topics/" + created.name());
                });
    }

    private static void addConfig(CreatableTopic topic, String key, String value) {
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value));
    }

    private static int count(JsonNode body, String name) {
        JsonNode number = body.get(name);
        if (number == null || number.isNull()) {
            return USE_DEFAULT;
        }
        if (!number.isIntegralNumber() || !number.canConvertToInt() || number.intValue() < 1) {
            throw HttpError.invalid(name + " must be a positive integer, not " + number);
        }
        return number.intValue();
    }

    CompletableFuture<Response> alter(Call call) {
        String name = cluster.topic(call).name();
        if (!cluster.authorizer().quietly().allowsOnTopic(call.caller(), AclOperation.ALTER_CONFIGS, name)) {
            cluster.authorize(call, AclOperation.ALTER, name);
        }
        return call.body().thenCompose(body -> {
            TopicImage topic = cluster.topic(call);
            return checkPreconditions(call, cluster, topic).thenCompose(passed -> alter(call, topic, body));
        });
    }

    /** Checks the preconditions against the topic id and, with one partition, the end offset. Returns that offset if it matters. */
    static CompletableFuture<OptionalLong> checkPreconditions(Call call, Cluster cluster, TopicImage topic) {
        Preconditions conditions = call.preconditions();
        String id = topic.id().toString();
        boolean needsEnd = topic.partitionCount() == 1
                && Stream.concat(
                                conditions.requiredTags().orElse(List.of()).stream(),
                                conditions.excludedTags().stream())
                        .anyMatch(tag -> !tag.equals(id));
        CompletableFuture<Optional<PartitionEndTags.End>> checked = needsEnd
                ? new PartitionEndTags(call.client(), topic, 0, cluster::image)
                        .current()
                        .thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty());
        return checked.thenApply(end -> {
            List<String> current = end.isPresent() ? List.of(id, end.get().tag()) : List.of(id);
            if (!conditions.holdFor(current)) {
                throw HttpError.preconditionFailed("precondition failed for topic " + topic.name() + ", which matches "
                        + String.join(" and ", current));
            }
            return end.stream().mapToLong(PartitionEndTags.End::offset).findFirst();
        });
    }

    /** Adds partitions first, so that nothing changes if the partition count is rejected. */
    private static CompletableFuture<Response> alter(Call call, TopicImage topic, ObjectNode body) {
        Call.expect(body, "partitions", "settings");
        int partitions = count(body, "partitions");
        ConfigChanges settings = Settings.parse(body);
        CompletableFuture<?> grown = partitions == USE_DEFAULT || partitions == topic.partitionCount()
                ? CompletableFuture.completedFuture(null)
                : grow(call, topic.name(), partitions);
        if (DryRun.isRequested(call)) {
            return grown.thenCompose(valid -> Settings.estimate(
                            call, topic.name(), settings, Sample.of(topic.name(), topic.partitionCount())))
                    .thenApply(DryRun::toResponse);
        }
        return grown.thenCompose(done -> settings.isEmpty()
                ? CompletableFuture.completedFuture(Response.empty(HttpResponseStatus.NO_CONTENT))
                : Settings.alter(call, ConfigResource.Type.TOPIC, topic.name(), settings));
    }

    private static CompletableFuture<Void> grow(Call call, String topic, int partitions) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData()
                .setValidateOnly(DryRun.isRequested(call))
                .setTimeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(partitions)
                        .setAssignments(null));
        return call.client()
                .request(request, PARTITIONS_VERSION, CreatePartitionsResponseData.class)
                .thenAccept(response -> response.results()
                        .forEach(result -> HttpError.check(result.errorCode(), result.errorMessage())));
    }

    /** Deletes a topic. With a precondition, deletes by id, so that a new topic of the same name is not affected. */
    CompletableFuture<Response> delete(Call call) {
        String name = call.path("topic");
        if (call.preconditions().isEmpty()) {
            return delete(call.client(), request(new DeleteTopicState().setName(name)));
        }
        TopicImage topic = cluster.topic(call);
        if (!cluster.authorizer().quietly().allowsOnCluster(call.caller(), AclOperation.DELETE)) {
            cluster.authorize(call, AclOperation.DELETE, name);
        }
        return checkPreconditions(call, cluster, topic).thenCompose(end -> deleteAt(call, topic, end));
    }

    /** Lets the leader check the end offset again. Deleting a view or a mirror's copy loses no record. */
    private CompletableFuture<Response> deleteAt(Call call, TopicImage topic, OptionalLong end) {
        DeleteTopicsRequestData request =
                request(new DeleteTopicState().setName(null).setTopicId(topic.id()));
        ClusterImage image = cluster.image();
        if (end.isEmpty() || topic.isView() || topic.isMirrored()) {
            return delete(call.client(), request);
        }
        int leader = image.shardOf(topic, 0).leader();
        if (leader == ShardImage.NO_LEADER) {
            throw HttpError.of(Errors.LEADER_NOT_AVAILABLE);
        }
        DeletionCondition.addTo(request, end.getAsLong());
        return delete(call.client().broker(leader), request)
                .thenCompose(response -> cluster.metadata()
                        .awaitImage(later -> !later.hasTopic(topic.id()), TIMEOUT_MS)
                        .thenApply(later -> response));
    }

    private static DeleteTopicsRequestData request(DeleteTopicState topic) {
        return new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(List.of(topic));
    }

    private static CompletableFuture<Response> delete(RequestSender broker, DeleteTopicsRequestData request) {
        return broker.request(request, DELETE_VERSION, DeleteTopicsResponseData.class)
                .thenApply(response -> {
                    response.responses().forEach(result -> {
                        if (result.errorCode() == AppendCondition.CONFLICT.code()) {
                            throw HttpError.preconditionFailed(result.errorMessage());
                        }
                        HttpError.check(result.errorCode(), result.errorMessage());
                    });
                    return Response.empty(HttpResponseStatus.NO_CONTENT);
                });
    }
}
