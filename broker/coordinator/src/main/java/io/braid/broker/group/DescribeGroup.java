package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.Errors;

/** Processes DescribeGroups for one classic group, or for a group that has only offsets. */
final class DescribeGroup extends GroupCall<String, DescribedGroup> {
    /**
     * The first version that returns an error for an unknown group (KIP-1043). Earlier versions report the state Dead.
     */
    private static final int NOT_FOUND = 6;

    private static final String DEAD = "Dead";

    private final short version;

    DescribeGroup(String groupId, short version, Reply<DescribedGroup> reply) {
        super(groupId, groupId, reply);
        this.version = version;
    }

    @Override
    public void decide(Turn context) {
        Optional<Group> group = context.group(groupId());
        DescribedGroup answer = new DescribedGroup().setGroupId(groupId());
        if (group.isPresent() && group.get() instanceof ClassicGroup classic) {
            describe(classic, answer);
        } else if (group.isPresent()) {
            notFound(answer, "Group " + groupId() + " is not a classic group.");
        } else if (context.state().offsets(groupId()) != null) {
            answer.setGroupState(ClassicState.EMPTY.protocolName());
        } else {
            notFound(answer, "Group " + groupId() + " not found.");
        }
        context.answer(reply(), answer);
    }

    private void notFound(DescribedGroup answer, String message) {
        answer.setGroupState(DEAD);
        if (version >= NOT_FOUND) {
            answer.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()).setErrorMessage(message);
        }
    }

    private static void describe(ClassicGroup group, DescribedGroup answer) {
        boolean stable = group.state() == ClassicState.STABLE;
        answer.setGroupState(group.stateName())
                .setProtocolType(group.protocolType())
                .setProtocolData(stable ? group.protocol() : "");
        for (ClassicMember member : group.members()) {
            answer.members()
                    .add(new DescribedGroupMember()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.isStatic() ? member.instanceId() : null)
                            .setClientId(member.clientId())
                            .setClientHost(member.clientHost())
                            .setMemberMetadata(
                                    stable
                                            ? member.metadata(group.protocol()).orElse(ClassicMember.NOTHING)
                                            : ClassicMember.NOTHING)
                            .setMemberAssignment(member.assignment()));
        }
    }
}
