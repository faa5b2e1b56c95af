package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicGroupRemoved;
import io.braid.broker.group.record.ClassicProtocol;
import io.braid.broker.group.record.GroupRecord;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A classic protocol group: its generation, its members, and its {@link ClassicRebalance}.
 *
 * <p>A generation becomes persistent when the leader's assignment is written ({@link ClassicGroupChanged}). Joins,
 * syncs and sessions are not persisted, because clients retry them. Owned by the core's thread.
 */
public final class ClassicGroup implements Group {
    /** The protocol type of Kafka's consumers. */
    static final String CONSUMER = "consumer";

    private static final int GROUP_BYTES = 1000;
    private static final int WRITTEN_MEMBER_BYTES = 80;

    private final String groupId;
    private final Map<String, ClassicMember> members = new LinkedHashMap<>();
    private final Map<String, String> memberIdByInstance = new HashMap<>();
    private final PendingMembers pending = new PendingMembers();
    private final ClassicRebalance rebalance;
    private final UnassignedPartitions unassigned = new UnassignedPartitions(this);

    private ClassicState state = ClassicState.EMPTY;
    private int generation;
    private String protocolType = "";
    private String protocol = "";
    private String leader = "";
    private long changedMs;
    private SubscribedTopics topics = SubscribedTopics.NONE;
    // The group's latest record in the log, or null if there is none.
    private ClassicGroupChanged written;
    // A lower bound on the earliest session expiry.
    private long nextSessionCheckMs = NEVER;

    // Components of the group's heap estimate.
    private final long emptyBytes;
    private long memberBytes;
    private long writtenBytes;

    ClassicGroup(String groupId, GroupConfig config) {
        this.groupId = groupId;
        this.emptyBytes = GROUP_BYTES + 3 * CoordinatorFootprint.of(groupId);
        this.rebalance = new ClassicRebalance(this, config.initialRebalanceDelayMs());
    }

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public GroupType type() {
        return GroupType.CLASSIC;
    }

    public ClassicState state() {
        return state;
    }

    @Override
    public String stateName() {
        return state.protocolName();
    }

    @Override
    public String protocolType() {
        return protocolType;
    }

    /** Returns the generation's protocol, or "" if the group is empty or waits for its first generation. */
    public String protocol() {
        return protocol;
    }

    public int generation() {
        return generation;
    }

    /** Returns the leader's member id, or "" if there is no leader. */
    public String leader() {
        return leader;
    }

    @Override
    public String assignor() {
        return state == ClassicState.STABLE ? protocol : "";
    }

    @Override
    public int memberCount() {
        return members.size();
    }

    @Override
    public long bytes() {
        // The members' estimates include the topic set, but the set outlives them until the next generation.
        return emptyBytes
                + 2L * (protocolType.length() + protocol.length())
                + Math.max(memberBytes, topics.bytes())
                + pending.bytes()
                + writtenBytes;
    }

    /** Returns the memory that applying the record would add. */
    public long growth(ClassicGroupChanged record) {
        return bytesOf(record) - writtenBytes;
    }

    /** Returns the estimated heap usage of a record, which can outlive the members that it describes. */
    private static long bytesOf(ClassicGroupChanged record) {
        long bytes = CoordinatorFootprint.of(record.protocolType()) + CoordinatorFootprint.of(record.protocol());
        for (ClassicGroupChanged.Member member : record.members()) {
            bytes += WRITTEN_MEMBER_BYTES
                    + CoordinatorFootprint.of(member.memberId())
                    + CoordinatorFootprint.of(member.instanceId())
                    + CoordinatorFootprint.of(member.clientId())
                    + member.metadata().length
                    + member.assignment().length;
        }
        return bytes;
    }

    @Override
    public List<MemberAssignment> memberAssignments(int from, int max) {
        return members.values().stream()
                .skip(from)
                .limit(max)
                .map(ClassicGroup::assignmentOf)
                .toList();
    }

    private static MemberAssignment assignmentOf(ClassicMember member) {
        byte[] assignment = member.assignment();
        return new MemberAssignment(
                new GroupMember(member.memberId(), member.instanceId(), member.clientId(), member.clientHost()),
                image -> ClassicConsumerCodec.assignment(assignment, image));
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty() && state == ClassicState.EMPTY;
    }

    @Override
    public boolean hasPendingMembers() {
        return !pending.isEmpty();
    }

    @Override
    public long emptySinceMs() {
        return changedMs;
    }

    @Override
    public boolean isSubscribedTo(Uuid topicId, String topicName) {
        return !members.isEmpty() && topics.contains(topicName);
    }

    @Override
    public Set<String> subscribedNames() {
        return topics.names();
    }

    /** Returns the members in join order. */
    public Collection<ClassicMember> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    public Optional<ClassicMember> member(String memberId) {
        return Optional.ofNullable(members.get(memberId));
    }

    /** Returns the static member with the given instance id. */
    public Optional<ClassicMember> memberOfInstance(String instanceId) {
        return Optional.ofNullable(memberIdByInstance.get(instanceId)).map(members::get);
    }

    // ---- protocol migration

    /**
     * Removes the group for an upgrade to the consumer protocol: tells members that wait for a rebalance to rejoin, and
     * writes a tombstone. Read the members before calling this.
     */
    public void removeForUpgrade(DecisionContext context) {
        failWaiting(context, Errors.REBALANCE_IN_PROGRESS);
        context.write(new ClassicGroupRemoved(groupId));
    }

    /**
     * Makes all members rejoin. Used after a consumer group was downgraded by writing a {@link ClassicGroupChanged}.
     */
    public void rebalance(DecisionContext context) {
        for (ClassicMember member : members.values()) {
            if (member.sessionEndMs() == NEVER) {
                renewSession(member, context.nowMs());
            }
        }
        rebalance.prepare(context);
    }

    void apply(ClassicGroupChanged record) {
        written = record;
        writtenBytes = bytesOf(record);
        generation = record.generation();
        protocolType = record.protocolType();
        protocol = record.protocol();
        leader = record.leader();
        changedMs = record.changedMs();
        Map<String, ClassicMember> before = new HashMap<>(members);
        members.clear();
        memberBytes = 0;
        memberIdByInstance.clear();
        for (ClassicGroupChanged.Member of : record.members()) {
            ClassicMember member = before.get(of.memberId());
            if (member == null) {
                member = new ClassicMember(of.memberId(), of.instanceId());
                List<ClassicProtocol> protocols = List.of(new ClassicProtocol(record.protocol(), of.metadata()));
                member.update(
                        of.clientId(), of.clientHost(), of.rebalanceTimeoutMs(), of.sessionTimeoutMs(), protocols);
            }
            member.assignment(of.assignment());
            put(member);
        }
        state = members.isEmpty() ? ClassicState.EMPTY : ClassicState.STABLE;
        topics = SubscribedTopics.of(this);
    }

    /** Returns the record for the current generation. */
    public ClassicGroupChanged record(long atMs) {
        List<ClassicGroupChanged.Member> rows = new ArrayList<>();
        for (ClassicMember m : members.values()) {
            rows.add(new ClassicGroupChanged.Member(
                    m.memberId(),
                    m.instanceId(),
                    m.clientId(),
                    m.clientHost(),
                    m.rebalanceTimeoutMs(),
                    m.sessionTimeoutMs(),
                    m.metadata(protocol).orElse(ClassicMember.EMPTY_BYTES),
                    m.assignment()));
        }
        return new ClassicGroupChanged(groupId, generation, protocolType, protocol, leader, atMs, rows);
    }

    // ---- internals for requests and the rebalance

    public ClassicRebalance rebalance() {
        return rebalance;
    }

    public UnassignedPartitions unassigned() {
        return unassigned;
    }

    public PendingMembers pending() {
        return pending;
    }

    void state(ClassicState now) {
        state = now;
    }

    public void leader(String memberId) {
        leader = memberId;
    }

    void startGeneration(String chosenProtocol) {
        generation++;
        protocol = chosenProtocol;
        topics = SubscribedTopics.of(this);
    }

    public void protocolType(String type) {
        protocolType = type;
    }

    /** Adds or replaces a member. */
    public void put(ClassicMember member) {
        ClassicMember previous = members.put(member.memberId(), member);
        memberBytes += member.bytes() - (previous == null ? 0 : previous.bytes());
        if (member.isStatic()) {
            memberIdByInstance.put(member.instanceId(), member.memberId());
        }
    }

    /** Applies {@code change} to a member's client or protocols, and updates the group's heap estimate. */
    public void change(ClassicMember member, Consumer<ClassicMember> change) {
        memberBytes -= member.bytes();
        change.accept(member);
        memberBytes += member.bytes();
    }

    /** Removes a member. If it was the leader, the oldest remaining member becomes the leader. */
    void removeMember(ClassicMember member) {
        if (members.remove(member.memberId()) != null) {
            memberBytes -= member.bytes();
        }
        if (member.isStatic()) {
            memberIdByInstance.remove(member.instanceId(), member.memberId());
        }
        if (leader.equals(member.memberId())) {
            leader = members.isEmpty() ? "" : members.keySet().iterator().next();
        }
    }

    /** Replaces a member. The new member inherits leadership. */
    public void replace(ClassicMember before, ClassicMember now) {
        boolean leads = leader.equals(before.memberId());
        removeMember(before);
        put(now);
        if (leads) {
            leader = now.memberId();
        }
    }

    /** Restarts the member's session timeout. */
    public void renewSession(ClassicMember member, long nowMs) {
        renewSession(member, nowMs, member.sessionTimeoutMs());
    }

    public void renewSession(ClassicMember member, long nowMs, int timeoutMs) {
        member.renewSession(nowMs, timeoutMs);
        nextSessionCheckMs = Math.min(nextSessionCheckMs, member.sessionEndMs());
    }

    /** Validates the member id and the instance id of a request (KIP-345). */
    public Errors checkMember(String memberId, String instanceId) {
        if (instanceId != null && !instanceId.isEmpty()) {
            String present = memberIdByInstance.get(instanceId);
            if (present == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            return present.equals(memberId) ? Errors.NONE : Errors.FENCED_INSTANCE_ID;
        }
        return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    /** Like {@link #checkMember}, for a request that must also name the current generation. */
    public Errors checkGeneration(String memberId, String instanceId, int generationId) {
        Errors error = checkMember(memberId, instanceId);
        return error == Errors.NONE && generationId != generation ? Errors.ILLEGAL_GENERATION : error;
    }

    /** Discards the group if it is empty, has no pending members, and was never written to the log. */
    public void discardIfUnused(DecisionContext context) {
        if (written == null && isEmpty() && pending.isEmpty()) {
            context.state().discard(this);
        }
    }

    // ---- offsets

    @Override
    public Errors checkCommit(String memberId, String instanceId, int generationId, short version, long nowMs) {
        boolean named = !memberId.isEmpty() || instanceId != null;
        if (generationId < 0 && state == ClassicState.EMPTY) {
            return Errors.NONE; // an empty group accepts commits from anyone
        }
        if (generationId < 0 && !named) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        Errors error = checkGeneration(memberId, instanceId, generationId);
        if (error != Errors.NONE) {
            return error;
        }
        if (state == ClassicState.COMPLETING) {
            return Errors.REBALANCE_IN_PROGRESS;
        }
        renewSession(members.get(memberId), nowMs);
        return Errors.NONE;
    }

    @Override
    public boolean mayCommitSince(String memberId, int generationId, TopicImage topic, int partition) {
        return false; // a stale generation is invalid for all partitions
    }

    @Override
    public Errors checkFetch(String memberId, int memberEpoch, long nowMs) {
        return Errors.NONE; // the classic protocol does not validate offset fetches
    }

    // ---- life cycle

    @Override
    public long nextDeadlineMs() {
        return Math.min(Math.min(nextSessionCheckMs, rebalance.nextDeadlineMs()), pending.nextDeadlineMs());
    }

    @Override
    public void onDeadline(DecisionContext context) {
        long nowMs = context.nowMs();
        if (pending.expire(nowMs)) {
            rebalance.completeIfAllJoined(context);
        }
        if (nowMs >= nextSessionCheckMs) {
            for (ClassicMember member : List.copyOf(members.values())) {
                if (member.expiresMs() <= nowMs && members.containsKey(member.memberId())) {
                    rebalance.remove(context, member);
                }
            }
            // Members that are waiting for a response cannot expire. When the wait ends, their session restarts and
            // lowers this bound.
            nextSessionCheckMs = members.values().stream()
                    .mapToLong(ClassicMember::expiresMs)
                    .min()
                    .orElse(NEVER);
        }
        rebalance.onDeadline(context);
        discardIfUnused(context);
    }

    @Override
    public void onLoaded(ClusterImage image, long nowMs) {
        members.values().forEach(member -> renewSession(member, nowMs));
    }

    @Override
    public void failWaiting(DecisionContext context, Errors error) {
        for (ClassicMember member : members.values()) {
            rebalance.failWaiting(context, member, error);
        }
    }

    @Override
    public void remove(DecisionContext context) {
        if (written != null) {
            context.write(new ClassicGroupRemoved(groupId));
        } else {
            context.state().discard(this);
        }
    }

    @Override
    public void snapshot(Consumer<GroupRecord> records) {
        if (written != null) {
            records.accept(written);
        }
    }
}
