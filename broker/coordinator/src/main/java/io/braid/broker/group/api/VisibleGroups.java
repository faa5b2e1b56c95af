package io.braid.broker.group.api;

import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Collects one page of the groups that a caller may see. It reads as many of the coordinator's pages as necessary, so
 * that neither the cursor nor the page size depends on hidden groups. The reads never overlap.
 */
final class VisibleGroups {
    private final Function<String, CompletableFuture<GroupsPageResponse>> pages;
    private final Predicate<String> visible;
    private final int size;
    private final List<Group> found = new ArrayList<>();
    private boolean partial;

    /** @param pages returns the unfiltered page of groups that follows a group id */
    VisibleGroups(Function<String, CompletableFuture<GroupsPageResponse>> pages, Predicate<String> visible, int size) {
        this.pages = pages;
        this.visible = visible;
        this.size = size;
    }

    CompletableFuture<GroupsPageResponse> after(String groupId) {
        return pages.apply(groupId).thenCompose(this::add);
    }

    private CompletableFuture<GroupsPageResponse> add(GroupsPageResponse page) {
        page.groups().stream().filter(group -> visible.test(group.id())).forEach(found::add);
        partial |= page.partial();
        if (found.size() > size) {
            return CompletableFuture.completedFuture(new GroupsPageResponse(
                            found.subList(0, size), found.get(size - 1).id())
                    .withPartial(partial));
        }
        return page.next().isEmpty()
                ? CompletableFuture.completedFuture(new GroupsPageResponse(found, "").withPartial(partial))
                : after(page.next());
    }
}
