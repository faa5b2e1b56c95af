package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.ConsumerProtocol;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.consumer.ConsumerRecord.EpochChanged;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.scan.AssignmentRanges;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The implementation of the consumer protocol (KIP-848). Immutable. */
public final class ServerAssignedProtocol implements ConsumerProtocol {
    private final ConsumerGroupConfig config;

    public ServerAssignedProtocol(ConsumerGroupConfig config) {
        this.config = config;
    }

    @Override
    public ConsumerGroup newGroup(ConsumerGroupRecord first) {
        return new ServerAssignedGroup(first.groupId(), config);
    }

    @Override
    public ConsumerGroupRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        return ConsumerRecord.read(type, groupId, key, value);
    }

    @Override
    public void heartbeat(
            DecisionContext context,
            ConsumerGroupHeartbeatRequestData request,
            RequestInfo from,
            Reply<ConsumerGroupHeartbeatResponseData> reply) {
        ConsumerGroupHeartbeatResponseData response = heartbeat(context, request, from);
        context.respond(
                reply, AssignmentRanges.isSupportedBy(request) ? AssignmentRanges.announce(response) : response);
    }

    private ConsumerGroupHeartbeatResponseData heartbeat(
            DecisionContext context, ConsumerGroupHeartbeatRequestData request, RequestInfo from) {
        HeartbeatCheck.Rejection rejection = HeartbeatCheck.check(request, from.version(), config.assignors());
        if (rejection.error() != Errors.NONE) {
            return ConsumerHeartbeat.errorResponse(rejection.error(), rejection.message());
        }
        String groupId = request.groupId();
        Group group = context.group(groupId).orElse(null);
        if (!(group instanceof ServerAssignedGroup)) {
            if (group instanceof ClassicGroup && request.memberEpoch() > 0) {
                // The expiry of this member has downgraded the group. GROUP_ID_NOT_FOUND would stop the consumer.
                return ConsumerHeartbeat.errorResponse(
                        Errors.UNKNOWN_MEMBER_ID,
                        "Member " + request.memberId() + " is not a member of group " + groupId + ".");
            }
            if (request.memberEpoch() != 0
                    || (group instanceof AssignedGroup && (!group.isEmpty() || group.usesQueues()))) {
                return ConsumerHeartbeat.errorResponse(Errors.GROUP_ID_NOT_FOUND, notFound(groupId, group != null));
            }
            // Converting a classic group can triple the memory of its members.
            long moreBytes = ConsumerHeartbeat.bytesOfNewGroup(request, from)
                    + (group == null || group.isEmpty() ? 0 : 2 * group.bytes());
            if (!context.admits(groupId, from.user(), moreBytes, Growth.NEW)) {
                return ConsumerHeartbeat.outOfMemory();
            }
            if (group instanceof ClassicGroup classic && !classic.isEmpty()) {
                String reason = ClassicConversion.upgradeError(classic, config);
                if (!reason.isEmpty()) {
                    return ConsumerHeartbeat.errorResponse(Errors.GROUP_ID_NOT_FOUND, reason);
                }
                ClassicConversion.upgrade(context, classic);
            } else {
                if (group instanceof ClassicGroup classic) {
                    classic.removeForUpgrade(context);
                } else if (group != null) {
                    group.remove(context);
                }
                context.write(new EpochChanged(groupId, AssignedGroup.FIRST_EPOCH, 0, context.nowMs()));
            }
        }
        ServerAssignedGroup now = (ServerAssignedGroup) context.group(groupId).orElseThrow();
        return ConsumerHeartbeat.decide(new GroupUpdater(now, context), request, from);
    }

    @Override
    public DescribedGroup describe(DecisionContext context, String groupId) {
        if (context.group(groupId).orElse(null) instanceof ServerAssignedGroup group) {
            return GroupDescriber.of(group, context.image());
        }
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                .setErrorMessage(notFound(groupId, context.exists(groupId)));
    }

    private static String notFound(String groupId, boolean exists) {
        return "Group " + groupId + (exists ? " is not a consumer group." : " not found.");
    }
}
