package io.braid.broker.queue.offsets;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.share.ShareGroups;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.queue.admin.ClusterQueues;
import io.braid.broker.share.QueueStateTopic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Registers the handlers of this package, and holds the components that they share.
 *
 * @param background builds responses, which would otherwise occupy a shard thread
 */
public record ShareOffsetHandlers(
        GroupCoordinator groups,
        ClusterQueues queues,
        QueueStateTopic stateTopic,
        MetadataSource metadata,
        Authorizer authorizer,
        Executor background) {
    /** Call this after DeleteGroups has been registered. */
    public void addTo(HandlerTable.Builder table) {
        table.kafka(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, new DescribeShareGroupOffsetsHandler(this))
                .kafka(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, new AlterShareGroupOffsetsHandler(this))
                .kafka(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, new DeleteShareGroupOffsetsHandler(this))
                .replace(
                        ApiKeys.DELETE_GROUPS,
                        new DeleteShareGroupsHandler(this, table.responding(ApiKeys.DELETE_GROUPS)));
    }

    ApiError checkGroup(Caller caller, AclOperation operation, String groupId) {
        if (!authorizer.allows(caller, operation, ResourceType.GROUP, groupId)) {
            return new ApiError(Errors.GROUP_AUTHORIZATION_FAILED);
        }
        return groupId.isBlank() ? new ApiError(Errors.INVALID_GROUP_ID) : ApiError.NONE;
    }

    /** Runs a change of a share group's queues if the group is empty. No member can join until the change has completed. */
    <R> CompletableFuture<R> whileEmpty(
            String groupId, Supplier<CompletableFuture<R>> change, Function<ApiError, R> rejected) {
        AtomicBoolean started = new AtomicBoolean();
        return groups.decide(groupId, context -> {
                    ApiError error = ShareGroups.startChange(context, groupId);
                    started.set(error.isSuccess());
                    return error;
                })
                .thenComposeAsync(
                        error -> error.isSuccess()
                                ? change.get()
                                : CompletableFuture.completedFuture(rejected.apply(error)),
                        background)
                .whenComplete((result, thrown) -> {
                    if (started.get()) {
                        var unused = groups.decide(groupId, context -> ShareGroups.endChange(context, groupId));
                    }
                });
    }

    /** Converts a shard's transient error to the one after which admin clients repeat a group request. */
    static ApiError toGroupError(ApiError error) {
        boolean retriable =
                error.error().exception() instanceof RetriableException && !error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        return retriable
                ? new ApiError(
                        Errors.COORDINATOR_LOAD_IN_PROGRESS,
                        "A shard of the group's queues is unavailable: " + error.messageWithFallback())
                : error;
    }
}
