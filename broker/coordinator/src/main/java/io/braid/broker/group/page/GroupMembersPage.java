package io.braid.broker.group.page;

import io.braid.protocol.page.GroupMembersResponse.Summary;
import java.util.List;

/** A group's summary, and one page of its members with their assignments. Immutable. */
public record GroupMembersPage(Summary group, List<MemberAssignment> members) {

    public GroupMembersPage {
        members = List.copyOf(members);
    }
}
