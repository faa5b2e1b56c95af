package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.assignment.PartitionList;
import io.braid.broker.group.assignment.PartitionRanges;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.ConsumerRecord.Reconciled;
import io.braid.broker.group.consumer.ConsumerRecord.Subscribed;
import io.braid.broker.group.consumer.ConsumerRecord.Targeted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes one ConsumerGroupHeartbeat (KIP-848), with which a member joins, leaves, reports its partitions and
 * receives its assignment. If neither the member nor the group has a change to report, the heartbeat touches neither
 * the assignments nor the log.
 */
final class ConsumerHeartbeat {
    /** The heartbeat interval of a member that waits for other members or for the assignor. */
    private static final int WAITING_INTERVAL_MS = 500;

    private final GroupUpdater updater;
    private final ServerAssignedGroup group;
    private final ConsumerGroupHeartbeatRequestData request;
    private final RequestInfo from;
    private final String memberId;

    private ConsumerHeartbeat(
            GroupUpdater updater, ConsumerGroupHeartbeatRequestData request, RequestInfo from, String memberId) {
        this.updater = updater;
        this.group = updater.group();
        this.request = request;
        this.from = from;
        this.memberId = memberId;
    }

    /** Processes a request that passed {@link HeartbeatCheck}. */
    static ConsumerGroupHeartbeatResponseData decide(
            GroupUpdater updater, ConsumerGroupHeartbeatRequestData request, RequestInfo from) {
        String memberId =
                request.memberId().isEmpty() ? updater.context().newUuid().toString() : request.memberId();
        ConsumerHeartbeat heartbeat = new ConsumerHeartbeat(updater, request, from, memberId);
        if (request.memberEpoch() < 0) {
            return heartbeat.leave();
        }
        return request.memberEpoch() == 0 ? heartbeat.join() : heartbeat.heartbeat();
    }

    static ConsumerGroupHeartbeatResponseData errorResponse(Errors error, String message) {
        return new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    static ConsumerGroupHeartbeatResponseData outOfMemory() {
        return errorResponse(Errors.GROUP_MAX_SIZE_REACHED, MemoryAccount.EXHAUSTED);
    }

    /** Returns the estimated heap usage of the group that a joining member would create. */
    static long bytesOfNewGroup(ConsumerGroupHeartbeatRequestData request, RequestInfo from) {
        return GroupFootprint.ofNewGroup(
                request.groupId(), request.memberId(), merge(request, from, MemberSubscription.NONE));
    }

    private ConsumerGroupHeartbeatResponseData join() {
        String instanceId = request.instanceId() == null ? "" : request.instanceId();
        Member present = group.member(memberId);
        Member staticMember = instanceId.isEmpty() ? null : group.memberOfInstance(instanceId);
        if (staticMember != null && !staticMember.memberId().equals(memberId)) {
            if (staticMember.epoch() != Member.STATIC_LEAVE_EPOCH && !staticMember.isClassic()) {
                return errorResponse(
                        Errors.UNRELEASED_INSTANCE_ID,
                        "Static member " + memberId + " with instance id " + instanceId
                                + " cannot join the group because the instance id is owned by member "
                                + staticMember.memberId() + ".");
            }
        } else if (present == null && group.memberCount() >= group.config().maxSize()) {
            return errorResponse(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "The consumer group has reached its maximum capacity of "
                            + group.config().maxSize() + " members.");
        }
        PartitionSet owned = PartitionSet.EMPTY;
        MemberSubscription updated = merge(request, from, MemberSubscription.NONE);
        if (!updater.admits(staticMember != null ? staticMember : present, memberId, updated, from.user())) {
            return outOfMemory();
        }
        if (staticMember != null && !staticMember.memberId().equals(memberId)) {
            present = replace(staticMember);
        } else if (present != null && present.epoch() == Member.STATIC_LEAVE_EPOCH) {
            present = rejoined(present);
        }
        Member before = present == null ? Member.joining(memberId, MemberSubscription.NONE) : present;
        return response(before, update(before, present == null, updated, owned), true);
    }

    private ConsumerGroupHeartbeatResponseData heartbeat() {
        Member member = group.member(memberId);
        Errors error = group.checkMember(memberId, request.instanceId());
        if (error != Errors.NONE || member == null) {
            return errorResponse(
                    error == Errors.NONE ? Errors.UNKNOWN_MEMBER_ID : error,
                    "Member " + memberId + " is not a member of group " + group.groupId() + ".");
        }
        PartitionSet owned;
        try {
            owned = owned();
        } catch (IllegalArgumentException e) {
            return errorResponse(Errors.INVALID_REQUEST, "TopicPartitions has an invalid partition.");
        }
        if (!hasValidEpoch(member, owned)) {
            return errorResponse(
                    Errors.FENCED_MEMBER_EPOCH,
                    "The consumer group member has epoch " + member.epoch() + ", not " + request.memberEpoch()
                            + ". The member must abandon all its partitions and rejoin.");
        }
        MemberSubscription updated = merge(request, from, member.subscription());
        if (!updater.admits(member, memberId, updated, from.user())) {
            return outOfMemory();
        }
        if (group.transientState().tooLarge.contains(updated.regex())
                && group.regexTopics(updated.regex()).isEmpty()) {
            updater.refresh(); // resolves the expression again if the metadata has changed
            return outOfMemory();
        }
        boolean full = request.rebalanceTimeoutMs() >= 0
                && (request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null)
                && owned != null;
        return response(member, update(member, false, updated, owned), full);
    }

    private ConsumerGroupHeartbeatResponseData leave() {
        Errors error = group.checkMember(memberId, request.instanceId());
        Member member = group.member(memberId);
        if (error != Errors.NONE || member == null) {
            return errorResponse(
                    error == Errors.NONE ? Errors.UNKNOWN_MEMBER_ID : error,
                    "Member " + memberId + " is not a member of group " + group.groupId() + ".");
        }
        if (request.memberEpoch() == Member.LEAVE_EPOCH) {
            updater.remove(List.of(member));
        } else {
            updater.refresh();
            updater.write(new Reconciled(
                    group.groupId(),
                    memberId,
                    Member.STATIC_LEAVE_EPOCH,
                    member.epoch(),
                    MemberState.STABLE,
                    member.assigned(),
                    PartitionSet.EMPTY));
            group.deadlines().endRebalance(memberId);
            group.deadlines()
                    .renewSession(memberId, updater.context().nowMs() + group.transientState().sessionTimeoutMs);
        }
        return new ConsumerGroupHeartbeatResponseData().setMemberId(memberId).setMemberEpoch(request.memberEpoch());
    }

    /**
     * Accepts the current epoch. Also accepts the previous one, from a member that missed a response, if every
     * partition that the member reports is assigned to it or pending revocation.
     */
    private boolean hasValidEpoch(Member member, PartitionSet owned) {
        int epoch = request.memberEpoch();
        if (member.isClassic() || member.epoch() == Member.STATIC_LEAVE_EPOCH) {
            return false;
        }
        return epoch == member.epoch() || (epoch == member.previousEpoch() && owned != null && member.holds(owned));
    }

    /** Replaces a static member with its new incarnation, which inherits the assignment (KIP-345). */
    private Member replace(Member staticMember) {
        PartitionSet target = group.target(staticMember.memberId());
        updater.removeMemberRecords(staticMember);
        updater.write(new Subscribed(group.groupId(), memberId, staticMember.subscription()));
        updater.write(new Targeted(group.groupId(), memberId, target));
        Member back = Member.joining(memberId, staticMember.subscription());
        updater.write(Reconciled.of(group.groupId(), rejoined(back, staticMember.assigned())));
        return group.member(memberId);
    }

    private Member rejoined(Member member) {
        updater.write(Reconciled.of(group.groupId(), rejoined(member, member.assigned())));
        return group.member(memberId);
    }

    private static Member rejoined(Member member, PartitionSet assigned) {
        return new Member(
                member.memberId(), member.subscription(), 0, 0, MemberState.STABLE, assigned, PartitionSet.EMPTY);
    }

    /**
     * Stores the member's subscription, updates the group epoch and target assignment, and reconciles the member by one
     * step.
     */
    private Member update(Member before, boolean isNew, MemberSubscription updated, PartitionSet owned) {
        String assignor = group.assignor();
        boolean otherTopics = !updated.sameTopics(before.subscription());
        if (isNew || !updated.equals(before.subscription())) {
            updater.write(new Subscribed(group.groupId(), memberId, updated));
        }
        if (otherTopics) {
            updater.removeUnusedRegexes();
        }
        group.regexSubscribers().onHeartbeat(memberId, updated.regex(), from.topics());
        int epoch = group.epoch();
        updater.refresh();
        boolean changed = isNew || otherTopics || !assignor.equals(group.assignor());
        if (changed && epoch == group.epoch()) {
            updater.bumpEpoch();
        }
        updater.resolveRegexes();
        updater.assign();
        Member now = updater.reconcile(group.member(memberId), owned, otherTopics);
        long nowMs = updater.context().nowMs();
        group.deadlines().renewSession(memberId, nowMs + group.transientState().sessionTimeoutMs);
        if (now.state() == MemberState.UNREVOKED_PARTITIONS) {
            if (before.state() != MemberState.UNREVOKED_PARTITIONS
                    || !before.pendingRevocation().equals(now.pendingRevocation())) {
                group.deadlines().endRebalance(memberId);
            }
            group.deadlines().startRebalance(memberId, nowMs + updated.rebalanceTimeoutMs());
        } else if (before.state() == MemberState.UNREVOKED_PARTITIONS || before.isClassic()) {
            group.deadlines().endRebalance(memberId);
        }
        return now;
    }

    private ConsumerGroupHeartbeatResponseData response(Member before, Member now, boolean full) {
        ConsumerGroupHeartbeatResponseData response = new ConsumerGroupHeartbeatResponseData()
                .setMemberId(memberId)
                .setMemberEpoch(now.epoch())
                .setHeartbeatIntervalMs(intervalMs(now));
        if (full || !now.assigned().equals(before.assigned())) {
            Assignment assignment = new Assignment();
            now.assigned().forEach((topic, ranges) -> assignment
                    .topicPartitions()
                    .add(new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                            .setTopicId(topic)
                            .setPartitions(new PartitionList(ranges))));
            response.setAssignment(assignment);
        }
        return response;
    }

    private int intervalMs(Member member) {
        int interval = group.transientState().heartbeatIntervalMs;
        boolean waits = member.state() == MemberState.UNRELEASED_PARTITIONS
                || group.epoch() > group.assignmentEpoch()
                || (group.transientState().resolving
                        && group.regexTopics(member.subscription().regex()) == null);
        return waits ? Math.min(interval, WAITING_INTERVAL_MS) : interval;
    }

    /** Merges the fields that the request sets into the known subscription. Returns the same object if it sets none. */
    private static MemberSubscription merge(
            ConsumerGroupHeartbeatRequestData request, RequestInfo from, MemberSubscription known) {
        boolean nothing = request.instanceId() == null
                && request.rackId() == null
                && request.rebalanceTimeoutMs() < 0
                && request.subscribedTopicNames() == null
                && request.subscribedTopicRegex() == null
                && request.serverAssignor() == null
                && known.classic().isEmpty()
                && known.clientId().equals(from.clientId())
                && known.clientHost().equals(from.clientHost());
        if (nothing) {
            return known;
        }
        return new MemberSubscription(
                either(request.instanceId(), known.instanceId()),
                either(request.rackId(), known.rackId()),
                from.clientId(),
                from.clientHost(),
                request.rebalanceTimeoutMs() < 0 ? known.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
                request.subscribedTopicNames() == null
                        ? known.topics()
                        : List.copyOf(new TreeSet<>(request.subscribedTopicNames())),
                either(request.subscribedTopicRegex(), known.regex()),
                either(request.serverAssignor(), known.assignor()),
                Optional.empty());
    }

    private static String either(String updated, String known) {
        return updated == null ? known : updated;
    }

    /** Returns the partitions that the member reports as owned, or null if the request omits them. */
    private PartitionSet owned() {
        if (request.topicPartitions() == null) {
            return null;
        }
        Map<Uuid, PartitionRanges> owned = new TreeMap<>();
        for (ConsumerGroupHeartbeatRequestData.TopicPartitions topic : new ArrayList<>(request.topicPartitions())) {
            int[] partitions = topic.partitions().stream().mapToInt(p -> p).toArray();
            owned.merge(topic.topicId(), PartitionRanges.ofPartitions(partitions), PartitionRanges::plus);
        }
        return PartitionSet.of(owned);
    }
}
