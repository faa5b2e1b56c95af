package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.record.RecordType;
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

    /** Writes a record of the group. A null value makes it a tombstone. */
    public <V> void write(RecordType<V> type, String subject, V value) {
        context.write(group.record(type, subject, value));
    }

    /** Stores a member's epochs and current assignment. */
    public void writeAssignment(Member member) {
        context.write(group.assignmentRecord(member));
    }

    /** Stores the subscription of a new or existing member, unless it is unchanged. */
    public void subscribe(String memberId, MemberSubscription subscription) {
        Member present = group.member(memberId);
        if (present == null || !subscription.equals(present.subscription())) {
            write(RecordTypes.SUBSCRIPTION, memberId, subscription);
        }
    }

    /** Replaces a static member with its restarted instance, which owns nothing yet and inherits the assignment. */
    Member replace(Member before, String memberId) {
        PartitionSet target = group.target(before.memberId());
        removeMemberRecords(before);
        write(RecordTypes.SUBSCRIPTION, memberId, before.subscription());
        write(RecordTypes.TARGET, memberId, target);
        writeAssignment(Member.joining(memberId, before.subscription()).withAssigned(before.assigned()));
        return group.member(memberId);
    }

    /**
     * Returns whether there is memory to replace {@code before} (null for a new member) with this subscription.
     *
     * @param moreBytes the memory that the member adds outside its subscription
     */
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
        pending.settings = group.settings(image);
        if (group.hashOf(image) != group.metadataHash()) {
            bumpEpoch();
        }
        onNewImage();
    }

    /** Like {@link #refresh()}, but also bumps the group epoch if a member has {@code changed}, at most once. */
    public void refresh(boolean changed) {
        int epoch = group.epoch();
        refresh();
        if (changed && epoch == group.epoch()) {
            bumpEpoch();
        }
    }

    /** Called by {@link #refresh()} for each new image version. */
    protected void onNewImage() {}

    /** Postpones the next assignment, so that more members can join first. */
    public void delayAssignment(int delayMs) {
        group.transientState().delayedUntilMs = context.nowMs() + delayMs;
    }

    /** Ends a running {@link #delayAssignment delay} after this time at the latest. */
    protected void limitDelay(int delayMs) {
        AssignedGroup.TransientState pending = group.transientState();
        pending.delayedUntilMs = Math.min(pending.delayedUntilMs, context.nowMs() + delayMs);
    }

    /** Starts the member's rebalance timeout unless it is already running. */
    void startRebalance(Member member) {
        group.deadlines()
                .startRebalance(
                        member.memberId(),
                        context.nowMs() + member.subscription().rebalanceTimeoutMs());
    }

    public void bumpEpoch() {
        write(RecordTypes.EPOCH, "", new GroupEpoch(group.epoch() + 1, group.hashOf(context.image()), context.nowMs()));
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
        long fromMs = Math.max(pending.assignedMs + pending.settings.assignmentIntervalMs(), pending.delayedUntilMs);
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
        for (Member candidate : run.members()) {
            Member member = group.member(candidate.memberId());
            if (member == null && candidate.isStatic()) {
                member = group.memberOfInstance(candidate.subscription().instanceId());
            }
            PartitionSet target = targets.get(candidate.memberId());
            if (!target.isEmpty()) {
                group.transientState().assignedMs = context.nowMs();
            }
            if (member != null && !target.equals(group.target(member.memberId()))) {
                write(RecordTypes.TARGET, member.memberId(), target);
            }
        }
        write(RecordTypes.TARGETS_COMPLETE, "", run.epoch());
        context.rebalanced();
    }

    /** Removes members and releases their partitions. */
    public void remove(List<Member> removed) {
        removed.forEach(this::removeMemberRecords);
        onMembersRemoved();
        bumpEpoch();
        if (group.isEmpty()) {
            write(RecordTypes.TARGETS_COMPLETE, "", group.epoch());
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
        write(RecordTypes.ASSIGNMENT, id, null);
        if (group.hasTarget(id)) {
            write(RecordTypes.TARGET, id, null);
        }
        write(RecordTypes.SUBSCRIPTION, id, null);
    }
}
