package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.streams.CheckedHeartbeat;
import io.braid.broker.group.streams.StreamsProtocol;
import io.braid.broker.handler.RespondingHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles StreamsGroupHeartbeat (KIP-1071), and creates the group's internal topics with the member's permissions. */
public record StreamsGroupHeartbeatHandler(
        GroupCoordinator groups, Authorizer authorizer, TopicCreation topics, Executor background)
        implements RespondingHandler<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsGroupHeartbeatHandler.class);

    private static final int CREATE_TIMEOUT_MS = 30_000;

    /** Creates topics as if the caller had sent the request, with its permissions, quota and audit entry. */
    @FunctionalInterface
    public interface TopicCreation {
        CompletableFuture<CreateTopicsResponseData> create(Caller caller, CreateTopicsRequestData request);
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponseData> respond(
            Caller caller, short version, StreamsGroupHeartbeatRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        CheckedHeartbeat checked;
        try {
            checked = CheckedHeartbeat.of(request);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(StreamsProtocol.errorResponse(ApiError.fromThrowable(e)));
        }
        if (!GroupAccess.mayDescribe(authorizer, caller, checked.topology().topics())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.TOPIC_AUTHORIZATION_FAILED));
        }
        RequestInfo from = GroupAccess.info(caller, version);
        return groups.decide(request.groupId(), context -> StreamsProtocol.heartbeat(context, checked, from))
                .thenApply(result -> {
                    if (!result.topicsToCreate().isEmpty()) {
                        create(caller, request.groupId(), result.topicsToCreate());
                    }
                    return result.response();
                });
    }

    /** Starts creating the topics. The group repeats the attempt for as long as they are missing. */
    private void create(Caller caller, String groupId, List<CreatableTopic> missing) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(CREATE_TIMEOUT_MS);
        request.topics().addAll(missing);
        var unused = CompletableFuture.completedFuture(request)
                .thenComposeAsync(same -> topics.create(caller, same), background)
                .whenComplete((response, thrown) -> {
                    if (thrown == null) {
                        onCreated(caller, groupId, response);
                    } else {
                        onNotCreated(
                                groupId,
                                "Creating them failed: "
                                        + Errors.forException(thrown).message());
                    }
                });
    }

    private void onCreated(Caller caller, String groupId, CreateTopicsResponseData response) {
        String reason = null;
        for (CreatableTopicResult topic : response.topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            if (error == Errors.NONE) {
                LOG.info("event=streams_topic_created topic={} principal={}", topic.name(), caller.principal());
            } else if (error != Errors.TOPIC_ALREADY_EXISTS && reason == null) {
                reason = "Creating " + topic.name() + " failed: " + explain(error, topic);
            }
        }
        if (reason != null) {
            onNotCreated(groupId, reason);
        }
    }

    private static String explain(Errors error, CreatableTopicResult topic) {
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED -> "the application needs the CREATE permission on the topic.";
            case THROTTLING_QUOTA_EXCEEDED ->
                "the application has exceeded its controller_mutation_rate. Wait, or raise the quota.";
            default -> topic.errorMessage();
        };
    }

    private void onNotCreated(String groupId, String reason) {
        var unused = groups.decide(groupId, context -> {
            StreamsProtocol.onTopicsNotCreated(context, groupId, reason);
            return Errors.NONE;
        });
    }

    @Override
    public StreamsGroupHeartbeatResponseData failure(
            short version, StreamsGroupHeartbeatRequestData request, Errors error) {
        return StreamsProtocol.errorResponse(new ApiError(error));
    }
}
