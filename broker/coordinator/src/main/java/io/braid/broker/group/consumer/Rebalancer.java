package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.ConsumerRecord.EpochChanged;
import io.braid.broker.group.consumer.ConsumerRecord.Removed;
import io.braid.broker.group.consumer.ConsumerRecord.Targeted;
import io.braid.broker.group.consumer.ConsumerRecord.TargetsComplete;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;

/** The state transitions that every {@link AssignedGroup} has. Used within one decision, on the core's thread. */
public class Rebalancer {
    /** The wait before an assignment that did not fit in memory is computed again. */
    private static final long RETRY_ASSIGNMENT_MS = 5000;

    private final AssignedGroup group;
    private final DecisionContext context;

    public Rebalancer(AssignedGroup group, DecisionContext context) {
        this.group = group;
        this.context = context;
    }

    public AssignedGroup group() {
        return group;
    }

    public DecisionContext context() {
        return context;
    }

    public void write(ConsumerRecord record) {
        context.write(group.stored(
                record instanceof ConsumerRecord.Reconciled reconciled ? group.withHistory(reconciled) : record));
    }

    /** Returns whether there is memory to replace {@code before} (null for a new member) with this subscription. */
    boolean admits(Member before, String memberId, MemberSubscription subscription, String user) {
        return admits(before, memberId, subscription, user, 0);
    }

    /** Like the other overload, for a member that also adds {@code moreBytes} outside its subscription. */
    public boolean admits(
            Member before, String memberId, MemberSubscription subscription, String user, long moreBytes) {
        group.transientState().user = user;
        if (before != null
                && before.memberId().equals(memberId)
                && before.subscription().equals(subscription)) {
            return admits(moreBytes, true);
        }
        return admits(group.footprint().growth(before, memberId, subscription) + moreBytes, before != null);
    }

    boolean admits(long moreBytes, boolean existing) {
        return context.admits(
                group.groupId(), group.transientState().user, moreBytes, existing ? Growth.EXISTING : Growth.NEW);
    }

    /**
     * Rereads the group's settings and subscribed topics, once per image version. The cost is proportional to the
     * number of topics. Bumps the group epoch if the topics changed.
     */
    public void refresh() {
        ClusterImage image = context.image();
        AssignedGroup.TransientState pending = group.transientState();
        if (pending.imageVersion == image.version()) {
            return;
        }
        pending.imageVersion = image.version();
        GroupSettings settings = group.settings(image);
        pending.sessionTimeoutMs = settings.sessionTimeoutMs();
        pending.heartbeatIntervalMs = settings.heartbeatIntervalMs();
        pending.assignmentIntervalMs = settings.assignmentIntervalMs();
        if (group.hashOf(image) != group.metadataHash()) {
            bumpEpoch();
        }
        onNewImage();
    }

    /** Called by {@link #refresh} for each new image version. */
    protected void onNewImage() {}

    /** Postpones the next assignment, so that more members can join first. */
    public void delayAssignment(int delayMs) {
        group.transientState().delayedUntilMs = context.nowMs() + delayMs;
    }

    public void bumpEpoch() {
        write(new EpochChanged(group.groupId(), group.epoch() + 1, group.hashOf(context.image()), context.nowMs()));
    }

    /**
     * Computes the target assignment for the group epoch, inline or in the background, unless it already exists or is
     * being computed. Assignments are at least one assignment interval apart, so that changes in quick succession cause
     * one rebalance instead of several overlapping ones.
     */
    public void assign() {
        AssignedGroup.TransientState pending = group.transientState();
        if (group.epoch() == group.assignmentEpoch() || pending.assigning) {
            return;
        }
        long fromMs = Math.max(pending.assignedMs + pending.assignmentIntervalMs, pending.delayedUntilMs);
        if (context.nowMs() < fromMs) {
            pending.assignMs = fromMs;
            return;
        }
        pending.assignMs = Group.NEVER;
        AssignmentRun run = group.newRun(context.image());
        if (run.cost() <= group.limits().inlineCost()) {
            onAssigned(run, run.assign());
        } else {
            pending.assigning = true;
            context.compute(run);
        }
    }

    /**
     * Applies a computed target assignment. It may belong to an older epoch and include members that have left or were
     * replaced.
     */
    void onAssigned(AssignmentRun run, Map<String, PartitionSet> targets) {
        group.transientState().assigning = false;
        if (run.epoch() > group.assignmentEpoch()) { // false if the group was empty in the meantime
            complete(run, targets);
        }
        assign();
    }

    private void complete(AssignmentRun run, Map<String, PartitionSet> targets) {
        long moreBytes = 0;
        for (Map.Entry<String, PartitionSet> target : targets.entrySet()) {
            moreBytes += GroupFootprint.of(target.getValue()) - GroupFootprint.of(group.target(target.getKey()));
        }
        boolean fits = admits(group.footprint().growthOfTargets(moreBytes), true);
        group.transientState().assignmentRejected = !fits;
        if (!fits) {
            group.transientState().assignedMs = context.nowMs() + RETRY_ASSIGNMENT_MS;
            return;
        }
        for (AssignmentRun.Assignee candidate : run.members()) {
            Member member = group.member(candidate.memberId());
            if (member == null && !candidate.instanceId().isEmpty()) {
                member = group.memberOfInstance(candidate.instanceId());
            }
            PartitionSet target = targets.get(candidate.memberId());
            if (!target.isEmpty()) {
                group.transientState().assignedMs = context.nowMs();
            }
            if (member != null && !target.equals(group.target(member.memberId()))) {
                write(new Targeted(group.groupId(), member.memberId(), target));
            }
        }
        write(new TargetsComplete(group.groupId(), run.epoch()));
        context.rebalanced();
    }

    /** Removes members and releases their partitions. */
    public void remove(List<Member> removed) {
        removed.forEach(this::removeMemberRecords);
        onMembersRemoved();
        bumpEpoch();
        if (group.isEmpty()) {
            write(new TargetsComplete(group.groupId(), group.epoch()));
            group.transientState().assignedMs = 0; // the next member need not wait for the assignment interval
        } else {
            rebalanceRemaining();
        }
    }

    /** Called by {@link #remove} before the group epoch is bumped. */
    protected void onMembersRemoved() {}

    /** Called by {@link #remove} if the group still has members. */
    protected void rebalanceRemaining() {
        assign();
    }

    /** Writes one member's tombstones without bumping the epoch. */
    protected void removeMemberRecords(Member member) {
        String id = member.memberId();
        write(new Removed(ConsumerRecord.ASSIGNMENT, group.groupId(), id));
        if (group.hasTarget(id)) {
            write(new Removed(ConsumerRecord.TARGET, group.groupId(), id));
        }
        write(new Removed(ConsumerRecord.SUBSCRIPTION, group.groupId(), id));
    }
}
