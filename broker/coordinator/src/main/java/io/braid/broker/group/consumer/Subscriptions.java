package io.braid.broker.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reference counts of the members' subscriptions, so that queries need not scan all members. Owned by the group. */
final class Subscriptions {
    private final Map<String, Integer> names = new HashMap<>();
    private final TreeMap<String, Integer> regexes = new TreeMap<>();
    private final TreeMap<String, Integer> assignors = new TreeMap<>();
    private int classicMembers;
    private int regexMembers;

    /** Replaces a member's subscription. {@link MemberSubscription#NONE} represents an absent member. */
    void replace(MemberSubscription before, MemberSubscription now) {
        if (!before.topics().equals(now.topics())) {
            before.topics().forEach(topic -> countName(names, topic, -1));
            now.topics().forEach(topic -> countName(names, topic, 1));
        }
        countName(regexes, before.regex(), -1);
        countName(regexes, now.regex(), 1);
        countName(assignors, before.assignor(), -1);
        countName(assignors, now.assignor(), 1);
        regexMembers += (now.regex().isEmpty() ? 0 : 1) - (before.regex().isEmpty() ? 0 : 1);
        classicMembers +=
                (now.classic().isPresent() ? 1 : 0) - (before.classic().isPresent() ? 1 : 0);
    }

    /** Returns the topics that at least one member subscribes to by name. */
    Set<String> names() {
        return names.keySet();
    }

    /** Returns the subscribed regular expressions in ascending order. */
    Set<String> regexes() {
        return regexes.keySet();
    }

    /** Returns the number of members that subscribe with a regular expression. */
    int regexMembers() {
        return regexMembers;
    }

    /** Returns the assignor that most members request, with ties broken by name, or empty if no member requests one. */
    Optional<String> preferredAssignor() {
        String most = null;
        for (Map.Entry<String, Integer> entry : assignors.entrySet()) {
            if (most == null || entry.getValue() > assignors.get(most)) {
                most = entry.getKey();
            }
        }
        return Optional.ofNullable(most);
    }

    int classicMembers() {
        return classicMembers;
    }

    private static void countName(Map<String, Integer> counts, String key, int by) {
        if (!key.isEmpty()) {
            count(counts, key, by);
        }
    }

    /** Changes a reference count, and returns the result. A key without references has no entry. */
    static <K> int count(Map<K, Integer> counts, K key, int by) {
        return Objects.requireNonNullElse(
                counts.merge(key, by, (a, b) -> a + b == 0 ? null : Integer.valueOf(a + b)), 0);
    }
}
