package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Since which of its epochs a member has had its partitions without a break: it may commit their offsets in any epoch since
 * then (KIP-1251), so that a commit that crosses a rebalance is not lost. Follows from the records of the log; after a restart
 * it may know less. Owned by the group.
 */
final class Tenure {
    /** Epochs that are told apart; a commit is not on its way for longer. */
    private static final int MAX_EPOCHS = 8;

    /** What was had in an epoch, and has been since. */
    private record Since(int epoch, PartitionSet partitions) {}

    // Ascending by epoch; each has all that the one before it has, and more.
    private List<Since> known = List.of();

    /** The member is in another epoch, or has other partitions. */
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

    boolean holdsSince(int epoch, Uuid topicId, int partition) {
        for (Since since : known) {
            if (since.epoch() <= epoch && since.partitions().contains(topicId, partition)) {
                return true;
            }
        }
        return false;
    }
}
