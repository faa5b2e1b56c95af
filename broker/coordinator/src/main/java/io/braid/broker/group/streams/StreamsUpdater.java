package io.braid.broker.group.streams;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.Member;
import io.braid.broker.group.consumer.MemberState;
import io.braid.broker.group.consumer.Rebalancer;
import io.braid.broker.group.consumer.Reconciler;

/**
 * The state transitions of one streams group. Reconciliation keeps two invariants: at most one member holds a task as
 * active, and at most one member of a process holds it in any role, because they share its state directory. Used within
 * one decision, on the core's thread.
 */
final class StreamsUpdater extends Rebalancer {
    private final StreamsGroup group;

    StreamsUpdater(StreamsGroup group, DecisionContext context) {
        super(group, context);
        this.group = group;
    }

    /** Lets an operator correct an initial delay that is too long. */
    @Override
    protected void onNewImage() {
        limitDelay(group.config().initialDelayMsOf(context().image(), group.groupId()));
    }

    @Override
    protected void removeMemberRecords(Member member) {
        write(StreamsRecordTypes.INSTANCE, member.memberId(), null);
        super.removeMemberRecords(member);
    }

    /**
     * Returns whether the member must report the tasks that it was given before it can be asked to revoke one. A member
     * reports its tasks only when they change, and a report without a task could also precede the start of that task.
     */
    boolean awaitsAcknowledgment(Member member) {
        return group.unacknowledged().contains(member.memberId())
                && !target(member).containsAll(member.assigned());
    }

    /** Notes the tasks that a member reports. */
    void onReported(Member member, PartitionSet owned) {
        if (owned.containsAll(member.assigned())) {
            group.unacknowledged().remove(member.memberId());
        } else {
            group.unacknowledged().add(member.memberId());
        }
    }

    /**
     * Moves a member one step toward its target assignment.
     *
     * @param owned the tasks that the member reports as owned, or null
     */
    Member reconcile(Member member, PartitionSet owned) {
        if (member.state() == MemberState.STABLE && member.epoch() == group.assignmentEpoch()) {
            return member;
        }
        Member stepped = Reconciler.step(
                member, group.assignmentEpoch(), target(member), owned, wanted -> free(member, wanted), false);
        PartitionSet promoted = Tasks.inOtherRole(Tasks.actives(stepped.assigned()));
        Member next = stepped.withAssigned(stepped.assigned().minus(promoted));
        if (!next.equals(member)) {
            writeAssignment(next);
        }
        if (!member.assigned().containsAll(next.assigned())) {
            group.unacknowledged().add(member.memberId());
        }
        return next;
    }

    /**
     * Returns the member's target, plus the standby tasks that will become active. The member keeps them until one
     * response changes their role, so that it need not restore their state.
     */
    private PartitionSet target(Member member) {
        PartitionSet target = group.target(member.memberId());
        return target.plus(member.assigned().intersect(Tasks.inOtherRole(Tasks.actives(target))));
    }

    private PartitionSet free(Member member, PartitionSet wanted) {
        PartitionSet inProcess = PartitionSet.EMPTY;
        for (String memberId : group.instances().inProcessOf(member.memberId())) {
            if (!memberId.equals(member.memberId())) {
                inProcess = inProcess.plus(group.member(memberId).held());
            }
        }
        PartitionSet allowed = wanted.minus(inProcess).minus(Tasks.inOtherRole(inProcess));
        return group.free(Tasks.actives(allowed)).plus(Tasks.standbys(allowed));
    }
}
