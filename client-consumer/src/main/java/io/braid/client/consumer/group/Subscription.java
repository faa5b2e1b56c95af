package io.braid.client.consumer.group;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A member's subscription: either topic names or a pattern. Immutable.
 *
 * @param topics sorted, so that requests are deterministic
 * @param expression a regular expression in RE2/J syntax; if present, {@code topics} is empty
 */
record Subscription(SortedSet<String> topics, Optional<String> expression) {
    static final Subscription NONE = new Subscription(new TreeSet<>(), Optional.empty());

    Subscription {
        topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
        if (expression.isPresent() && (expression.get().isEmpty() || !topics.isEmpty())) {
            throw new IllegalArgumentException(
                    "a subscription needs either topics or a non-empty pattern: " + topics + " and " + expression);
        }
    }

    static Subscription to(Set<String> topics) {
        return new Subscription(new TreeSet<>(topics), Optional.empty());
    }

    static Subscription matching(String expression) {
        return new Subscription(new TreeSet<>(), Optional.of(expression));
    }

    boolean isEmpty() {
        return topics.isEmpty() && expression.isEmpty();
    }
}
