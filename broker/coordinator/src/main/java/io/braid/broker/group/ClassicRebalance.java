package io.braid.broker.group;

import io.braid.broker.group.record.ClassicProtocol;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves a classic group from one generation to the next. Members rejoin, or are dropped after the rebalance timeout.
 * The group then waits for the leader's assignment, and removes members that do not sync in time.
 *
 * <p>The first rebalance of an empty group waits {@code group.initial.rebalance.delay.ms} for more members. The delay
 * repeats as long as members keep arriving, up to the rebalance timeout. Owned by the group.
 */
public final class ClassicRebalance {
    private final ClassicGroup group;
    private final int initialDelayMs;

    private long joinEndMs = Group.NEVER;
    private long syncEndMs = Group.NEVER;
    private final Set<String> notSynced = new HashSet<>();

    private boolean initial;
    private boolean newMemberAdded;
    private long initialLeftMs;

    ClassicRebalance(ClassicGroup group, int initialDelayMs) {
        this.group = group;
        this.initialDelayMs = initialDelayMs;
    }

    long nextDeadlineMs() {
        return Math.min(joinEndMs, syncEndMs);
    }

    /** Starts a rebalance unless one is already being prepared, and completes it if all members have joined. */
    public void prepare(DecisionContext context) {
        if (group.state() == ClassicState.PREPARING) {
            completeIfAllJoined(context);
            return;
        }
        initial = group.state() == ClassicState.EMPTY;
        for (ClassicMember member : group.members()) {
            if (member.isSyncing()) {
                failSync(context, member, Errors.REBALANCE_IN_PROGRESS);
                group.renewSession(member, context.nowMs());
            }
        }
        notSynced.clear();
        syncEndMs = Group.NEVER;
        group.state(ClassicState.PREPARING);
        if (initial) {
            newMemberAdded = false;
            initialLeftMs = Math.max(0, rebalanceTimeoutMs() - initialDelayMs);
            joinEndMs = context.nowMs() + initialDelayMs;
            onJoinEnd(context);
        } else {
            joinEndMs = context.nowMs() + rebalanceTimeoutMs();
            completeIfAllJoined(context);
            onJoinEnd(context); // without members the timeout is zero, even if member ids are pending
        }
    }

    public void onAdded() {
        newMemberAdded |= initial && group.state() == ClassicState.PREPARING;
    }

    public void completeIfAllJoined(DecisionContext context) {
        if (group.state() == ClassicState.PREPARING
                && !initial
                && group.pending().isEmpty()
                && group.members().stream().allMatch(ClassicMember::isJoining)) {
            complete(context);
        }
    }

    /** Processes the join and sync timeouts. */
    void onDeadline(DecisionContext context) {
        onJoinEnd(context);
        if (syncEndMs <= context.nowMs()) {
            onSyncEnd(context);
        }
    }

    private void onJoinEnd(DecisionContext context) {
        if (joinEndMs > context.nowMs()) {
            return;
        }
        if (initial && newMemberAdded && initialLeftMs > 0) {
            newMemberAdded = false;
            long delayMs = Math.min(initialDelayMs, initialLeftMs);
            initialLeftMs -= delayMs;
            joinEndMs = context.nowMs() + delayMs;
        } else {
            complete(context);
        }
    }

    private void complete(DecisionContext context) {
        initial = false;
        for (ClassicMember member : List.copyOf(group.members())) {
            if (!member.isJoining() && !member.isStatic()) {
                group.removeMember(member);
            }
        }
        if (!group.members().isEmpty() && !electLeader()) {
            joinEndMs = context.nowMs() + rebalanceTimeoutMs(); // only static members remain, and none has rejoined
            return;
        }
        joinEndMs = Group.NEVER;
        context.rebalanced();
        if (group.members().isEmpty()) {
            group.startGeneration("");
            group.leader("");
            context.write(group.record(context.nowMs()));
            return;
        }
        group.startGeneration(selectProtocol(context.image()));
        group.unassigned().onGeneration(context.image());
        group.state(ClassicState.COMPLETING);
        syncEndMs = context.nowMs() + rebalanceTimeoutMs();
        for (ClassicMember member : group.members()) {
            member.assignment(ClassicMember.EMPTY_BYTES);
            member.isNew(false);
            notSynced.add(member.memberId());
            if (member.isJoining()) {
                context.respond(member.takeJoining(), joinResponse(member));
            }
            group.renewSession(member, context.nowMs());
        }
    }

    /** Ensures that the leader is a member that has rejoined. Returns false if no member has. */
    private boolean electLeader() {
        if (group.member(group.leader()).filter(ClassicMember::isJoining).isPresent()) {
            return true;
        }
        for (ClassicMember member : group.members()) {
            if (member.isJoining()) {
                group.leader(member.memberId());
                return true;
            }
        }
        return false;
    }

    /**
     * Selects the protocol by vote: each member votes for its first protocol that all members support. Ties go to the
     * first member's preference. {@link SingleMemberProtocol} describes an exception.
     */
    public String selectProtocol(ClusterImage image) {
        Map<String, Integer> votes = new LinkedHashMap<>();
        for (ClassicMember member : group.members()) {
            for (ClassicProtocol protocol : member.protocols()) {
                if (allSupport(protocol.name())) {
                    votes.merge(protocol.name(), 1, Integer::sum);
                    break;
                }
            }
        }
        String chosen = "";
        for (Map.Entry<String, Integer> vote : votes.entrySet()) {
            if (chosen.isEmpty() || vote.getValue() > votes.get(chosen)) {
                chosen = vote.getKey();
            }
        }
        return SingleMemberProtocol.protocol(group, chosen, image);
    }

    private boolean allSupport(String protocol) {
        return group.members().stream()
                .allMatch(member -> member.metadata(protocol).isPresent());
    }

    /** Builds a member's JoinGroup response for the current generation. Only the leader receives the member list. */
    public JoinGroupResponseData joinResponse(ClassicMember member) {
        boolean leads = group.leader().equals(member.memberId());
        return new JoinGroupResponseData()
                .setMembers(leads ? responseMembers() : List.of())
                .setMemberId(member.memberId())
                .setGenerationId(group.generation())
                .setProtocolName(group.protocol())
                .setProtocolType(group.protocolType())
                .setLeader(group.leader());
    }

    List<JoinGroupResponseMember> responseMembers() {
        List<JoinGroupResponseMember> rows = new ArrayList<>();
        for (ClassicMember member : group.members()) {
            rows.add(new JoinGroupResponseMember()
                    .setMemberId(member.memberId())
                    .setGroupInstanceId(member.isStatic() ? member.instanceId() : null)
                    .setMetadata(member.metadata(group.protocol()).orElse(ClassicMember.EMPTY_BYTES)));
        }
        return rows;
    }

    /** Records that the member no longer needs to sync. */
    public void onSynced(ClassicMember member) {
        notSynced.remove(member.memberId());
        if (notSynced.isEmpty()) {
            syncEndMs = Group.NEVER;
        }
    }

    private void onSyncEnd(DecisionContext context) {
        syncEndMs = Group.NEVER;
        List<ClassicMember> late = group.members().stream()
                .filter(member -> notSynced.contains(member.memberId()))
                .toList();
        notSynced.clear();
        if (!late.isEmpty()) {
            late.forEach(group::removeMember);
            prepare(context);
        }
    }

    /** Removes a member and starts a rebalance. */
    public void remove(DecisionContext context, ClassicMember member) {
        failWaiting(context, member, Errors.UNKNOWN_MEMBER_ID);
        group.removeMember(member);
        onSynced(member);
        prepare(context);
    }

    /** Transfers a pending sync from a fenced static member to its replacement (KIP-345). */
    public void replaced(ClassicMember before, ClassicMember after) {
        if (notSynced.remove(before.memberId())) {
            notSynced.add(after.memberId());
        }
    }

    /** Fails the member's pending JoinGroup or SyncGroup request, if any. */
    public void failWaiting(DecisionContext context, ClassicMember member, Errors error) {
        if (member.isJoining()) {
            context.respond(member.takeJoining(), ClassicResponses.joinFailed(member.memberId(), error));
        }
        failSync(context, member, error);
    }

    private static void failSync(DecisionContext context, ClassicMember member, Errors error) {
        if (member.isSyncing()) {
            context.respond(member.takeSyncing(), new SyncGroupResponseData().setErrorCode(error.code()));
        }
    }

    private int rebalanceTimeoutMs() {
        return group.members().stream()
                .mapToInt(ClassicMember::rebalanceTimeoutMs)
                .max()
                .orElse(0);
    }
}
