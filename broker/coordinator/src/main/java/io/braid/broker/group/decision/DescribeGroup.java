package io.braid.broker.group.decision;

import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.ClassicState;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.Errors;

/** Processes DescribeGroups for one classic group, or for a group that has only offsets. */
public record DescribeGroup(String groupId, short version) {
    /**
     * The first version that returns an error for an unknown group (KIP-1043). Earlier versions report the state Dead.
     */
    private static final int NOT_FOUND_VERSION = 6;

    private static final String DEAD = "Dead";

    public DescribedGroup decide(DecisionContext context) {
        Optional<Group> group = context.group(groupId);
        DescribedGroup response = new DescribedGroup().setGroupId(groupId);
        if (group.isPresent() && group.get() instanceof ClassicGroup classic) {
            describe(classic, response);
        } else if (group.isPresent()) {
            notFound(response, "Group " + groupId + " is not a classic group.");
        } else if (context.state().offsets(groupId) != null) {
            response.setGroupState(ClassicState.EMPTY.protocolName());
        } else {
            notFound(response, "Group " + groupId + " not found.");
        }
        return response;
    }

    private void notFound(DescribedGroup response, String message) {
        response.setGroupState(DEAD);
        if (version >= NOT_FOUND_VERSION) {
            response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()).setErrorMessage(message);
        }
    }

    private static void describe(ClassicGroup group, DescribedGroup response) {
        boolean stable = group.state() == ClassicState.STABLE;
        response.setGroupState(group.stateName())
                .setProtocolType(group.protocolType())
                .setProtocolData(stable ? group.protocol() : "");
        for (ClassicMember member : group.members()) {
            response.members()
                    .add(new DescribedGroupMember()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.isStatic() ? member.instanceId() : null)
                            .setClientId(member.clientId())
                            .setClientHost(member.clientHost())
                            .setMemberMetadata(
                                    stable
                                            ? member.metadata(group.protocol()).orElse(ClassicMember.EMPTY_BYTES)
                                            : ClassicMember.EMPTY_BYTES)
                            .setMemberAssignment(member.assignment()));
        }
    }
}
