package io.braid.broker.group.decision;

import io.braid.broker.group.GroupState;
import io.braid.broker.group.IndexedOffsets;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.handler.Futures;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * One offsets partition's contribution to a page of groups. Immutable.
 *
 * @param groups the matching groups, ordered by id
 * @param end the last id scanned, or "" if there are no more
 */
public record GroupsPart(List<ListedGroup> groups, String end) {
    public GroupsPart {
        groups = List.copyOf(groups);
    }

    /** Scans the next {@code max} groups of a core. */
    public static GroupsPart of(GroupState state, GroupFilter listing, String prefix, String after, int max) {
        List<String> ids = state.groupIds(prefix, after, max);
        return new GroupsPart(listing.of(state, ids), ids.size() < max ? "" : ids.get(ids.size() - 1));
    }

    /**
     * Keeps only the groups that subscribe to a topic or have offsets in it.
     *
     * @param hasOffsets checks a group for which only a read from disk can decide
     */
    public CompletableFuture<List<GroupsPart>> consuming(
            GroupState state, Uuid topicId, String topic, Function<String, CompletableFuture<Boolean>> hasOffsets) {
        List<CompletableFuture<List<ListedGroup>>> kept = new ArrayList<>();
        for (ListedGroup listed : groups) {
            TopicOffsets offsets = state.offsets(listed.groupId(), topic, topicId);
            if (offsets instanceof IndexedOffsets
                    || state.group(listed.groupId())
                            .filter(group -> group.isSubscribedTo(topicId, topic))
                            .isPresent()) {
                kept.add(CompletableFuture.completedFuture(List.of(listed)));
            } else if (offsets != null) {
                kept.add(hasOffsets.apply(listed.groupId()).thenApply(has -> has ? List.of(listed) : List.of()));
            }
        }
        return Futures.concat(kept).thenApply(found -> List.of(new GroupsPart(found, end)));
    }

    /** Merges the parts into a page that ends at the lowest group id at which a scan stopped. */
    public static GroupsPageResponse join(List<GroupsPart> parts) {
        String end = parts.stream()
                .map(GroupsPart::end)
                .filter(last -> !last.isEmpty())
                .min(Comparator.naturalOrder())
                .orElse("");
        List<Group> groups = new ArrayList<>();
        for (GroupsPart part : parts) {
            for (ListedGroup group : part.groups()) {
                if (end.isEmpty() || group.groupId().compareTo(end) <= 0) {
                    groups.add(new Group(group.groupId(), group.groupType(), group.groupState(), group.protocolType()));
                }
            }
        }
        groups.sort(Comparator.comparing(Group::id));
        return new GroupsPageResponse(groups, end);
    }
}
