package io.braid.broker.mirror.sync;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/** Reports the groups that are still consuming a promotion's topics at the source. Owned by the calling thread; blocks. */
final class SourceMembers {
    private static final int GROUPS_PER_REQUEST = 10;

    private final Admin admin;
    private final SourceCatalog.OffsetSink sink;

    /** The groups with members whose assignments are unknown, as during a rebalance. Their offsets name their topics. */
    private final Set<String> unassigned = new HashSet<>();

    SourceMembers(Admin admin, SourceCatalog.OffsetSink sink) {
        this.admin = admin;
        this.sink = sink;
    }

    void check(List<GroupListing> groups) {
        // Kafka lists the states of groups from 2.6.
        List<GroupListing> candidates =
                groups.stream().filter(group -> hasMembers(group).orElse(true)).toList();
        for (List<GroupListing> page : Pages.of(candidates, GROUPS_PER_REQUEST)) {
            var calls = admin.describeConsumerGroups(
                            page.stream().map(GroupListing::groupId).toList())
                    .describedGroups();
            for (GroupListing group : page) {
                // The call fails for share and streams groups. Reading the offsets reports any other failure.
                Optional<ConsumerGroupDescription> described = SourceCalls.awaitUnless(
                        "describe group " + group.groupId(), calls.get(group.groupId()), error -> true);
                if (described.isPresent()) {
                    check(described.get());
                } else if (hasMembers(group).orElse(false)) {
                    unassigned.add(group.groupId());
                }
            }
        }
    }

    private static Optional<Boolean> hasMembers(GroupListing group) {
        return group.groupState().map(state -> state != GroupState.EMPTY && state != GroupState.DEAD);
    }

    private void check(ConsumerGroupDescription group) {
        List<String> topics = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(TopicPartition::topic)
                .distinct()
                .toList();
        if (topics.stream().anyMatch(sink::wants)) {
            report(group.groupId());
        } else if (!group.members().isEmpty() && (topics.isEmpty() || group.groupState() != GroupState.STABLE)) {
            unassigned.add(group.groupId());
        }
    }

    /** Notes that a group has an offset or a queue in one of the promotion's topics. */
    void onPosition(String groupId) {
        if (unassigned.remove(groupId)) {
            report(groupId);
        }
    }

    private void report(String groupId) {
        sink.onNote(new SyncNote(
                        SyncNote.Kind.GROUP,
                        groupId,
                        "its members are still running at the source, where their later commits stay; stop them",
                        "")
                .asGap());
    }
}
