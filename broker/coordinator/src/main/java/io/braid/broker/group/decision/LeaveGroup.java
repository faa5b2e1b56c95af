package io.braid.broker.group.decision;

import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes LeaveGroup: members leave, or an administrator removes them. The instance id is enough to identify a static
 * member (KIP-345, KIP-800).
 */
public record LeaveGroup(LeaveGroupRequestData request, short version) {
    /** The first version in which a request lists several members. */
    private static final int BATCHED_VERSION = 3;

    public LeaveGroupResponseData decide(DecisionContext context) {
        if (request.groupId().isEmpty()) {
            return new LeaveGroupResponseData().setErrorCode(Errors.INVALID_GROUP_ID.code());
        }
        List<MemberIdentity> leaving = version >= BATCHED_VERSION
                ? request.members()
                : List.of(new MemberIdentity().setMemberId(request.memberId()));
        List<MemberResponse> results = new ArrayList<>();
        for (MemberIdentity member : leaving) {
            results.add(new MemberResponse()
                    .setMemberId(member.memberId())
                    .setGroupInstanceId(member.groupInstanceId())
                    .setErrorCode(leave(context, member).code()));
        }
        return version >= BATCHED_VERSION
                ? new LeaveGroupResponseData().setMembers(results)
                : new LeaveGroupResponseData().setErrorCode(results.get(0).errorCode());
    }

    private Errors leave(DecisionContext context, MemberIdentity member) {
        Optional<Group> known = context.group(request.groupId());
        if (known.isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (known.get() instanceof ConsumerGroup other) {
            return other.classicLeave(context, member);
        }
        ClassicGroup group = (ClassicGroup) known.get();
        String instanceId = Objects.requireNonNullElse(member.groupInstanceId(), "");
        if (instanceId.isEmpty() && group.pending().remove(member.memberId())) {
            group.rebalance().completeIfAllJoined(context);
            group.discardIfUnused(context);
            return Errors.NONE;
        }
        Optional<ClassicMember> of =
                instanceId.isEmpty() ? group.member(member.memberId()) : group.memberOfInstance(instanceId);
        if (of.isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        boolean byInstanceAlone = !instanceId.isEmpty() && member.memberId().isEmpty();
        if (!byInstanceAlone && !of.get().memberId().equals(member.memberId())) {
            return Errors.FENCED_INSTANCE_ID;
        }
        group.rebalance().remove(context, of.get());
        return Errors.NONE;
    }
}
