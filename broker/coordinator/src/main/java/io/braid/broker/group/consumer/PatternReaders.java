package io.braid.broker.group.consumer;

import io.braid.broker.group.TopicAccess;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What the members that ask by an expression may know of. Their rights are not in the log, so after a restart a member has to be heard
 * first. Owned by the group.
 */
final class PatternReaders {
    private final Map<String, Reader> readers = new HashMap<>();
    /** How many members of a principal ask for an expression. */
    private final Map<String, Map<String, Integer>> principals = new TreeMap<>();

    private boolean changed;

    private record Reader(String regex, TopicAccess access) {}

    /** A member spoke; {@code regex} is "" when it asks for names only. */
    void heard(String memberId, String regex, TopicAccess access) {
        if (regex.isEmpty()) {
            remove(memberId);
            return;
        }
        Reader before = readers.put(memberId, new Reader(regex, access));
        if (before == null
                || !before.regex().equals(regex)
                || !before.access().principal().equals(access.principal())) {
            count(regex, access.principal(), 1);
            forget(before);
        }
    }

    void remove(String memberId) {
        forget(readers.remove(memberId));
    }

    private void forget(Reader reader) {
        if (reader != null) {
            count(reader.regex(), reader.access().principal(), -1);
        }
    }

    private void count(String regex, String principal, int by) {
        Map<String, Integer> counts = principals.computeIfAbsent(regex, any -> new TreeMap<>());
        int before = counts.getOrDefault(principal, 0);
        if (before + by == 0) {
            counts.remove(principal);
        } else {
            counts.put(principal, before + by);
        }
        if (counts.isEmpty()) {
            principals.remove(regex);
        }
        changed |= before == 0 || before + by == 0;
    }

    /** Whether other principals ask for the expressions than at the last {@link #take}. */
    boolean changed() {
        return changed;
    }

    /** How many members have been heard. */
    int count() {
        return readers.size();
    }

    /** Whether the member may be told of a topic that its expression matches. */
    boolean mayKnow(String memberId, String topic) {
        Reader reader = readers.get(memberId);
        return reader != null && reader.access().describes().test(topic);
    }

    /** "" for one that was not heard. */
    String principalOf(String memberId) {
        Reader reader = readers.get(memberId);
        return reader == null ? "" : reader.access().principal();
    }

    /** For each expression, what each principal that asks for it may know of. */
    Map<String, Map<String, Predicate<String>>> take() {
        changed = false;
        Map<String, Map<String, Predicate<String>>> taken = new HashMap<>();
        for (Reader reader : readers.values()) {
            taken.computeIfAbsent(reader.regex(), any -> new TreeMap<>())
                    .put(reader.access().principal(), reader.access().describes());
        }
        return taken;
    }
}
