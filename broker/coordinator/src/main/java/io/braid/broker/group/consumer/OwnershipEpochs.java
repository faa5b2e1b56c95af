package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the epoch since which a member has continuously owned each partition. The member may commit a partition's
 * offset with any epoch since then (KIP-1251), so a commit that overlaps a rebalance is not lost. Each assignment
 * record stores this history, so that it survives compaction and snapshots. Owned by the group.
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
        PartitionSet has = member.held();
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

    /** Returns the history as it would be after a change. It is empty if {@link #update} alone restores it. */
    List<Reconciled.Gain> historyAfter(Member member) {
        OwnershipEpochs next = new OwnershipEpochs();
        next.known = known;
        next.update(member);
        if (next.known.isEmpty() || next.known.get(0).epoch() == member.epoch()) {
            return List.of();
        }
        List<Reconciled.Gain> gains = new ArrayList<>();
        PartitionSet before = null;
        for (Since since : next.known) {
            gains.add(new Reconciled.Gain(
                    since.epoch(),
                    before == null ? PartitionSet.EMPTY : since.partitions().minus(before)));
            before = since.partitions();
        }
        return List.copyOf(gains);
    }

    /** Adopts the history of a record, if it has one. */
    void restore(Member member, List<Reconciled.Gain> gains) {
        if (gains.isEmpty()) {
            return;
        }
        Since[] restored = new Since[gains.size()];
        PartitionSet owned = member.held();
        for (int i = gains.size() - 1; i >= 0; i--) {
            restored[i] = new Since(gains.get(i).epoch(), owned);
            owned = owned.minus(gains.get(i).partitions());
        }
        known = List.of(restored);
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
