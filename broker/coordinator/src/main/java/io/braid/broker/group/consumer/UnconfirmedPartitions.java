package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.image.ClusterImage;
import io.braid.protocol.scan.PatternSlots;
import java.util.HashMap;
import java.util.Map;

/**
 * The assigned partitions that each member has never reported as owned. A client cannot take a topic that is deleted
 * before it learns the name. Its partitions then do not change, so it may never acknowledge the revocation. Not
 * persisted, because members send a full report to a new coordinator. Owned by the group.
 */
final class UnconfirmedPartitions {
    private final Map<String, PartitionSet> byMember = new HashMap<>();

    /** @param owned the member's report, or null if the heartbeat has none */
    void onHeartbeat(Member before, Member now, PartitionSet owned) {
        if (owned == null && before.equals(now)) {
            return;
        }
        PartitionSet held = now.held();
        PartitionSet unconfirmed = owned != null
                ? held.minus(owned)
                : of(now).intersect(held).plus(now.assigned().minus(before.assigned()));
        byMember.compute(now.memberId(), (id, previous) -> unconfirmed.isEmpty() ? null : unconfirmed);
    }

    /** Returns whether a member must revoke only deleted topics that it never took. No other member can need them. */
    boolean hasNothingToRelease(Member member, ClusterImage image) {
        PartitionSet pending = member.pendingRevocation();
        return !pending.isEmpty()
                && of(member).containsAll(pending)
                && pending.ofTopics(
                                id -> PatternSlots.isId(id) || image.topic(id).isPresent())
                        .isEmpty();
    }

    private PartitionSet of(Member member) {
        return byMember.getOrDefault(member.memberId(), PartitionSet.EMPTY);
    }

    void remove(String memberId) {
        byMember.remove(memberId);
    }
}
