package io.braid.broker.group.consumer;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.assignment.PartitionSet;
import java.util.List;

/**
 * The estimated heap usage of an {@link AssignedGroup}, updated with each record. The estimate of a subscription
 * already includes a simple assignment of its topics, so the group rarely grows after its members have been admitted.
 * Owned by the group.
 */
public final class GroupFootprint {
    private static final int GROUP_BYTES = 1600;
    private static final int MEMBER_BYTES = 700;
    private static final int PATTERN_BYTES = 400;
    private static final int NAME_INDEX_BYTES = 48;
    private static final int SET_TOPIC_BYTES = 80;
    private static final int RANGE_BYTES = 8;

    /** The heap bytes for one topic with one range, stored in both a target and a current assignment. */
    static final int ASSIGNED_TOPIC_BYTES = 2 * (SET_TOPIC_BYTES + RANGE_BYTES);

    private final long groupBytes;
    private final long memberBytes;
    private final Subscriptions subscriptions;

    private long subscriptionBytes;
    private long heldBytes;
    private long targetBytes;
    private long patternBytes;
    private long patternTopics;

    GroupFootprint(String groupId, Subscriptions subscriptions) {
        this.groupBytes = GROUP_BYTES + 3 * CoordinatorFootprint.of(groupId);
        this.memberBytes = MEMBER_BYTES + 3 * CoordinatorFootprint.ofRepeatedNames(groupId.length());
        this.subscriptions = subscriptions;
    }

    /** Returns the estimated heap usage of a new group with its first member. */
    public static long ofNewGroup(String groupId, String memberId, MemberSubscription subscription) {
        GroupFootprint empty = new GroupFootprint(groupId, new Subscriptions());
        return empty.bytes() + empty.growth(null, memberId, subscription);
    }

    long bytes() {
        return groupBytes
                + subscriptionBytes
                + (long) subscriptions.names().size() * NAME_INDEX_BYTES
                + patternBytes
                + assignmentBytes(targetBytes);
    }

    // ---- changes; null represents an absent entry

    @SuppressWarnings("ReferenceEquality") // skips the scan of a subscription that did not change
    void onMember(Member before, Member now) {
        if (before == null || now == null || before.subscription() != now.subscription()) {
            subscriptionBytes += of(now) - of(before);
        }
        heldBytes += held(now) - held(before);
    }

    void onTarget(PartitionSet before, PartitionSet now) {
        targetBytes += of(now) - of(before);
    }

    void onPattern(String regex, List<String> before, List<String> now) {
        patternBytes += ofPattern(regex, now) - ofPattern(regex, before);
        patternTopics += count(now) - count(before);
    }

    // ---- growth that a change would cause

    /** Returns the bytes added if a member with this subscription replaces {@code before} (null for a new member). */
    long growth(Member before, String memberId, MemberSubscription subscription) {
        long newTopics = subscription.topics().stream()
                .filter(topic -> !subscriptions.names().contains(topic))
                .count();
        return of(memberId, subscription) - of(before) + newTopics * (NAME_INDEX_BYTES + ASSIGNED_TOPIC_BYTES);
    }

    /** Returns the bytes added if the total size of all target assignments changes by {@code moreBytes}. */
    long growthOfTargets(long moreBytes) {
        return assignmentBytes(targetBytes + moreBytes) - assignmentBytes(targetBytes);
    }

    static long growthOfPattern(String regex, List<String> before, List<String> now) {
        return ofPattern(regex, now) - ofPattern(regex, before) + (count(now) - count(before)) * ASSIGNED_TOPIC_BYTES;
    }

    static long of(PartitionSet set) {
        return set == null ? 0 : (long) set.topicCount() * SET_TOPIC_BYTES + (long) set.rangeCount() * RANGE_BYTES;
    }

    /**
     * Estimates the heap bytes of all target and current assignments. Targets become current assignments, so they count
     * twice unless the current assignments are already larger.
     */
    private long assignmentBytes(long ofTargets) {
        long prepaid = (subscriptions.names().size() + patternTopics) * ASSIGNED_TOPIC_BYTES;
        return Math.max(prepaid, ofTargets + Math.max(ofTargets, heldBytes));
    }

    private long of(Member member) {
        return member == null ? 0 : of(member.memberId(), member.subscription());
    }

    private long of(String memberId, MemberSubscription subscription) {
        return memberBytes
                + 4 * CoordinatorFootprint.of(memberId)
                + 2 * CoordinatorFootprint.of(subscription.instanceId())
                + CoordinatorFootprint.of(subscription.rackId())
                + CoordinatorFootprint.of(subscription.clientId())
                + CoordinatorFootprint.of(subscription.clientHost())
                + 2 * CoordinatorFootprint.of(subscription.regex())
                + CoordinatorFootprint.of(subscription.assignor())
                + ofNames(subscription.topics())
                + subscription
                        .classic()
                        .map(classic -> ClassicMember.bytesOf(classic.protocols()))
                        .orElse(0L);
    }

    private static long held(Member member) {
        return member == null ? 0 : of(member.assigned()) + of(member.pendingRevocation());
    }

    private static long ofPattern(String regex, List<String> topics) {
        return topics == null ? 0 : PATTERN_BYTES + CoordinatorFootprint.of(regex) + ofNames(topics);
    }

    private static long ofNames(List<String> names) {
        long bytes = 0;
        for (String name : names) {
            bytes += Integer.BYTES + CoordinatorFootprint.of(name);
        }
        return bytes;
    }

    private static long count(List<String> topics) {
        return topics == null ? 0 : topics.size();
    }
}
