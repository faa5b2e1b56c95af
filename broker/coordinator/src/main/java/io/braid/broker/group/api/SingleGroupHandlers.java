package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.ClassicResponses;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** Creates the handlers that check the permission on a request's group, and then pass the request to the coordinator. */
public record SingleGroupHandlers(GroupCoordinator groups, Authorizer authorizer) {
    private static final int NULLABLE_PROTOCOL_VERSION = 7;

    /** Handles JoinGroup of the classic protocol. */
    RespondingHandler<JoinGroupRequestData, JoinGroupResponseData> join() {
        return requiring(
                AclOperation.READ,
                JoinGroupRequestData::groupId,
                (caller, version, request) -> groups.join(request, GroupAccess.member(authorizer, caller, version))
                        .thenApply(response -> inVersion(version, response)),
                (version, request, error) ->
                        inVersion(version, ClassicResponses.joinFailed(request.memberId(), error)));
    }

    /** Replaces a null protocol name with "" before version 7, where the field is not nullable. */
    private static JoinGroupResponseData inVersion(short version, JoinGroupResponseData response) {
        return version < NULLABLE_PROTOCOL_VERSION && response.protocolName() == null
                ? response.setProtocolName("")
                : response;
    }

    /**
     * Handles Heartbeat of the classic protocol. Hides COORDINATOR_LOAD_IN_PROGRESS, because no session expires during a
     * load and some clients treat the error as fatal.
     */
    public RespondingHandler<HeartbeatRequestData, HeartbeatResponseData> heartbeat() {
        return requiring(
                AclOperation.READ,
                HeartbeatRequestData::groupId,
                (caller, version, request) -> groups.heartbeat(request),
                (version, request, error) -> new HeartbeatResponseData()
                        .setErrorCode((error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.NONE : error).code()));
    }

    /** Rejects topology descriptions (KIP-1331), as Kafka does without a plugin. Heartbeats never request one. */
    RespondingHandler<
                    StreamsGroupTopologyDescriptionUpdateRequestData, StreamsGroupTopologyDescriptionUpdateResponseData>
            topologyDescription() {
        return requiring(
                AclOperation.READ,
                StreamsGroupTopologyDescriptionUpdateRequestData::groupId,
                (caller, version, request) ->
                        CompletableFuture.completedFuture(new StreamsGroupTopologyDescriptionUpdateResponseData()
                                .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                                .setErrorMessage(
                                        "Braid does not store topology descriptions; use Topology.describe()")),
                (version, request, error) ->
                        new StreamsGroupTopologyDescriptionUpdateResponseData().setErrorCode(error.code()));
    }

    /** Handles LeaveGroup from members and administrators. */
    RespondingHandler<LeaveGroupRequestData, LeaveGroupResponseData> leave() {
        return requiring(
                AclOperation.READ,
                LeaveGroupRequestData::groupId,
                (caller, version, request) -> groups.leave(request, version),
                (version, request, error) -> new LeaveGroupResponseData().setErrorCode(error.code()));
    }

    /** Handles ConsumerGroupHeartbeat (KIP-848). */
    RespondingHandler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> consumerHeartbeat(
            ServerAssignedProtocol protocol) {
        return requiring(
                AclOperation.READ,
                ConsumerGroupHeartbeatRequestData::groupId,
                (caller, version, request) -> {
                    if (!GroupAccess.mayDescribe(authorizer, caller, request.subscribedTopicNames())) {
                        return CompletableFuture.completedFuture(heartbeatFailed(Errors.TOPIC_AUTHORIZATION_FAILED));
                    }
                    RequestInfo from = GroupAccess.member(authorizer, caller, version);
                    return groups.decide(request.groupId(), context -> protocol.heartbeat(context, request, from));
                },
                (version, request, error) -> heartbeatFailed(error));
    }

    private static ConsumerGroupHeartbeatResponseData heartbeatFailed(Errors error) {
        return new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    /** Handles OffsetCommit from group members and from consumers with manual assignment. */
    RespondingHandler<OffsetCommitRequestData, OffsetCommitResponseData> commit() {
        return requiring(
                AclOperation.READ,
                OffsetCommitRequestData::groupId,
                (caller, version, request) -> groups.commit(
                        request,
                        GroupAccess.info(caller, version),
                        GroupAccess.topics(authorizer, caller, AclOperation.READ)),
                (version, request, error) -> OffsetCommitRequest.getErrorResponse(request, error));
    }

    /** Handles OffsetDelete (KIP-496). */
    RespondingHandler<OffsetDeleteRequestData, OffsetDeleteResponseData> deleteOffsets() {
        return requiring(
                AclOperation.DELETE,
                OffsetDeleteRequestData::groupId,
                (caller, version, request) ->
                        groups.deleteOffsets(request, GroupAccess.topics(authorizer, caller, AclOperation.READ)),
                (version, request, error) -> new OffsetDeleteResponseData().setErrorCode(error.code()));
    }

    private interface Call<Q, R> {
        CompletableFuture<R> send(Caller caller, short version, Q request);
    }

    private interface Rejection<Q, R> {
        R of(short version, Q request, Errors error);
    }

    private <Q extends ApiMessage, R extends ApiMessage> RespondingHandler<Q, R> requiring(
            AclOperation operation, Function<Q, String> groupId, Call<Q, R> call, Rejection<Q, R> rejection) {
        return new RespondingHandler<>() {
            @Override
            public CompletableFuture<R> respond(Caller caller, short version, Q request) {
                return GroupAccess.allows(authorizer, caller, operation, groupId.apply(request))
                        ? call.send(caller, version, request)
                        : CompletableFuture.completedFuture(
                                failure(version, request, Errors.GROUP_AUTHORIZATION_FAILED));
            }

            @Override
            public R failure(short version, Q request, Errors error) {
                return rejection.of(version, request, error);
            }
        };
    }
}
