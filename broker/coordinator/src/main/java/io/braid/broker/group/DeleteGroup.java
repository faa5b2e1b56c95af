package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** Processes DeleteGroups for one group: deletes the group and its offsets if it has no members. */
final class DeleteGroup extends GroupCall<String, DeletableGroupResult> {
    DeleteGroup(String groupId, Reply<DeletableGroupResult> reply) {
        super(groupId, groupId, reply);
    }

    @Override
    public void decide(DecisionContext context) {
        Optional<Group> group = context.group(groupId());
        GroupOffsets offsets = context.state().offsets(groupId());
        Errors error = Errors.NONE;
        if (group.isEmpty() && offsets == null) {
            error = Errors.GROUP_ID_NOT_FOUND;
        } else if (group.isPresent() && !group.get().isEmpty()) {
            error = Errors.NON_EMPTY_GROUP;
        } else {
            if (offsets != null) {
                offsets.topics().forEach(topic -> context.removeOffsets(groupId(), topic));
            }
            group.ifPresent(empty -> empty.remove(context));
        }
        context.respond(
                reply(), new DeletableGroupResult().setGroupId(groupId()).setErrorCode(error.code()));
    }
}
