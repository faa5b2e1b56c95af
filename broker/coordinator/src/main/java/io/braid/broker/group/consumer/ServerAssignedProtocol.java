package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.RequestInfo;
import io.braid.protocol.scan.AssignmentRanges;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The entry point to consumer groups (KIP-848). Immutable. */
public record ServerAssignedProtocol(ConsumerGroupConfig config) {
    /** Processes ConsumerGroupHeartbeat. The group may be missing, a consumer group, or a classic group to upgrade. */
    public ConsumerGroupHeartbeatResponseData heartbeat(
            DecisionContext context, ConsumerGroupHeartbeatRequestData request, RequestInfo from) {
        ApiError error = HeartbeatCheck.check(request, from.version(), config.assignors());
        if (error.isSuccess() && find(context, request.groupId()) == null) {
            error = createGroup(context, request, from);
        }
        ConsumerGroupHeartbeatResponseData response = error.isFailure()
                ? ConsumerHeartbeat.rejected(error)
                : new ConsumerHeartbeat(find(context, request.groupId()).updater(context), request, from).decide();
        return AssignmentRanges.isSupportedBy(request) ? AssignmentRanges.announce(response) : response;
    }

    private ApiError createGroup(DecisionContext context, ConsumerGroupHeartbeatRequestData request, RequestInfo from) {
        String groupId = request.groupId();
        Group group = context.group(groupId).orElse(null);
        if (group instanceof ClassicGroup && request.memberEpoch() > 0) {
            // The expiry of this member has downgraded the group. GROUP_ID_NOT_FOUND would stop the consumer.
            return new ApiError(
                    Errors.UNKNOWN_MEMBER_ID,
                    "Member " + request.memberId() + " is not a member of group " + groupId + ".");
        }
        if (request.memberEpoch() != 0
                || (group instanceof AssignedGroup && (!group.isEmpty() || group.usesQueues()))) {
            return new ApiError(Errors.GROUP_ID_NOT_FOUND, notFound(groupId, group != null));
        }
        // Converting a classic group can triple the memory of its members.
        long moreBytes = ConsumerHeartbeat.bytesOfNewGroup(request, from)
                + (group == null || group.isEmpty() ? 0 : 2 * group.bytes());
        if (!context.admits(groupId, from.user(), moreBytes, Growth.NEW)) {
            return Membership.OUT_OF_MEMORY;
        }
        if (group instanceof ClassicGroup classic && !classic.isEmpty()) {
            String reason = ClassicConversion.upgradeError(classic, config);
            if (!reason.isEmpty()) {
                return new ApiError(Errors.GROUP_ID_NOT_FOUND, reason);
            }
            ClassicConversion.upgrade(context, classic);
        } else {
            AssignedGroup.create(context, GroupType.CONSUMER, groupId, AssignedGroup.FIRST_EPOCH);
        }
        return ApiError.NONE;
    }

    /** Returns one group's entry in a ConsumerGroupDescribe response, which may be an error. */
    public static DescribedGroup describe(DecisionContext context, String groupId) {
        if (groupId.isEmpty()) {
            return new DescribedGroup().setErrorCode(Errors.INVALID_GROUP_ID.code());
        }
        ServerAssignedGroup group = find(context, groupId);
        return group != null
                ? GroupDescriber.of(group, context.image())
                : new DescribedGroup()
                        .setGroupId(groupId)
                        .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                        .setErrorMessage(notFound(groupId, context.exists(groupId)));
    }

    /** Returns the consumer group with an id, or null. */
    private static ServerAssignedGroup find(DecisionContext context, String groupId) {
        return context.group(groupId).orElse(null) instanceof ServerAssignedGroup group ? group : null;
    }

    private static String notFound(String groupId, boolean exists) {
        return "Group " + groupId + (exists ? " is not a consumer group." : " not found.");
    }
}
