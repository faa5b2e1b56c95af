package io.braid.broker.group.consumer;

import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.ClassicResponses;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.MemberSubscription.Classic;
import io.braid.broker.group.record.ClassicProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves classic protocol members in a consumer group (KIP-848, "online migration"). Each member sees its member epoch
 * as the generation. Heartbeat returns REBALANCE_IN_PROGRESS when the member must reconcile, JoinGroup performs the
 * step, and SyncGroup returns the assignment. There is no leader, and no request waits for other members.
 */
record ClassicMembers(GroupUpdater updater, ServerAssignedGroup group, DecisionContext context) {
    private static final String CONSUMER = "consumer";

    /** The first version in which a new member must obtain its id before it joins (KIP-394). */
    private static final short MEMBER_ID_REQUIRED_VERSION = 4;

    ClassicMembers(ServerAssignedGroup group, DecisionContext context) {
        this(group.updater(context), group, context);
    }

    /**
     * Processes JoinGroup. Ignores subscribed topics that the member may not describe, because the assignment would
     * reveal their partitions.
     */
    JoinGroupResponseData join(JoinGroupRequestData request, RequestInfo from) {
        List<ClassicProtocol> protocols = ClassicMember.protocolsOf(request.protocols());
        String instanceId = Objects.requireNonNullElse(request.groupInstanceId(), "");
        Member present = instanceId.isEmpty() ? group.member(request.memberId()) : group.memberOfInstance(instanceId);
        Optional<ClassicConsumerCodec.Subscription> decoded = protocols.isEmpty()
                ? Optional.empty()
                : ClassicConsumerCodec.subscription(protocols.get(0).metadata(), context.image());
        if (!request.protocolType().equals(CONSUMER)
                || decoded.isEmpty()
                || !shareProtocol(request.memberId(), protocols)) {
            return ClassicResponses.joinFailed(request.memberId(), Errors.INCONSISTENT_GROUP_PROTOCOL);
        }
        if (protocols.stream().mapToLong(p -> p.metadata().length).sum() > HeartbeatCheck.MAX_SUBSCRIPTION_LENGTH) {
            return ClassicResponses.joinFailed(request.memberId(), Errors.INVALID_REQUEST);
        }
        if (!instanceId.isEmpty() && !request.memberId().isEmpty()) {
            Errors error = group.checkMember(request.memberId(), instanceId);
            if (error != Errors.NONE) {
                return ClassicResponses.joinFailed(request.memberId(), error);
            }
        }
        if (present == null && group.memberCount() >= group.config().maxSize()) {
            return ClassicResponses.joinFailed(request.memberId(), Errors.GROUP_MAX_SIZE_REACHED);
        }
        String memberId = request.memberId();
        if (memberId.isEmpty()) {
            memberId = context.newMemberId(instanceId.isEmpty() ? from.clientId() : instanceId);
            if (instanceId.isEmpty() && from.version() >= MEMBER_ID_REQUIRED_VERSION) {
                return ClassicResponses.joinFailed(memberId, Errors.MEMBER_ID_REQUIRED);
            }
        }
        MemberSubscription subscription = new MemberSubscription(
                instanceId,
                decoded.get().rackId(),
                from.clientId(),
                from.clientHost(),
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                decoded.get().topics().stream()
                        .filter(from.topics().describes())
                        .toList(),
                "",
                "",
                Optional.of(new Classic(request.sessionTimeoutMs(), protocols)));
        if (!updater.admits(present, memberId, subscription, from.user(), 0)) {
            return ClassicResponses.joinFailed(request.memberId(), Errors.GROUP_MAX_SIZE_REACHED);
        }
        if (present != null && request.memberId().isEmpty()) {
            present = updater.replace(present, memberId);
        }
        if (isLastConsumer(present)) {
            updater.write(RecordTypes.SUBSCRIPTION, memberId, subscription);
            ClassicConversion.downgrade(updater);
            // The member retries in the classic group.
            return ClassicResponses.joinFailed(request.memberId(), Errors.REBALANCE_IN_PROGRESS);
        }
        Member now = update(present, memberId, subscription, decoded.get().owned());
        return new JoinGroupResponseData()
                .setMemberId(memberId)
                .setGenerationId(now.epoch())
                .setProtocolType(CONSUMER)
                .setProtocolName(protocols.get(0).name())
                .setLeader("");
    }

    private Member update(Member present, String memberId, MemberSubscription subscription, PartitionSet owned) {
        boolean otherTopics = present == null || !subscription.sameTopics(present.subscription());
        String assignor = group.assignor();
        updater.subscribe(memberId, subscription);
        updater.removeUnusedRegexes();
        updater.refresh(otherTopics || !assignor.equals(group.assignor()));
        updater.assign();
        Member now = updater.reconcile(group.member(memberId), owned, otherTopics);
        renewSession(now);
        group.deadlines().endRebalance(memberId); // the join timeout ends and the sync timeout starts
        updater.startRebalance(now);
        return now;
    }

    /** Returns whether this is the last consumer protocol member and the group may downgrade. */
    private boolean isLastConsumer(Member present) {
        return present != null
                && !present.isClassic()
                && group.config().migration().downgrades()
                && group.subscriptions().classicMembers() == group.memberCount() - 1;
    }

    /** Returns whether all classic members share an assignor, which a downgrade requires. */
    private boolean shareProtocol(String memberId, List<ClassicProtocol> protocols) {
        Set<String> shared = protocols.stream().map(ClassicProtocol::name).collect(Collectors.toSet());
        for (Member member : group.members()) {
            if (!member.memberId().equals(memberId)) {
                member.subscription()
                        .classic()
                        .ifPresent(c -> shared.retainAll(c.protocols().stream()
                                .map(ClassicProtocol::name)
                                .toList()));
            }
        }
        return !shared.isEmpty();
    }

    SyncGroupResponseData sync(SyncGroupRequestData request) {
        Errors error = check(request.memberId(), request.groupInstanceId(), request.generationId());
        if (error == Errors.NONE && differs(request.protocolType(), CONSUMER)) {
            error = Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        Member member = group.member(request.memberId());
        if (error == Errors.NONE
                && member.state() != MemberState.UNREVOKED_PARTITIONS
                && member.epoch() != group.assignmentEpoch()) {
            error = Errors.REBALANCE_IN_PROGRESS;
        }
        if (error != Errors.NONE) {
            return new SyncGroupResponseData().setErrorCode(error.code());
        }
        ClassicProtocol protocol = classic(member).protocols().get(0);
        if (differs(request.protocolName(), protocol.name())) {
            return new SyncGroupResponseData().setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
        }
        renewSession(member);
        group.deadlines().endRebalance(member.memberId());
        if (member.state() == MemberState.UNREVOKED_PARTITIONS) {
            // The member receives the partitions that it may keep, revokes the rest, and rejoins unprompted.
            updater.startRebalance(member);
        }
        return new SyncGroupResponseData()
                .setProtocolType(CONSUMER)
                .setProtocolName(protocol.name())
                .setAssignment(
                        ClassicConsumerCodec.assignment(member.assigned(), protocol.metadata(), context.image()));
    }

    private static boolean differs(String subscription, String known) {
        return subscription != null && !subscription.equals(known);
    }

    Errors heartbeat(HeartbeatRequestData request) {
        Errors error = check(request.memberId(), request.groupInstanceId(), request.generationId());
        if (error == Errors.NONE) {
            updater.refresh();
            updater.assign();
            Member member = group.member(request.memberId());
            renewSession(member);
            if (mustRejoin(member)) {
                updater.startRebalance(member);
                error = Errors.REBALANCE_IN_PROGRESS;
            }
        }
        return error;
    }

    private boolean mustRejoin(Member member) {
        if (member.epoch() != group.assignmentEpoch() || member.state() == MemberState.UNREVOKED_PARTITIONS) {
            return true;
        }
        return member.state() == MemberState.UNRELEASED_PARTITIONS
                && !group.free(group.target(member.memberId()).minus(member.assigned()))
                        .isEmpty();
    }

    Errors leave(MemberIdentity identity) {
        String instanceId = Objects.requireNonNullElse(identity.groupInstanceId(), "");
        Member member = instanceId.isEmpty() ? group.member(identity.memberId()) : group.memberOfInstance(instanceId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        boolean byInstanceAlone = !instanceId.isEmpty() && identity.memberId().isEmpty();
        if (!byInstanceAlone && !member.memberId().equals(identity.memberId())) {
            return Errors.FENCED_INSTANCE_ID;
        }
        updater.remove(List.of(member));
        return Errors.NONE;
    }

    private Errors check(String memberId, String instanceId, int generation) {
        Errors error = group.checkMember(memberId, instanceId);
        if (error != Errors.NONE) {
            return error;
        }
        Member member = group.member(memberId);
        if (!member.isClassic()) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return member.epoch() == generation ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    private void renewSession(Member member) {
        group.deadlines()
                .renewSession(
                        member.memberId(), context.nowMs() + classic(member).sessionTimeoutMs());
    }

    private static Classic classic(Member member) {
        return member.subscription().classic().orElseThrow();
    }
}
