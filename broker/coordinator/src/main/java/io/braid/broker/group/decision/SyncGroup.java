package io.braid.broker.group.decision;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.ClassicState;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.record.ClassicGroupChanged;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes SyncGroup: a member requests its assignment, and the leader supplies all assignments. The leader's request
 * writes the generation to the log and completes all waiting requests.
 */
public final class SyncGroup extends GroupCall<SyncGroupRequestData, SyncGroupResponseData> {
    /**
     * The maximum size of a group's record, including all member metadata and assignments. A segment accepts no larger
     * batch.
     */
    public static final int MAX_GROUP_BYTES = 8 << 20;

    private final RequestInfo from;

    public SyncGroup(SyncGroupRequestData request, RequestInfo from, Reply<SyncGroupResponseData> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
    }

    @Override
    public void decide(DecisionContext context) {
        Optional<Group> known = context.group(groupId());
        if (groupId().isEmpty()) {
            fail(context, Errors.INVALID_GROUP_ID);
        } else if (known.isEmpty()) {
            fail(context, Errors.UNKNOWN_MEMBER_ID);
        } else if (known.get() instanceof ConsumerGroup other) {
            context.respond(reply(), other.classicSync(context, request()));
        } else if (known.get() instanceof ClassicGroup group) {
            sync(context, group);
        }
    }

    private void sync(DecisionContext context, ClassicGroup group) {
        Errors error = check(group);
        if (error != Errors.NONE) {
            fail(context, error);
            return;
        }
        ClassicMember member = group.member(request().memberId()).orElseThrow();
        group.renewSession(member, context.nowMs());
        group.rebalance().onSynced(member);
        if (group.state() == ClassicState.STABLE) {
            context.respond(reply(), syncResponse(group, member));
            return;
        }
        member.syncing(reply());
        if (group.leader().equals(member.memberId())) {
            finish(context, group);
        }
    }

    private Errors check(ClassicGroup group) {
        Errors member = group.checkGeneration(
                request().memberId(), request().groupInstanceId(), request().generationId());
        if (member != Errors.NONE) {
            return member;
        }
        if (differs(request().protocolType(), group.protocolType())
                || differs(request().protocolName(), group.protocol())) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        return group.state() == ClassicState.PREPARING ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
    }

    /** Returns whether the request has the field (from version 5, KIP-559) and its value differs from the group's. */
    private static boolean differs(String requested, String expected) {
        return requested != null && !requested.equals(expected);
    }

    private void finish(DecisionContext context, ClassicGroup group) {
        Map<String, byte[]> given = new HashMap<>();
        for (SyncGroupRequestAssignment assignment : request().assignments()) {
            given.put(assignment.memberId(), assignment.assignment());
        }
        long bytes = 0;
        for (ClassicMember member : group.members()) {
            member.assignment(given.getOrDefault(member.memberId(), ClassicMember.EMPTY_BYTES));
            bytes += member.assignment().length
                    + member.metadata(group.protocol()).orElse(ClassicMember.EMPTY_BYTES).length;
        }
        ClassicGroupChanged record = group.record(context.nowMs());
        boolean tooLarge = bytes > MAX_GROUP_BYTES;
        if (tooLarge || !context.admits(groupId(), from.user(), group.growth(record), Growth.EXISTING)) {
            for (ClassicMember member : group.members()) {
                member.assignment(ClassicMember.EMPTY_BYTES);
                group.rebalance()
                        .failWaiting(
                                context,
                                member,
                                tooLarge ? Errors.UNKNOWN_SERVER_ERROR : Errors.GROUP_MAX_SIZE_REACHED);
                group.renewSession(member, context.nowMs());
            }
            group.rebalance().prepare(context);
            return;
        }
        context.write(record);
        for (ClassicMember member : group.members()) {
            if (member.isSyncing()) {
                group.renewSession(member, context.nowMs());
                context.respond(member.takeSyncing(), syncResponse(group, member));
            }
        }
    }

    private static SyncGroupResponseData syncResponse(ClassicGroup group, ClassicMember member) {
        return new SyncGroupResponseData()
                .setProtocolType(group.protocolType())
                .setProtocolName(group.protocol())
                .setAssignment(member.assignment());
    }

    private void fail(DecisionContext context, Errors error) {
        context.respond(reply(), new SyncGroupResponseData().setErrorCode(error.code()));
    }
}
