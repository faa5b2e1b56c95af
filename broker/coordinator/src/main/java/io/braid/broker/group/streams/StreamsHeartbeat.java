package io.braid.broker.group.streams;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.GroupFootprint;
import io.braid.broker.group.consumer.Member;
import io.braid.broker.group.consumer.MemberSubscription;
import io.braid.broker.group.consumer.Membership;
import io.braid.protocol.scan.RangeSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Processes one StreamsGroupHeartbeat, with which a member joins, leaves, reports its tasks and receives its
 * assignment. Used once, on the core's thread.
 */
final class StreamsHeartbeat {
    private static final int MAX_CLIENT_LENGTH = 200;

    private final StreamsGroup group;
    private final DecisionContext context;
    private final StreamsUpdater updater;
    private final StreamsGroupHeartbeatRequestData request;
    private final StreamsTopology topology;
    private final RequestInfo from;
    private final String memberId;
    private final Membership membership;

    StreamsHeartbeat(StreamsGroup group, DecisionContext context, CheckedHeartbeat checked, RequestInfo from) {
        this.group = group;
        this.context = context;
        this.updater = group.updater(context);
        this.request = checked.request();
        this.topology = checked.topology();
        this.from = from;
        this.memberId = request.memberId();
        this.membership = new Membership(updater, memberId, request.instanceId());
    }

    /** Returns the estimated heap usage of the group that a joining member would create. */
    static long bytesOfNewGroup(CheckedHeartbeat checked, RequestInfo from) {
        StreamsGroupHeartbeatRequestData request = checked.request();
        return GroupFootprint.ofNewGroup(
                        request.groupId(), request.memberId(), merge(request, from, MemberSubscription.NONE))
                + StreamsGroup.GROUP_BYTES
                + checked.topology().bytes()
                + newInstance(request).bytes(request.groupId(), request.memberId());
    }

    StreamsGroupHeartbeatResponseData decide() {
        if (request.memberEpoch() < 0) {
            return leave();
        }
        return request.memberEpoch() == 0 ? join() : heartbeat();
    }

    private StreamsGroupHeartbeatResponseData join() {
        ApiError error = checkTopology();
        error = error.isFailure() ? error : membership.checkJoin();
        if (error.isFailure()) {
            return StreamsProtocol.errorResponse(error);
        }
        MemberSubscription subscription = merge(request, from, MemberSubscription.NONE);
        StreamsInstance instance = newInstance(request);
        Member predecessor = membership.predecessor();
        if (!admits(
                predecessor,
                subscription,
                instance,
                topology.bytes() - group.topology().bytes())) {
            return StreamsProtocol.errorResponse(Membership.OUT_OF_MEMORY);
        }
        if (group.isEmpty()) {
            updater.delayAssignment(group.config().initialDelayMsOf(context.image(), group.groupId()));
        }
        if (!topology.equals(group.topology())) {
            updater.write(StreamsRecordTypes.TOPOLOGY, "", topology);
        }
        boolean rebalance = predecessor == null || isOtherProcess(predecessor, instance);
        membership.rejoin();
        return update(subscription, instance, PartitionSet.EMPTY, rebalance);
    }

    /** Requires all members to run the same topology. An empty group accepts any. */
    private ApiError checkTopology() {
        if (group.isEmpty() || topology.equals(group.topology())) {
            return ApiError.NONE;
        }
        return new ApiError(
                topology.epoch() < group.topology().epoch() ? Errors.STREAMS_TOPOLOGY_FENCED : Errors.INVALID_REQUEST,
                "The members of group " + group.groupId()
                        + " run a different topology. Stop all instances, wait until the group"
                        + " is empty, and then start the new version.");
    }

    private StreamsGroupHeartbeatResponseData heartbeat() {
        ApiError error = membership.checkMember();
        if (error.isFailure()) {
            return StreamsProtocol.errorResponse(error);
        }
        PartitionSet owned;
        try {
            owned = owned();
        } catch (IllegalArgumentException e) {
            return StreamsProtocol.errorResponse(
                    new ApiError(Errors.INVALID_REQUEST, "The member reports a task that is not in the topology."));
        }
        // A member that missed a response may report a standby task that has become active.
        error = membership.checkEpoch(request.memberEpoch(), owned == null ? null : Tasks.actives(owned));
        if (error.isFailure()) {
            return StreamsProtocol.errorResponse(error);
        }
        Member member = group.member(memberId);
        MemberSubscription subscription = merge(request, from, member.subscription());
        StreamsInstance instance = group.instances().of(memberId).with(request);
        if (!admits(member, subscription, instance, 0)) {
            return StreamsProtocol.errorResponse(Membership.OUT_OF_MEMORY);
        }
        return update(subscription, instance, owned, isOtherProcess(member, instance));
    }

    private StreamsGroupHeartbeatResponseData leave() {
        ApiError error = membership.checkMember();
        if (error.isFailure()) {
            return StreamsProtocol.errorResponse(error);
        }
        noteShutdown();
        membership.leave(request.memberEpoch());
        return new StreamsGroupHeartbeatResponseData().setMemberId(memberId).setMemberEpoch(request.memberEpoch());
    }

    private StreamsGroupHeartbeatResponseData update(
            MemberSubscription subscription, StreamsInstance instance, PartitionSet owned, boolean rebalance) {
        updater.subscribe(memberId, subscription);
        if (!instance.equals(group.instances().all().get(memberId))) {
            updater.write(StreamsRecordTypes.INSTANCE, memberId, instance);
        }
        noteShutdown();
        updater.refresh(rebalance);
        updater.assign();
        Member before = group.member(memberId);
        if (owned != null) {
            updater.onReported(before, owned);
        }
        Member now = before;
        if (request.memberEpoch() != 0 && updater.awaitsAcknowledgment(before)) {
            membership.awaitAcknowledgment(before);
        } else {
            now = updater.reconcile(before, owned);
            membership.renewDeadlines(before, now);
        }
        // A report that differs from the assignment may follow a lost response.
        boolean sendTasks = request.memberEpoch() == 0
                || !now.assigned().equals(before.assigned())
                || (owned != null && !owned.equals(now.assigned()));
        return new HeartbeatResponseBuilder(group, context)
                .build(now, membership, sendTasks, request.endpointInformationEpoch());
    }

    private boolean admits(
            Member before, MemberSubscription subscription, StreamsInstance instance, long topologyBytes) {
        long instanceBytes = instance.bytes(group.groupId(), memberId)
                - (before == null ? 0 : group.instances().bytesOf(before.memberId()));
        return updater.admits(before, memberId, subscription, from.user(), topologyBytes + instanceBytes);
    }

    private boolean isOtherProcess(Member member, StreamsInstance instance) {
        return !instance.processId()
                .equals(group.instances().of(member.memberId()).processId());
    }

    private void noteShutdown() {
        if (request.shutdownApplication()) {
            String client = from.clientId() + from.clientHost();
            group.requestShutdown(client.substring(0, Math.min(client.length(), MAX_CLIENT_LENGTH)));
        }
    }

    /** Returns the instance of a joining member. Without a process id, the member is a process by itself. */
    private static StreamsInstance newInstance(StreamsGroupHeartbeatRequestData request) {
        return new StreamsInstance(request.memberId(), Optional.empty(), List.of()).with(request);
    }

    private static MemberSubscription merge(
            StreamsGroupHeartbeatRequestData request, RequestInfo from, MemberSubscription known) {
        return known.merge(
                from, request.instanceId(), request.rackId(), request.rebalanceTimeoutMs(), null, null, null);
    }

    /**
     * Returns the tasks that the member reports as owned, or null if the request omits them.
     *
     * @throws IllegalArgumentException if a subtopology or a partition is invalid
     */
    private PartitionSet owned() {
        if (request.activeTasks() == null) {
            return null;
        }
        Map<Uuid, RangeSet> owned = new HashMap<>();
        collect(request.activeTasks(), Tasks::active, owned);
        collect(request.standbyTasks(), Tasks::standby, owned);
        return PartitionSet.of(owned);
    }

    private void collect(List<TaskIds> reported, IntFunction<Uuid> role, Map<Uuid, RangeSet> owned) {
        for (TaskIds tasks : reported) {
            int subtopology = group.topology().indexOf(tasks.subtopologyId());
            int[] partitions =
                    tasks.partitions().stream().mapToInt(partition -> partition).toArray();
            if (subtopology < 0 || owned.put(role.apply(subtopology), RangeSet.ofPartitions(partitions)) != null) {
                throw new IllegalArgumentException("unknown or repeated subtopology");
            }
        }
    }
}
