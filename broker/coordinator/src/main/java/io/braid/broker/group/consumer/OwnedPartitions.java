package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.protocol.scan.RangeSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The partitions that are assigned to a member or pending revocation. Owned by the group. */
final class OwnedPartitions {
    private final Map<Uuid, RangeSet> held = new HashMap<>();

    static OwnedPartitions of(Collection<Member> members) {
        OwnedPartitions assignments = new OwnedPartitions();
        members.forEach(member -> assignments.replace(null, member));
        return assignments;
    }

    /**
     * Applies a member change; null represents an absent member. The cost is proportional to the number of ranges in
     * the changed topics.
     */
    void replace(Member before, Member now) {
        if (before != null) {
            remove(before.assigned(), now == null ? PartitionSet.EMPTY : now.assigned());
            remove(before.pendingRevocation(), now == null ? PartitionSet.EMPTY : now.pendingRevocation());
        }
        if (now != null) {
            add(now.assigned());
            add(now.pendingRevocation());
        }
    }

    /** Returns the partitions in {@code wanted} that no member owns. */
    PartitionSet free(PartitionSet wanted) {
        PartitionSet.Builder builder = new PartitionSet.Builder(wanted.topicCount());
        wanted.forEach((topic, ranges) -> builder.add(topic, ranges.minus(held.getOrDefault(topic, RangeSet.EMPTY))));
        return builder.build();
    }

    private void remove(PartitionSet before, PartitionSet kept) {
        before.minus(kept)
                .forEach((topic, removed) -> held.computeIfPresent(topic, (t, ranges) -> {
                    RangeSet left = ranges.minus(removed);
                    return left.isEmpty() ? null : left;
                }));
    }

    private void add(PartitionSet set) {
        set.forEach((topic, ranges) -> held.merge(topic, ranges, RangeSet::union));
    }
}
