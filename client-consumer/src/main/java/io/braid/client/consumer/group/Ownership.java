package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.protocol.scan.PatternSlots;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks the partitions that a member owns and is revoking, and emits an event for each change. At most one revocation
 * is in progress. Owned by its membership.
 */
final class Ownership {
    private final List<MemberEvent> events = new ArrayList<>();
    private PartitionSet owned = PartitionSet.EMPTY;
    private PartitionSet revoking = PartitionSet.EMPTY;
    private boolean pending;
    private int revocations;

    PartitionSet owned() {
        return owned;
    }

    boolean revoking() {
        return pending;
    }

    void add(MemberEvent event) {
        events.add(event);
    }

    List<MemberEvent> takeEvents() {
        List<MemberEvent> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    /** Starts revoking a non-empty set of partitions. */
    void revoke(PartitionSet partitions) {
        if (pending || partitions.isEmpty()) {
            throw new IllegalStateException("cannot revoke " + partitions + " while " + revoking + " is being revoked");
        }
        pending = true;
        revoking = partitions;
        int revocation = ++revocations;
        add(to -> to.revoke(revocation, partitions));
    }

    /** Completes a revocation. Returns false if it is not the current one. */
    boolean revoked(int revocation) {
        if (!pending || revocation != revocations) {
            return false;
        }
        pending = false;
        owned = owned.minus(revoking);
        revoking = PartitionSet.EMPTY;
        return true;
    }

    /** Adds partitions, and emits an event even if there are none. */
    void assign(PartitionSet added) {
        PartitionSet whole = owned.union(added);
        owned = whole;
        add(to -> to.assign(added, whole));
    }

    /** Reports all owned partitions as lost, and cancels any revocation in progress. */
    void lose() {
        PartitionSet lost = owned;
        pending = false;
        revoking = PartitionSet.EMPTY;
        owned = PartitionSet.EMPTY;
        if (!lost.isEmpty()) {
            add(to -> to.lose(lost));
        }
    }

    /** Returns whether a set has a partition, or its slot in a pattern. */
    static boolean covers(PartitionSet set, TopicPartition partition) {
        return set.contains(partition.topic(), partition.partition())
                || (isSlots(set)
                        && set.contains(
                                set.topics().iterator().next(),
                                PatternSlots.slotOf(partition.topic(), partition.partition())));
    }

    static boolean isSlots(PartitionSet set) {
        return !set.isEmpty()
                && PatternSlots.isId(set.topics().iterator().next().id());
    }
}
