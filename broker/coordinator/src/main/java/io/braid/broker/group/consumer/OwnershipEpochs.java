package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the epoch since which a member has continuously owned each partition. The member may commit a partition's
 * offset with any epoch since then (KIP-1251), so a commit that overlaps a rebalance is not lost. Derived from the log
 * records; a reload may lose some history. Owned by the group.
 */
final class OwnershipEpochs {
    /** The number of epochs to track. A commit does not stay in flight across more epochs than this. */
    private static final int MAX_EPOCHS = 8;

    /** The partitions that the member has owned continuously since an epoch. */
    private record Since(int epoch, PartitionSet partitions) {}

    // Ordered by epoch; each entry is a strict superset of the previous one.
    private List<Since> known = List.of();

    /** Records a change of the member's epoch or partitions. */
    void update(Member member) {
        if (member.epoch() <= 0) {
            known = List.of();
            return;
        }
        PartitionSet has = member.assigned().plus(member.pendingRevocation());
        if (!known.isEmpty() && known.get(known.size() - 1).partitions().equals(has)) {
            return;
        }
        List<Since> next = new ArrayList<>();
        PartitionSet last = PartitionSet.EMPTY;
        for (Since since : known) {
            PartitionSet kept = since.partitions().intersect(has);
            if (since.epoch() < member.epoch() && !kept.equals(last)) {
                next.add(new Since(since.epoch(), kept));
                last = kept;
            }
        }
        if (!has.equals(last)) {
            next.add(new Since(member.epoch(), has));
        }
        known = next.size() > MAX_EPOCHS ? List.copyOf(next.subList(1, next.size())) : List.copyOf(next);
    }

    /** Returns the partitions that the member has owned continuously since an epoch. */
    PartitionSet ownedSince(int epoch) {
        PartitionSet owned = PartitionSet.EMPTY;
        for (Since since : known) {
            if (since.epoch() <= epoch) {
                owned = since.partitions();
            }
        }
        return owned;
    }
}
