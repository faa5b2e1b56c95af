package io.braid.broker.group.decision;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.ClassicResponses;
import io.braid.broker.group.ClassicState;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.record.ClassicProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes JoinGroup: a new member joins, or an existing one rejoins for the next generation. The response waits for
 * the rebalance, unless the join does not require one.
 */
public final class JoinGroup extends GroupCall<JoinGroupRequestData, JoinGroupResponseData> {
    /** The first version in which a new member must obtain its id before it joins (KIP-394). */
    private static final int MEMBER_ID_REQUIRED_VERSION = 4;

    /** The maximum time that a new member waits for its first generation, as in Kafka. */
    private static final int NEW_MEMBER_SESSION_MS = 5 * 60_000;

    private final RequestInfo from;
    private final GroupConfig config;
    private final List<ClassicProtocol> protocols;

    public JoinGroup(
            JoinGroupRequestData request, RequestInfo from, GroupConfig config, Reply<JoinGroupResponseData> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
        this.config = config;
        this.protocols = ClassicMember.protocolsOf(request.protocols());
    }

    @Override
    public void decide(DecisionContext context) {
        Optional<Group> known = context.group(groupId());
        if (groupId().isEmpty()) {
            fail(context, Errors.INVALID_GROUP_ID);
        } else if (request().sessionTimeoutMs() < config.minSessionTimeoutMs()
                || request().sessionTimeoutMs() > config.maxSessionTimeoutMs()) {
            fail(context, Errors.INVALID_SESSION_TIMEOUT);
        } else if (known.isEmpty() && !request().memberId().isEmpty()) {
            fail(context, Errors.UNKNOWN_MEMBER_ID);
        } else if (known.isPresent()
                && known.get() instanceof ConsumerGroup other
                && (!other.isEmpty() || other.usesQueues())) {
            context.respond(reply(), other.classicJoin(context, request(), from));
        } else {
            known.filter(ConsumerGroup.class::isInstance).ifPresent(group -> group.remove(context));
            ClassicGroup group = context.state().classicFor(groupId());
            join(context, group, known.filter(ClassicGroup.class::isInstance).isEmpty());
            group.discardIfUnused(context);
        }
    }

    private void join(DecisionContext context, ClassicGroup group, boolean newGroup) {
        String memberId = request().memberId();
        String instanceId = instanceId();
        if (!hasRoom(group)) {
            context.respond(reply(), ClassicResponses.joinFailed("", Errors.GROUP_MAX_SIZE_REACHED));
        } else if (!supportsProtocols(group)) {
            fail(context, Errors.INCONSISTENT_GROUP_PROTOCOL);
        } else if (!hasMemory(context, group, newGroup)) {
            fail(context, Errors.GROUP_MAX_SIZE_REACHED);
        } else if (memberId.isEmpty() && !instanceId.isEmpty()) {
            joinStatic(context, group, instanceId);
        } else if (memberId.isEmpty()) {
            joinNew(context, group);
        } else if (instanceId.isEmpty() && group.pending().remove(memberId)) {
            add(context, group, new ClassicMember(memberId, instanceId));
        } else {
            Errors error = group.checkMember(memberId, instanceId);
            if (error == Errors.NONE) {
                rejoin(context, group, group.member(memberId).orElseThrow());
            } else {
                fail(context, error);
            }
        }
    }

    private void joinNew(DecisionContext context, ClassicGroup group) {
        String memberId = context.newMemberId(from.clientId());
        if (from.version() < MEMBER_ID_REQUIRED_VERSION) {
            add(context, group, new ClassicMember(memberId, ""));
        } else if (group.pending().isFull()) {
            fail(context, Errors.GROUP_MAX_SIZE_REACHED);
        } else {
            group.pending().add(memberId, context.nowMs() + request().sessionTimeoutMs());
            context.respond(reply(), ClassicResponses.joinFailed(memberId, Errors.MEMBER_ID_REQUIRED));
        }
    }

    private void joinStatic(DecisionContext context, ClassicGroup group, String instanceId) {
        ClassicMember now = new ClassicMember(context.newMemberId(instanceId), instanceId);
        Optional<ClassicMember> before = group.memberOfInstance(instanceId);
        if (before.isEmpty()) {
            add(context, group, now);
        } else {
            replace(context, group, before.get(), now);
        }
    }

    private void add(DecisionContext context, ClassicGroup group, ClassicMember member) {
        if (group.members().isEmpty()) {
            group.protocolType(request().protocolType());
        }
        updateMember(member);
        member.isNew(true);
        member.joining(reply());
        group.put(member);
        if (group.leader().isEmpty()) {
            group.leader(member.memberId());
        }
        group.renewSession(member, context.nowMs(), NEW_MEMBER_SESSION_MS);
        group.rebalance().onAdded();
        group.rebalance().prepare(context);
    }

    /**
     * Replaces a static member with its restarted instance. A stable group does not rebalance (KIP-345), and a leader
     * is told to skip the assignment (KIP-814), unless there are {@code UnassignedPartitions}.
     */
    private void replace(DecisionContext context, ClassicGroup group, ClassicMember before, ClassicMember now) {
        boolean led = group.leader().equals(before.memberId());
        group.rebalance().failWaiting(context, before, Errors.FENCED_INSTANCE_ID);
        updateMember(now);
        now.assignment(before.assignment());
        group.rebalance().replaced(before, now);
        group.replace(before, now);
        group.renewSession(now, context.nowMs());
        if (led) {
            group.unassigned().onLeaderRestarted(context.nowMs());
        }
        if (group.state() == ClassicState.STABLE
                && group.rebalance().selectProtocol(context.image()).equals(group.protocol())
                && !group.unassigned().check(context)) {
            context.write(group.record(context.nowMs()));
            context.respond(reply(), replaced(group, now, led ? before.memberId() : group.leader(), led));
        } else {
            now.joining(reply());
            group.rebalance().prepare(context);
        }
    }

    private JoinGroupResponseData replaced(ClassicGroup group, ClassicMember now, String leaderBefore, boolean leads) {
        JoinGroupResponseData response = group.rebalance().joinResponse(now);
        return from.version() >= 9
                ? response.setSkipAssignment(leads)
                : response.setMembers(List.of()).setLeader(leaderBefore); // a non-leader does not compute an assignment
    }

    private void rejoin(DecisionContext context, ClassicGroup group, ClassicMember member) {
        boolean same = member.protocols().equals(protocols);
        boolean noRebalance = (group.state() == ClassicState.COMPLETING && same)
                || (group.state() == ClassicState.STABLE
                        && same
                        && !group.leader().equals(member.memberId()));
        if (noRebalance) {
            // The member lost the response, or rejoined unnecessarily.
            group.renewSession(member, context.nowMs());
            context.respond(reply(), group.rebalance().joinResponse(member));
            return;
        }
        group.change(member, this::updateMember);
        if (member.isJoining()) {
            context.respond(
                    member.takeJoining(), ClassicResponses.joinFailed(member.memberId(), Errors.REBALANCE_IN_PROGRESS));
        }
        member.joining(reply());
        group.rebalance().prepare(context);
    }

    /** Returns the member that the request names, by its member id or its instance id. */
    private Optional<ClassicMember> known(ClassicGroup group) {
        return group.member(request().memberId()).or(() -> group.memberOfInstance(instanceId()));
    }

    private boolean hasRoom(ClassicGroup group) {
        Optional<ClassicMember> known = known(group);
        if (group.state() == ClassicState.PREPARING) {
            // Members that have not rejoined may be dead, so they do not count toward the limit.
            return known.filter(ClassicMember::isJoining).isPresent()
                    || group.members().stream().filter(ClassicMember::isJoining).count() < config.maxSize();
        }
        return known.isPresent() || group.members().size() < config.maxSize();
    }

    private boolean hasMemory(DecisionContext context, ClassicGroup group, boolean newGroup) {
        Optional<ClassicMember> known = known(group);
        String memberId = known.map(ClassicMember::memberId)
                .orElseGet(() -> instanceId().isEmpty() ? from.clientId() : instanceId());
        long moreBytes = ClassicMember.bytesOf(memberId, instanceId(), from.clientId(), from.clientHost(), protocols);
        if (known.isPresent()) {
            return context.admits(
                    groupId(), from.user(), moreBytes - known.get().bytes(), Growth.EXISTING);
        }
        if (newGroup) {
            moreBytes += group.bytes() + CoordinatorFootprint.of(request().protocolType());
        }
        return context.admits(groupId(), from.user(), moreBytes, Growth.NEW);
    }

    /** Returns whether the joining member shares a protocol with all other members. */
    private boolean supportsProtocols(ClassicGroup group) {
        if (request().protocolType().isEmpty() || protocols.isEmpty()) {
            return false;
        }
        List<ClassicMember> others = group.members().stream()
                .filter(member -> !member.memberId().equals(request().memberId())
                        && (instanceId().isEmpty() || !member.instanceId().equals(instanceId())))
                .toList();
        if (others.isEmpty()) {
            return group.members().isEmpty()
                    || group.protocolType().equals(request().protocolType());
        }
        return group.protocolType().equals(request().protocolType())
                && protocols.stream()
                        .map(ClassicProtocol::name)
                        .anyMatch(name -> others.stream()
                                .allMatch(member -> member.metadata(name).isPresent()));
    }

    private void updateMember(ClassicMember member) {
        int sessionMs = request().sessionTimeoutMs();
        int rebalanceMs =
                request().rebalanceTimeoutMs() < 0 ? sessionMs : request().rebalanceTimeoutMs();
        member.update(from.clientId(), from.clientHost(), rebalanceMs, sessionMs, protocols);
    }

    private String instanceId() {
        return Objects.requireNonNullElse(request().groupInstanceId(), "");
    }

    private void fail(DecisionContext context, Errors error) {
        context.respond(reply(), ClassicResponses.joinFailed(request().memberId(), error));
    }
}
