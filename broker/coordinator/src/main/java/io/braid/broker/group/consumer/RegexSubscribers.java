package io.braid.broker.group.consumer;

import io.braid.broker.group.TopicAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The topic permissions of the members that subscribe with a regular expression. Permissions are not persisted, so
 * after a load they are unknown until the member's next heartbeat. Owned by the group.
 */
final class RegexSubscribers {
    private final Map<String, Reader> readers = new HashMap<>();
    /** The number of members per regular expression and principal. */
    private final Map<List<String>, Integer> principals = new HashMap<>();

    private boolean changed;

    private record Reader(String regex, TopicAccess access) {}

    /** Records a member's heartbeat. {@code regex} is "" if the member subscribes by name only. */
    void onHeartbeat(String memberId, String regex, TopicAccess access) {
        if (regex.isEmpty()) {
            remove(memberId);
            return;
        }
        Reader before = readers.put(memberId, new Reader(regex, access));
        if (before == null
                || !before.regex().equals(regex)
                || !before.access().principal().equals(access.principal())) {
            count(regex, access.principal(), 1);
            release(before);
        }
    }

    void remove(String memberId) {
        release(readers.remove(memberId));
    }

    private void release(Reader reader) {
        if (reader != null) {
            count(reader.regex(), reader.access().principal(), -1);
        }
    }

    private void count(String regex, String principal, int by) {
        int members = Subscriptions.count(principals, List.of(regex, principal), by);
        changed |= members == 0 || members == by;
    }

    /** Returns whether the principals of any expression have changed since the last {@link #takePermissions}. */
    boolean changed() {
        return changed;
    }

    /** Returns the number of members whose permissions are known. */
    int count() {
        return readers.size();
    }

    /** Returns whether the member may describe a topic that its expression matches. */
    boolean mayDescribe(String memberId, String topic) {
        Reader reader = readers.get(memberId);
        return reader != null && reader.access().describes().test(topic);
    }

    /** Returns the member's principal, or "" if it is not known yet. */
    String principalOf(String memberId) {
        Reader reader = readers.get(memberId);
        return reader == null ? "" : reader.access().principal();
    }

    /** Returns the topic permissions by expression and principal, and resets {@link #changed}. */
    Map<String, Map<String, Predicate<String>>> takePermissions() {
        changed = false;
        Map<String, Map<String, Predicate<String>>> taken = new HashMap<>();
        for (Reader reader : readers.values()) {
            taken.computeIfAbsent(reader.regex(), any -> new TreeMap<>())
                    .put(reader.access().principal(), reader.access().describes());
        }
        return taken;
    }
}
