package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ClassicState;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.page.GroupMembersPage;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes DescribeGroupMembers: returns a summary and a page of members for a group of any protocol, or a group that
 * has only offsets.
 */
public final class DescribeMembers extends GroupCall<GroupMembersRequest, GroupMembersPage> {
    private static final int MAX_MEMBERS = 1000;

    public DescribeMembers(GroupMembersRequest request, Reply<GroupMembersPage> reply) {
        super(request.group(), request, reply);
    }

    @Override
    public void decide(DecisionContext context) {
        Optional<Group> group = context.group(groupId());
        if (!context.exists(groupId())) {
            context.fail(reply(), Errors.GROUP_ID_NOT_FOUND);
            return;
        }
        Summary summary = new Summary(
                GroupFilter.typeName(group.map(Group::type).orElse(GroupType.CLASSIC)),
                group.map(Group::stateName).orElse(ClassicState.EMPTY.protocolName()),
                group.map(Group::assignor).orElse(""),
                group.map(Group::memberCount).orElse(0));
        List<MemberAssignment> members = group.map(
                        some -> some.memberAssignments(request().from(), MAX_MEMBERS))
                .orElse(List.of());
        context.respond(reply(), new GroupMembersPage(summary, members));
    }
}
