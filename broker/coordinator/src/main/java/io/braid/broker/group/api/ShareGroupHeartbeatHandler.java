package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.share.ShareHeartbeat;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.share.SubscriptionWriter;
import io.braid.protocol.TaggedValues;
import io.braid.protocol.message.ShareExtensions;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles ShareGroupHeartbeat (KIP-932). Creates the queue state topic before a member receives partitions. */
public record ShareGroupHeartbeatHandler(GroupCoordinator groups, QueueStateTopic stateTopic, Authorizer authorizer)
        implements RespondingHandler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {

    @Override
    public CompletableFuture<ShareGroupHeartbeatResponseData> respond(
            Caller caller, short version, ShareGroupHeartbeatRequestData request) {
        ApiError error = check(caller, request);
        if (error.isFailure()) {
            return rejected(error);
        }
        RequestInfo from = GroupAccess.info(caller, version);
        return stateTopic
                .ensureForGroup()
                .thenCompose(missing -> missing.isFailure()
                        ? rejected(missing)
                        : groups.decide(
                                request.groupId(), context -> new ShareHeartbeat(context, request, from).decide()))
                .thenCompose(response -> response.errorCode() == Errors.NONE.code()
                                && request.memberEpoch() >= 0
                                && request.subscribedTopicNames() != null
                        ? subscribe(caller, request, response)
                        : CompletableFuture.completedFuture(response));
    }

    /** Withholds the assignment until the subscription is stored. After an error, a member sends its topics again. */
    private CompletableFuture<ShareGroupHeartbeatResponseData> subscribe(
            Caller caller, ShareGroupHeartbeatRequestData request, ShareGroupHeartbeatResponseData response) {
        SubscriptionWriter writer = stateTopic.subscriptions();
        boolean braidWorker =
                TaggedValues.find(request, ShareExtensions.BRAID_WORKER_TAG).isPresent();
        return writer.require(caller.principal(), request.groupId(), request.subscribedTopicNames(), braidWorker)
                .thenApply(error -> {
                    if (error.isFailure()) {
                        boolean retriable = error.error().exception() instanceof RetriableException;
                        return ShareHeartbeat.errorResponse(new ApiError(
                                retriable ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.GROUP_MAX_SIZE_REACHED,
                                error.message()));
                    }
                    // A fetch cannot name a topic that does not exist yet.
                    request.subscribedTopicNames()
                            .forEach(topic -> writer.ensure(caller.principal(), request.groupId(), topic));
                    return response;
                });
    }

    private ApiError check(Caller caller, ShareGroupHeartbeatRequestData request) {
        if (!GroupAccess.allows(authorizer, caller, AclOperation.READ, request.groupId())) {
            return new ApiError(Errors.GROUP_AUTHORIZATION_FAILED);
        }
        return GroupAccess.mayDescribe(authorizer, caller, request.subscribedTopicNames())
                ? ShareHeartbeat.check(request)
                : new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private static CompletableFuture<ShareGroupHeartbeatResponseData> rejected(ApiError error) {
        return CompletableFuture.completedFuture(ShareHeartbeat.errorResponse(error));
    }

    @Override
    public ShareGroupHeartbeatResponseData failure(
            short version, ShareGroupHeartbeatRequestData request, Errors error) {
        return ShareHeartbeat.errorResponse(new ApiError(error));
    }
}
