package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** Processes DeleteGroups for one group: deletes the group and its offsets if it has no members. */
public final class DeleteGroup extends GroupCall<String, DeletableGroupResult> {
    public DeleteGroup(String groupId, Reply<DeletableGroupResult> reply) {
        super(groupId, groupId, reply);
    }

    @Override
    public void decide(DecisionContext context) {
        Optional<Group> group = context.group(groupId());
        if (!context.exists(groupId()) && !context.hasPendingOffsets(groupId())) {
            respond(context, Errors.GROUP_ID_NOT_FOUND);
        } else if (group.isPresent() && (!group.get().isEmpty() || group.get().usesQueues())) {
            // The caller removes an empty share group separately, after it has deleted the queues.
            respond(context, Errors.NON_EMPTY_GROUP);
        } else {
            start(context);
        }
    }

    private void start(DecisionContext context) {
        // A marker can arrive after its transaction was acknowledged, and must not bring deleted offsets back.
        context.state().pending().tombstones(groupId()).forEach(context::write);
        GroupOffsets offsets = context.state().offsets(groupId());
        if (offsets == null || offsets.isOnHeap()) {
            finish(context);
        } else {
            context.state().removals().add(this);
            context.state().removals().poll(context);
        }
    }

    /** Deletes the group once it has no stored offsets. */
    void finish(DecisionContext context) {
        GroupOffsets offsets = context.state().offsets(groupId());
        if (offsets != null) {
            offsets.topics().forEach(topic -> context.removeHeapOffsets(groupId(), topic));
        }
        context.group(groupId()).ifPresent(empty -> empty.remove(context));
        context.state().addedPartitions().expire(context, groupId());
        respond(context, Errors.NONE);
    }

    private void respond(DecisionContext context, Errors error) {
        context.respond(
                reply(), new DeletableGroupResult().setGroupId(groupId()).setErrorCode(error.code()));
    }
}
