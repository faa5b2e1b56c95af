package io.braid.broker.group.consumer;

import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.RecordType;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.scan.RangeSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state that consumer groups (KIP-848), streams groups (KIP-1071) and share groups (KIP-932) have in common:
 * members, target assignment and three
 * epochs. The group epoch increases with every change to members, subscriptions or topics. The assignment epoch is the
 * group epoch for which the target assignment was computed. A member's epoch is the assignment epoch that it has
 * reached. Only {@link #apply} changes persistent state; a {@link Rebalancer} makes the decisions. Owned by the core's
 * thread.
 */
public abstract class AssignedGroup implements ConsumerGroup {
    /** The epoch of a group that never had members, whose assignment is empty. */
    public static final int FIRST_EPOCH = 1;

    /** The first OffsetCommit version that members with an epoch may use (KIP-848). */
    private static final short FIRST_OFFSET_COMMIT_VERSION = 9;

    /**
     * The broker's static settings for one group type.
     *
     * @param maxSize the maximum number of members
     * @param inlineCost the highest cost of an assignment that is computed on the core's thread
     */
    public record Limits(int maxSize, int inlineCost) {}

    /** Cached settings and the status of the next assignment; not persisted. */
    static final class TransientState {
        /** The image version from which topics and settings were last read. */
        long imageVersion = -1;

        GroupSettings settings = new GroupSettings(0, 0, 0);

        /** The time of the last non-empty assignment, or 0 if unknown. */
        long assignedMs;

        /** The end of the initial rebalance delay. */
        long delayedUntilMs;

        /** The time of the next assignment, if one is waiting for the assignment interval or the initial delay. */
        long assignMs = NEVER;

        boolean assigning;

        /** Whether the latest computed assignment did not fit in memory. */
        boolean assignmentRejected;

        /** The principal of the latest join or heartbeat, which is charged for assignment and regex match memory. */
        String user = "";
    }

    private final String groupId;
    private final Limits limits;

    // Persistent state.
    private int epoch = FIRST_EPOCH;
    private int assignmentEpoch = FIRST_EPOCH;
    private long metadataHash;
    private long changedMs;
    private boolean epochInLog;
    private final TreeMap<String, Member> members = new TreeMap<>();
    private final Map<String, PartitionSet> targets = new TreeMap<>();

    // Derived state.
    private final Map<String, String> memberIdByInstance = new HashMap<>();
    private final Subscriptions subscriptions = new Subscriptions();
    private final Map<String, OwnershipEpochs> ownershipEpochs = new HashMap<>();
    private int unstableMembers;
    private OwnedPartitions assignments;
    private final GroupFootprint footprint;

    // Transient state, lost on restart.
    private final MemberDeadlines deadlines = new MemberDeadlines();
    private final TransientState transientState = new TransientState();

    protected AssignedGroup(String groupId, Limits limits) {
        this.groupId = groupId;
        this.limits = limits;
        this.footprint = new GroupFootprint(groupId, subscriptions);
    }

    /** Creates a group without members, in place of any group with its id. That group's offsets remain. */
    public static AssignedGroup create(DecisionContext context, GroupType type, String groupId, int epoch) {
        Group before = context.group(groupId).orElse(null);
        if (before instanceof ClassicGroup classic) {
            classic.removeForUpgrade(context);
        } else if (before != null) {
            before.remove(context);
        }
        GroupEpoch first = new GroupEpoch(epoch, 0, context.nowMs());
        context.write(new ConsumerGroupRecord<>(type, groupId, RecordTypes.EPOCH, "", first));
        return (AssignedGroup) context.group(groupId).orElseThrow();
    }

    // ---- the parts that depend on the group type

    protected abstract Rebalancer updater(DecisionContext context);

    protected abstract GroupSettings settings(ClusterImage image);

    /** Returns a hash of the metadata on which the target assignment depends. */
    protected abstract long hashOf(ClusterImage image);

    /** Captures the input of the target assignment for the group epoch. */
    protected abstract AssignmentRun newRun(ClusterImage image);

    /** Returns a function from an image to the topic partitions that an assignment covers. It may run on any thread. */
    protected Function<ClusterImage, PartitionSet> partitionsOf(PartitionSet assigned) {
        return image -> assigned;
    }

    /** Returns the id under which assignments list the partitions of a topic. */
    protected Uuid assignmentKey(TopicImage topic) {
        return topic.id();
    }

    /** Notifies the subclass of a changed member; null represents an absent member. */
    protected void onMemberChanged(Member before, Member now) {}

    // ---- state

    Limits limits() {
        return limits;
    }

    @Override
    public boolean isDeleted() {
        return !epochInLog && members.isEmpty() && targets.isEmpty();
    }

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public String protocolType() {
        return type().toString().toLowerCase(Locale.ROOT);
    }

    @Override
    public String stateName() {
        if (members.isEmpty()) {
            return "Empty";
        }
        if (epoch > assignmentEpoch) {
            return "Assigning";
        }
        return unstableMembers > 0 || members.values().stream().anyMatch(m -> m.epoch() != assignmentEpoch)
                ? "Reconciling"
                : "Stable";
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public boolean hasPendingMembers() {
        return false;
    }

    @Override
    public long emptySinceMs() {
        return changedMs;
    }

    @Override
    public long bytes() {
        return footprint.bytes();
    }

    GroupFootprint footprint() {
        return footprint;
    }

    public int epoch() {
        return epoch;
    }

    public int assignmentEpoch() {
        return assignmentEpoch;
    }

    long metadataHash() {
        return metadataHash;
    }

    /** Returns the members ordered by id. */
    public Collection<Member> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    @Override
    public int memberCount() {
        return members.size();
    }

    @Override
    public List<MemberAssignment> memberAssignments(int from, int max) {
        return members.values().stream()
                .skip(from)
                .limit(max)
                .map(this::assignmentOf)
                .toList();
    }

    private MemberAssignment assignmentOf(Member member) {
        MemberSubscription subscription = member.subscription();

        return new MemberAssignment(
                new GroupMember(
                        member.memberId(),
                        subscription.instanceId(),
                        subscription.clientId(),
                        subscription.clientHost()),
                partitionsOf(member.assigned()));
    }

    /** Returns the member, or null if there is none. */
    public Member member(String memberId) {
        return members.get(memberId);
    }

    /** Returns the static member with the given instance id, or null if there is none. */
    public Member memberOfInstance(String instanceId) {
        String memberId = memberIdByInstance.get(instanceId);
        return memberId == null ? null : members.get(memberId);
    }

    public PartitionSet target(String memberId) {
        return targets.getOrDefault(memberId, PartitionSet.EMPTY);
    }

    boolean hasTarget(String memberId) {
        return targets.containsKey(memberId);
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    @Override
    public boolean isOversized() {
        return transientState().assignmentRejected && epoch != assignmentEpoch;
    }

    @Override
    public Set<String> subscribedNames() {
        return subscriptions.names();
    }

    @Override
    public Set<String> subscribedPatterns() {
        return subscriptions.regexes();
    }

    MemberDeadlines deadlines() {
        return deadlines;
    }

    TransientState transientState() {
        return transientState;
    }

    /** Returns the partitions in {@code wanted} that are neither assigned nor pending revocation. */
    public PartitionSet free(PartitionSet wanted) {
        if (assignments == null) {
            assignments = OwnedPartitions.of(members.values());
        }
        return assignments.free(wanted);
    }

    /** Returns a hash of a topic's id and partition count. */
    protected static long hashOfTopic(TopicImage topic) {
        return mix(mix(mix(topic.idMsb()) ^ topic.idLsb()) + topic.partitionCount());
    }

    /** The SplitMix64 finalizer. */
    private static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    // ---- records

    @Override
    public void apply(ConsumerGroupRecord<?> record) {
        record.ifOf(RecordTypes.EPOCH, (none, changed) -> applyEpoch(changed));
        record.ifOf(RecordTypes.SUBSCRIPTION, this::applySubscription);
        record.ifOf(RecordTypes.ASSIGNMENT, this::applyAssignment);
        record.ifOf(
                RecordTypes.TARGET,
                (memberId, target) -> footprint.onTarget(
                        target == null ? targets.remove(memberId) : targets.put(memberId, target), target));
        record.ifOf(
                RecordTypes.TARGETS_COMPLETE,
                (none, completed) -> assignmentEpoch = Objects.requireNonNullElse(completed, FIRST_EPOCH));
    }

    private void applyEpoch(GroupEpoch changed) {
        epochInLog = changed != null;
        epoch = epochInLog ? changed.epoch() : FIRST_EPOCH;
        metadataHash = epochInLog ? changed.metadataHash() : 0;
        changedMs = epochInLog ? changed.changedMs() : changedMs;
    }

    private void applySubscription(String memberId, MemberSubscription subscription) {
        Member before = members.get(memberId);
        if (subscription == null) {
            put(before, null);
        } else {
            put(before, before == null ? Member.joining(memberId, subscription) : before.with(subscription));
        }
    }

    private void applyAssignment(String memberId, Reconciled reconciled) {
        Member before = members.get(memberId);
        if (reconciled != null) {
            Member now =
                    reconciled.toMember(memberId, before == null ? MemberSubscription.NONE : before.subscription());
            put(before, now);
            ownershipEpochs.get(memberId).restore(now, reconciled.history());
        } else if (before != null) {
            put(before, Member.joining(memberId, before.subscription()));
        }
    }

    private void put(Member before, Member now) {
        MemberSubscription subscription = before == null ? MemberSubscription.NONE : before.subscription();
        subscriptions.replace(subscription, now == null ? MemberSubscription.NONE : now.subscription());
        footprint.onMember(before, now);
        onMemberChanged(before, now);
        if (assignments != null) {
            assignments.replace(before, now);
        }
        unstableMembers += unstable(now) - unstable(before);
        if (before != null && before.isStatic()) {
            memberIdByInstance.remove(subscription.instanceId(), before.memberId());
        }
        if (now == null) {
            if (before != null) {
                members.remove(before.memberId());
                ownershipEpochs.remove(before.memberId());
                deadlines.remove(before.memberId());
            }
            return;
        }
        members.put(now.memberId(), now);
        ownershipEpochs
                .computeIfAbsent(now.memberId(), id -> new OwnershipEpochs())
                .update(now);
        if (now.isStatic()) {
            memberIdByInstance.put(now.subscription().instanceId(), now.memberId());
        }
    }

    /** Creates a record of this group. A null value makes it a tombstone. */
    public <V> ConsumerGroupRecord<V> record(RecordType<V> recordType, String subject, V value) {
        return new ConsumerGroupRecord<>(type(), groupId, recordType, subject, value);
    }

    /**
     * Creates the record of a member's assignment, with the epochs since which it has owned its partitions. Share
     * groups commit no offsets, and need no such history.
     */
    ConsumerGroupRecord<Reconciled> assignmentRecord(Member member) {
        Reconciled value = new Reconciled(
                member.epoch(), member.previousEpoch(), member.state(), member.assigned(), member.pendingRevocation());
        OwnershipEpochs epochs = ownershipEpochs.get(member.memberId());
        return record(
                RecordTypes.ASSIGNMENT,
                member.memberId(),
                epochs == null || usesQueues() ? value : value.withHistory(epochs.historyAfter(member)));
    }

    private static int unstable(Member member) {
        return member != null && member.state() != MemberState.STABLE ? 1 : 0;
    }

    @Override
    public void snapshot(Consumer<GroupRecord> records) {
        if (epochInLog) {
            records.accept(record(RecordTypes.EPOCH, "", new GroupEpoch(epoch, metadataHash, changedMs)));
        }
        for (Member member : members.values()) {
            records.accept(record(RecordTypes.SUBSCRIPTION, member.memberId(), member.subscription()));
            records.accept(assignmentRecord(member));
        }
        targets.forEach((memberId, target) -> records.accept(record(RecordTypes.TARGET, memberId, target)));
        if (assignmentEpoch != FIRST_EPOCH) {
            records.accept(record(RecordTypes.TARGETS_COMPLETE, "", assignmentEpoch));
        }
    }

    @Override
    public void remove(DecisionContext context) {
        for (String memberId : List.copyOf(members.keySet())) {
            context.write(record(RecordTypes.ASSIGNMENT, memberId, null));
            context.write(record(RecordTypes.SUBSCRIPTION, memberId, null));
        }
        List.copyOf(targets.keySet()).forEach(memberId -> context.write(record(RecordTypes.TARGET, memberId, null)));
        context.write(record(RecordTypes.TARGETS_COMPLETE, "", null));
        context.write(record(RecordTypes.EPOCH, "", null));
    }

    // ---- offsets

    @Override
    public Errors checkCommit(String memberId, String instanceId, int memberEpoch, short version, long nowMs) {
        if (memberEpoch < 0 && members.isEmpty()) {
            return Errors.NONE; // an empty group accepts commits from anyone
        }
        Member member = members.get(memberId);
        if (instanceId != null
                && member != null
                && !instanceId.equals(member.subscription().instanceId())) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (member == null) {
            boolean replaced = instanceId != null && memberOfInstance(instanceId) != null;
            return replaced ? Errors.FENCED_INSTANCE_ID : Errors.UNKNOWN_MEMBER_ID;
        }
        if (!member.isClassic() && version < FIRST_OFFSET_COMMIT_VERSION) {
            return Errors.UNSUPPORTED_VERSION;
        }
        if (member.epoch() != memberEpoch) {
            return staleEpoch(member);
        }
        member.subscription().classic().ifPresent(c -> deadlines.renewSession(memberId, nowMs + c.sessionTimeoutMs()));
        return Errors.NONE;
    }

    @Override
    public Errors checkFetch(String memberId, int memberEpoch, long nowMs) {
        if (memberId == null || (memberId.isEmpty() && memberEpoch < 0)) {
            return Errors.NONE;
        }
        Member member = members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return member.epoch() == memberEpoch ? Errors.NONE : staleEpoch(member);
    }

    private static Errors staleEpoch(Member member) {
        return member.isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    }

    @Override
    public boolean mayCommitSince(String memberId, int memberEpoch, TopicImage topic, int partition) {
        Member member = members.get(memberId);
        return member != null
                && memberEpoch < member.epoch()
                && ownershipEpochs.get(memberId).ownedSince(memberEpoch).contains(assignmentKey(topic), partition);
    }

    @Override
    public boolean ownsSince(String memberId, int memberEpoch, Uuid topicId, RangeSet partitions) {
        Member member = members.get(memberId);
        return member != null
                && memberEpoch <= member.epoch()
                && ownershipEpochs
                        .get(memberId)
                        .ownedSince(memberEpoch)
                        .get(topicId)
                        .containsAll(partitions);
    }

    /** Validates the member id and the instance id of a request (KIP-345). */
    Errors checkMember(String memberId, String instanceId) {
        if (instanceId != null && !instanceId.isEmpty()) {
            Member present = memberOfInstance(instanceId);
            if (present == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            return present.memberId().equals(memberId) ? Errors.NONE : Errors.FENCED_INSTANCE_ID;
        }
        return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    // ---- life cycle

    @Override
    public long nextDeadlineMs() {
        return Math.min(deadlines.nextMs(), transientState.assignMs);
    }

    @Override
    public void onDeadline(DecisionContext context) {
        if (context.nowMs() >= transientState.assignMs) {
            transientState.assignMs = NEVER;
            updater(context).assign();
        }
        if (context.nowMs() < deadlines.nextMs()) {
            return;
        }
        List<Member> due = members.values().stream()
                .filter(m -> deadlines.isDue(m.memberId(), context.nowMs()))
                .toList();
        if (!due.isEmpty()) {
            updater(context).remove(due);
        }
        deadlines.findNext();
    }

    @Override
    public void onLoaded(ClusterImage image, long nowMs) {
        int sessionTimeoutMs = settings(image).sessionTimeoutMs();
        for (Member member : members.values()) {
            MemberSubscription s = member.subscription();
            deadlines.renewSession(
                    member.memberId(),
                    nowMs + s.classic().map(c -> c.sessionTimeoutMs()).orElse(sessionTimeoutMs));
            if (member.state() == MemberState.UNREVOKED_PARTITIONS) {
                deadlines.startRebalance(member.memberId(), nowMs + s.rebalanceTimeoutMs());
            }
        }
    }

    @Override
    public void failWaiting(DecisionContext context, Errors error) {
        // Requests of this protocol never wait in the group.
    }
}
