package io.braid.broker.mqtt;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the values whose filters match a name, at a cost that does not depend on the other filters. Owned by one thread. */
final class FilterTrie<T> {
    /** The estimated heap of one level of a filter, apart from its text. */
    static final int LEVEL_BYTES = 220;

    private Map<String, FilterTrie<T>> children = Map.of();
    private Set<T> values = Set.of();

    void add(TopicFilter filter, T value) {
        FilterTrie<T> node = this;
        for (String level : TopicFilter.levels(filter.text())) {
            node.children = node.children.isEmpty() ? new HashMap<>(2) : node.children;
            node = node.children.computeIfAbsent(level, any -> new FilterTrie<>());
        }
        node.values = node.values.isEmpty() ? new LinkedHashSet<>(2) : node.values;
        node.values.add(value);
    }

    /** Removes a value that was added with this filter. */
    void remove(TopicFilter filter, T value) {
        remove(TopicFilter.levels(filter.text()), 0, value);
    }

    private void remove(String[] levels, int depth, T value) {
        if (depth == levels.length) {
            values.remove(value);
            return;
        }
        FilterTrie<T> child = children.get(levels[depth]);
        child.remove(levels, depth + 1, value);
        if (child.isEmpty()) {
            children.remove(levels[depth]);
        }
    }

    boolean isEmpty() {
        return children.isEmpty() && values.isEmpty();
    }

    /** Adds the matching values to a list. The name must have no wildcard. */
    void match(String name, List<T> found) {
        match(name, 0, found);
    }

    /** @param from the start of the next level, which is beyond the name's end after the last level */
    private void match(String name, int from, List<T> found) {
        boolean wildcards = from > 0 || !name.startsWith("$");
        FilterTrie<T> rest = wildcards ? children.get("#") : null;
        if (rest != null) {
            rest.collect(found);
        }
        if (from > name.length()) {
            collect(found);
        } else if (children.size() > (rest == null ? 0 : 1)) {
            int slash = name.indexOf('/', from);
            int end = slash < 0 ? name.length() : slash;
            FilterTrie<T> any = wildcards ? children.get("+") : null;
            if (any != null) {
                any.match(name, end + 1, found);
            }
            FilterTrie<T> same = children.get(name.substring(from, end));
            if (same != null) {
                same.match(name, end + 1, found);
            }
        }
    }

    private void collect(List<T> found) {
        for (T value : values) {
            found.add(value);
        }
    }
}
