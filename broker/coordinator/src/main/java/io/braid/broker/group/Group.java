package io.braid.broker.group;

import io.braid.broker.group.page.MemberAssignment;
import io.braid.broker.group.record.GroupRecord;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A group that has or had members. Committed offsets are stored separately ({@link GroupOffsets}), so a group with only
 * offsets has no instance of this type.
 *
 * <p>Owned by the core's thread.
 */
public sealed interface Group permits ClassicGroup, ConsumerGroup {
    /** The value of {@link #nextDeadlineMs} when no timeout is pending. */
    long NEVER = Long.MAX_VALUE;

    String groupId();

    GroupType type();

    /** Returns the state as ListGroups and DescribeGroups report it, such as "Stable". */
    String stateName();

    /** Returns the protocol type: "consumer" for consumers, or "" if unknown. */
    String protocolType();

    /** Returns the name of the assignor in use, or "" if there is none. */
    String assignor();

    int memberCount();

    /** Returns the estimated heap usage of the group and its members, in constant time. */
    long bytes();

    /**
     * Returns members and their assignments, in an order that is stable while membership does not change.
     *
     * @param from the number of members to skip
     * @param max the maximum number of members to return
     */
    List<MemberAssignment> memberAssignments(int from, int max);

    /** Returns whether the group has no members, in which case it may be deleted and any client may commit offsets. */
    boolean isEmpty();

    /**
     * Returns whether the group keeps its positions in queues instead of committed offsets. The coordinator cannot see
     * queues, so such a group never expires or changes its type.
     */
    default boolean usesQueues() {
        return type() == GroupType.SHARE;
    }

    /** Returns whether a member is about to join, in which case the group must be kept even if it is empty. */
    boolean hasPendingMembers();

    /** Returns whether subscribed partitions stay unassigned because a pattern's matches or an assignment did not fit. */
    default boolean isOversized() {
        return false;
    }

    /** Returns when the group became empty, in epoch milliseconds. Offset retention starts no earlier than this. */
    long emptySinceMs();

    /** Returns whether {@link #isSubscribedTo} is reliable, so that other offsets may expire or be deleted while the group has members. */
    default boolean knowsSubscriptions() {
        return protocolType().equals(ClassicGroup.CONSUMER);
    }

    /** Returns whether any member subscribes to the topic, in which case its offsets cannot expire or be deleted. */
    boolean isSubscribedTo(Uuid topicId, String topicName);

    /** Returns the topics to which members subscribe by name. */
    Set<String> subscribedNames();

    /** Returns the regular expressions that the coordinator resolves for members. */
    default Set<String> subscribedPatterns() {
        return Set.of();
    }

    /**
     * Validates an offset commit. A member's commit also counts as a heartbeat.
     *
     * @param generationOrEpoch the classic generation or the member epoch (KIP-848); negative for none
     * @return NONE, or the reason for rejecting the commit
     */
    Errors checkCommit(String memberId, String instanceId, int generationOrEpoch, short version, long nowMs);

    /**
     * Returns whether the member may commit a partition's offset with an epoch that {@link #checkCommit} considers
     * stale, because it has owned the partition since that epoch (KIP-1251).
     */
    boolean mayCommitSince(String memberId, int generationOrEpoch, TopicImage topic, int partition);

    /** Validates an offset fetch (KIP-848). The member id is null if the caller is not a member. */
    Errors checkFetch(String memberId, int memberEpoch, long nowMs);

    /**
     * Returns when {@link #onDeadline} must run next, in epoch milliseconds, or {@link #NEVER}. The result may be
     * early, but is never late.
     */
    long nextDeadlineMs();

    /** Processes expired timeouts, if any. */
    void onDeadline(DecisionContext context);

    /** Starts a full session timeout for every member after the state has been loaded. */
    void onLoaded(ClusterImage image, long nowMs);

    /** Fails all waiting requests with {@code error}, because the group is moving or being removed. */
    void failWaiting(DecisionContext context, Errors error);

    /** Writes the group's tombstones, but keeps its offsets. The group must be empty. */
    void remove(DecisionContext context);

    /** Emits the minimal sequence of records that rebuilds the group. */
    void snapshot(Consumer<GroupRecord> records);
}
