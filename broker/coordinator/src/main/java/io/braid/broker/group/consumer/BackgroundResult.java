package io.braid.broker.group.consumer;

import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.Turn;
import java.util.function.Consumer;

/**
 * The result of a background computation for a group. It is discarded if the group was reloaded or recreated in the
 * meantime.
 *
 * @param group used only on the core's thread
 * @param action applies the result
 */
record BackgroundResult(String groupId, ServerAssignedGroup group, Consumer<GroupTurn> action) implements GroupRequest {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void decide(Turn context) {
        if (context.group(groupId).orElse(null) == group) {
            action.accept(new GroupTurn(group, context));
        }
    }
}
