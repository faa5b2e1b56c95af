package io.braid.broker.group.consumer;

import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.MemberSubscription.Classic;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicProtocol;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.GroupType;

/**
 * Converts a live group between the two protocols (KIP-848, "online migration"). A group upgrades when the first
 * consumer protocol member joins: the generation becomes the epoch, and members keep their partitions. It downgrades
 * when the last such member leaves, and the remaining members rejoin.
 */
final class ClassicConversion {
    private static final String CONSUMER = "consumer";

    private ClassicConversion() {}

    /** Returns why a non-empty classic group cannot be upgraded, or "" if it can. */
    static String upgradeError(ClassicGroup group, ConsumerGroupConfig config) {
        if (!config.migration().upgrades()) {
            return "Group " + group.groupId()
                    + " is a classic group, and group.consumer.migration.policy does not allow an upgrade.";
        }
        if (!group.protocolType().equals(CONSUMER)) {
            return "Group " + group.groupId() + " cannot be upgraded because its protocol type is not consumer.";
        }
        if (group.members().size() >= config.maxSize()) {
            return "Group " + group.groupId() + " has more members than group.consumer.max.size allows.";
        }
        for (ClassicMember member : group.members()) {
            if (ClassicConsumerCodec.subscription(metadataOf(group, member), ClusterImage.EMPTY)
                    .isEmpty()) {
                return "Member " + member.memberId() + " of group " + group.groupId()
                        + " has metadata that is not a valid consumer subscription.";
            }
        }
        return "";
    }

    /** Upgrades a classic group to a consumer group. {@link #upgradeError} must have returned "". */
    static void upgrade(DecisionContext context, ClassicGroup classic) {
        int epoch = Math.max(AssignedGroup.FIRST_EPOCH, classic.generation());
        PartitionSet given = PartitionSet.EMPTY;
        for (ClassicMember old : classic.members()) {
            given = given.plus(ClassicConsumerCodec.assignment(old.assignment(), context.image()));
        }
        List<Member> members = new ArrayList<>();
        PartitionSet taken = PartitionSet.EMPTY;
        for (ClassicMember old : classic.members()) {
            Member member = member(context, classic, old, epoch, given, taken);
            taken = taken.plus(member.held());
            members.add(member);
        }
        AssignedGroup group = AssignedGroup.create(context, GroupType.CONSUMER, classic.groupId(), epoch);
        for (Member member : members) {
            context.write(group.record(RecordTypes.SUBSCRIPTION, member.memberId(), member.subscription()));
            context.write(group.assignmentRecord(member));
            context.write(group.record(RecordTypes.TARGET, member.memberId(), member.assigned()));
        }
        context.write(group.record(RecordTypes.TARGETS_COMPLETE, "", epoch));
        group.onLoaded(context.image(), context.nowMs());
    }

    /**
     * Converts a classic member, which keeps the assignment of its generation. Partitions that it owned when it joined
     * but that are now assigned to no member become pending revocation, because it may not know yet that it lost them.
     * If the client's assignor assigned a partition twice, the first member keeps it.
     */
    private static Member member(
            DecisionContext context,
            ClassicGroup classic,
            ClassicMember old,
            int epoch,
            PartitionSet given,
            PartitionSet taken) {
        ClassicConsumerCodec.Subscription decoded = ClassicConsumerCodec.subscription(
                        metadataOf(classic, old), context.image())
                .orElseThrow();
        PartitionSet assigned = ClassicConsumerCodec.assignment(old.assignment(), context.image())
                .minus(taken);
        PartitionSet losing = decoded.owned().minus(given).minus(taken);
        MemberSubscription subscription = new MemberSubscription(
                old.instanceId(),
                decoded.rackId(),
                old.clientId(),
                old.clientHost(),
                old.rebalanceTimeoutMs(),
                decoded.topics(),
                "",
                "",
                Optional.of(new Classic(old.sessionTimeoutMs(), first(old.protocols(), classic.protocol()))));
        MemberState state = losing.isEmpty() ? MemberState.STABLE : MemberState.UNREVOKED_PARTITIONS;
        return new Member(old.memberId(), subscription, epoch, epoch, state, assigned, losing);
    }

    /** Downgrades a consumer group that has only classic members to a classic group. */
    static void downgrade(GroupUpdater updater) {
        ServerAssignedGroup group = updater.group();
        DecisionContext context = updater.context();
        List<Member> members = List.copyOf(group.members());
        String protocol = sharedProtocol(members);
        int known = members.stream().mapToInt(Member::epoch).max().orElseThrow();
        int generation = known > 0 ? known : group.epoch();
        List<ClassicGroupChanged.Member> rows = new ArrayList<>();
        for (Member member : members) {
            MemberSubscription s = member.subscription();
            Classic classic = s.classic().orElseThrow();
            byte[] metadata =
                    ClassicProtocol.metadataIn(classic.protocols(), protocol).orElseThrow();
            rows.add(new ClassicGroupChanged.Member(
                    member.memberId(),
                    s.instanceId(),
                    s.clientId(),
                    s.clientHost(),
                    s.rebalanceTimeoutMs(),
                    classic.sessionTimeoutMs(),
                    metadata,
                    ClassicConsumerCodec.assignment(member.assigned(), metadata, context.image())));
        }
        String leader = members.get(0).memberId();
        group.remove(context);
        // The next heartbeat makes every member rejoin: members at the highest epoch get REBALANCE_IN_PROGRESS, and
        // the others ILLEGAL_GENERATION.
        context.write(new ClassicGroupChanged(
                group.groupId(), generation, CONSUMER, protocol, leader, context.nowMs(), rows));
        if (context.group(group.groupId()).orElseThrow() instanceof ClassicGroup classic) {
            classic.rebalance(context);
        }
    }

    /** Returns the member's metadata for the generation's protocol, or else for its first protocol. */
    private static byte[] metadataOf(ClassicGroup group, ClassicMember member) {
        return member.metadata(group.protocol())
                .orElseGet(() -> member.protocols().get(0).metadata());
    }

    /** Moves the selected protocol to the front, because that is the name that the member received. */
    private static List<ClassicProtocol> first(List<ClassicProtocol> protocols, String chosen) {
        List<ClassicProtocol> ordered = new ArrayList<>();
        protocols.stream().filter(p -> p.name().equals(chosen)).forEach(ordered::add);
        protocols.stream().filter(p -> !p.name().equals(chosen)).forEach(ordered::add);
        return ordered;
    }

    private static String sharedProtocol(List<Member> members) {
        return members.get(0).subscription().classic().orElseThrow().protocols().stream()
                .map(ClassicProtocol::name)
                .filter(name -> members.stream()
                        .allMatch(m -> m.subscription().classic().orElseThrow().protocols().stream()
                                .anyMatch(p -> p.name().equals(name))))
                .findFirst()
                .orElseThrow();
    }
}
