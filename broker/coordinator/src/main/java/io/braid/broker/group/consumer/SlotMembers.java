package io.braid.broker.group.consumer;

import io.braid.broker.group.TopicAccess;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.pattern.ScanPattern;
import io.braid.protocol.scan.PatternSlots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Tracks which members of a group accept {@link PatternSlots}, and which own them. Slots and topics overlap in ways that
 * the coordinator does not compute, so a group never has owners of both. Not persisted; owned by the group.
 */
final class SlotMembers {
    static final int NEVER = Integer.MAX_VALUE;

    /** The threshold of each regex subscriber that has sent a heartbeat since the group was loaded. */
    private final Map<String, Integer> thresholds = new HashMap<>();

    private final TreeMap<Integer, Integer> membersByThreshold = new TreeMap<>();
    private final Map<Uuid, Integer> ownersByKind = new HashMap<>();
    private String compiledRegex = "";
    private Optional<ScanPattern> compiled = Optional.empty();

    /** Returns the id of the slots in an assignment, or zero if it has topics. */
    static Uuid kindOf(PartitionSet set) {
        Uuid id = set.topicCount() == 1 ? set.topics().iterator().next() : Uuid.ZERO_UUID;
        return PatternSlots.isId(id) ? id : Uuid.ZERO_UUID;
    }

    /** Returns whether a pattern's resolution, which may be null, is the name of its slots instead of its topics. */
    static boolean isSlots(List<String> resolution) {
        return resolution != null && resolution.size() == 1 && PatternSlots.isName(resolution.get(0));
    }

    Optional<ScanPattern> compile(String regex) {
        if (!regex.equals(compiledRegex)) {
            compiledRegex = regex;
            compiled = ScanPattern.of(regex);
        }
        return compiled;
    }

    void onHeartbeat(String memberId, String regex, int threshold, TopicAccess access) {
        remove(memberId);
        if (!regex.isEmpty()) {
            boolean accepts = threshold != NEVER
                    && compile(regex)
                            .map(ScanPattern::prefix)
                            .filter(access.readsPrefix())
                            .isPresent();
            thresholds.put(memberId, accepts ? threshold : NEVER);
            Subscriptions.count(membersByThreshold, thresholds.get(memberId), 1);
        }
    }

    private void remove(String memberId) {
        Integer before = thresholds.remove(memberId);
        if (before != null) {
            Subscriptions.count(membersByThreshold, before, -1);
        }
    }

    boolean accepts(String memberId) {
        return thresholds.getOrDefault(memberId, NEVER) != NEVER;
    }

    /** Returns the highest known threshold. */
    int threshold() {
        return membersByThreshold.isEmpty() ? 0 : membersByThreshold.lastKey();
    }

    /** Null represents an absent member. */
    void onMemberChanged(Member before, Member now) {
        countOwner(before, -1);
        countOwner(now, 1);
        if (before != null && now == null) {
            remove(before.memberId());
        }
    }

    private void countOwner(Member member, int by) {
        if (member != null
                && !(member.assigned().isEmpty() && member.pendingRevocation().isEmpty())) {
            Subscriptions.count(
                    ownersByKind,
                    kindOf(member.assigned().isEmpty() ? member.pendingRevocation() : member.assigned()),
                    by);
        }
    }

    /** Returns whether every assignment of another kind has been revoked. */
    boolean mayAssign(PartitionSet wanted) {
        return ownersByKind.isEmpty() || ownersByKind.containsKey(kindOf(wanted));
    }

    /** Returns the id of the slots that members own, or zero. */
    Uuid ownedKind() {
        return ownersByKind.isEmpty()
                ? Uuid.ZERO_UUID
                : ownersByKind.keySet().iterator().next();
    }
}
