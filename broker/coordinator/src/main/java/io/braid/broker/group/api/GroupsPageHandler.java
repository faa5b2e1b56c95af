package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListGroupsPage, which is ListGroups with pagination and a prefix filter. */
public record GroupsPageHandler(GroupCoordinator groups, Authorizer authorizer)
        implements RespondingHandler<GroupsPageRequest, GroupsPageResponse> {

    @Override
    public CompletableFuture<GroupsPageResponse> respond(Caller caller, short version, GroupsPageRequest request) {
        boolean byTopic = !request.topic().isEmpty();
        if (byTopic && !authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, request.topic())) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.TOPIC_AUTHORIZATION_FAILED));
        }
        // DESCRIBE on the cluster reveals the ids of all groups, but not their topics.
        if (!byTopic && authorizer.quietly().allowsOnCluster(caller, AclOperation.DESCRIBE)) {
            return groups.page(request);
        }
        return new VisibleGroups(
                        after -> groups.page(request.withAfter(after)),
                        id -> GroupAccess.allows(authorizer.quietly(), caller, AclOperation.DESCRIBE, id),
                        GroupCoordinator.GROUPS_PER_PAGE)
                .after(request.after());
    }

    @Override
    public GroupsPageResponse failure(short version, GroupsPageRequest request, Errors error) {
        return new GroupsPageResponse(error);
    }
}
