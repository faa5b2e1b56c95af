package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.assignment.PartitionSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * The heartbeat steps that every {@link AssignedGroup} has: joining, static membership (KIP-345), fencing, leaving
 * and timeouts. Used for one heartbeat, on the core's thread.
 */
public final class Membership {
    /** The error for a member or group that does not fit in memory. */
    public static final ApiError OUT_OF_MEMORY = new ApiError(Errors.GROUP_MAX_SIZE_REACHED, MemoryAccount.EXHAUSTED);

    /** The heartbeat interval of a member that waits for other members or for the coordinator. */
    private static final int WAITING_INTERVAL_MS = 500;

    private final Rebalancer updater;
    private final AssignedGroup group;
    private final String memberId;
    private final String instanceId;

    /** @param instanceId the instance id in the request, or null */
    public Membership(Rebalancer updater, String memberId, String instanceId) {
        this.updater = updater;
        this.group = updater.group();
        this.memberId = memberId;
        this.instanceId = instanceId == null ? "" : instanceId;
    }

    /** Returns the member whose place a joining member takes, by instance id or member id, or null if there is none. */
    public Member predecessor() {
        Member staticMember = instanceId.isEmpty() ? null : group.memberOfInstance(instanceId);
        return staticMember != null ? staticMember : group.member(memberId);
    }

    /** Checks that the instance id is free and that the group has room. */
    public ApiError checkJoin() {
        Member predecessor = predecessor();
        if (predecessor == null && group.memberCount() >= group.limits().maxSize()) {
            return new ApiError(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "The " + group.protocolType() + " group has reached its maximum capacity of "
                            + group.limits().maxSize() + " members.");
        }
        if (predecessor != null
                && !predecessor.memberId().equals(memberId)
                && predecessor.epoch() != Member.STATIC_LEAVE_EPOCH
                && !predecessor.isClassic()) {
            return new ApiError(
                    Errors.UNRELEASED_INSTANCE_ID,
                    "Static member " + memberId + " with instance id " + instanceId
                            + " cannot join the group because the instance id is owned by member "
                            + predecessor.memberId() + ".");
        }
        return ApiError.NONE;
    }

    /** Lets a joining member inherit the assignment of its predecessor. Returns null if the member is new. */
    public Member rejoin() {
        Member predecessor = predecessor();
        if (predecessor != null && !predecessor.memberId().equals(memberId)) {
            return updater.replace(predecessor, memberId);
        }
        if (predecessor != null && predecessor.epoch() == Member.STATIC_LEAVE_EPOCH) {
            updater.writeAssignment(predecessor.inEpoch(0, 0, MemberState.STABLE, predecessor.assigned()));
        }
        return group.member(memberId);
    }

    /** Checks that the member id and the instance id belong to a current member. */
    public ApiError checkMember() {
        Errors error = group.checkMember(memberId, instanceId);
        return error == Errors.NONE
                ? ApiError.NONE
                : new ApiError(error, "Member " + memberId + " is not a member of group " + group.groupId() + ".");
    }

    /**
     * Accepts the current epoch. Also accepts the previous one, from a member that missed a response, if every
     * partition that the member reports is assigned to it or pending revocation.
     *
     * @param owned the partitions that the member reports, or null
     */
    public ApiError checkEpoch(int epoch, PartitionSet owned) {
        Member member = group.member(memberId);
        boolean valid = !member.isClassic()
                && member.epoch() != Member.STATIC_LEAVE_EPOCH
                && (epoch == member.epoch()
                        || (epoch == member.previousEpoch()
                                && owned != null
                                && member.held().containsAll(owned)));
        return valid
                ? ApiError.NONE
                : new ApiError(
                        Errors.FENCED_MEMBER_EPOCH,
                        "The " + group.protocolType() + " group member has epoch " + member.epoch() + ", not " + epoch
                                + ". The member must abandon all its partitions and rejoin.");
    }

    /** Removes the member or, for {@link Member#STATIC_LEAVE_EPOCH}, reserves its assignment for one session timeout. */
    public ApiError leave(int epoch) {
        ApiError error = checkMember();
        if (error.isFailure()) {
            return error;
        }
        Member member = group.member(memberId);
        if (epoch == Member.LEAVE_EPOCH) {
            updater.remove(List.of(member));
        } else {
            updater.refresh();
            updater.writeAssignment(
                    member.inEpoch(Member.STATIC_LEAVE_EPOCH, member.epoch(), MemberState.STABLE, member.assigned()));
            group.deadlines().endRebalance(memberId);
            renewSession();
        }
        return ApiError.NONE;
    }

    /** Renews the session, and runs the rebalance timeout while the member has partitions to revoke. */
    public void renewDeadlines(Member before, Member now) {
        renewSession();
        if (now.state() != MemberState.UNREVOKED_PARTITIONS
                || before.state() != MemberState.UNREVOKED_PARTITIONS
                || !before.pendingRevocation().equals(now.pendingRevocation())) {
            group.deadlines().endRebalance(memberId);
        }
        if (now.state() == MemberState.UNREVOKED_PARTITIONS) {
            updater.startRebalance(now);
        }
    }

    /** Renews the session, and runs the rebalance timeout because the group waits for the member. */
    public void awaitAcknowledgment(Member member) {
        renewSession();
        updater.startRebalance(member);
    }

    private void renewSession() {
        int timeoutMs = group.transientState().settings.sessionTimeoutMs();
        group.deadlines().renewSession(memberId, updater.context().nowMs() + timeoutMs);
    }

    /** Returns whether the member waits for other members or for the assignor. */
    public boolean isWaiting() {
        return group.member(memberId).state() == MemberState.UNRELEASED_PARTITIONS
                || group.epoch() > group.assignmentEpoch();
    }

    /** Returns the heartbeat interval, which is short for a waiting member. */
    public int intervalMs(boolean waiting) {
        int interval = group.transientState().settings.heartbeatIntervalMs();
        return waiting ? Math.min(interval, WAITING_INTERVAL_MS) : interval;
    }
}
