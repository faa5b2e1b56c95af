package io.braid.image.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A union of scopes, with lookups in logarithmic time.
 *
 * @param scopes sorted by name; the constructor drops every scope that another one contains
 */
public record TopicScopes(List<TopicScope> scopes) {
    /** Sorts a scope directly before the scopes that it contains. */
    private static final Comparator<TopicScope> ORDER =
            Comparator.comparing(TopicScope::name).thenComparing(scope -> !scope.prefixed());

    public static final TopicScopes NONE = new TopicScopes(List.of());

    public TopicScopes {
        List<TopicScope> outermost = new ArrayList<>();
        for (TopicScope scope : scopes.stream().sorted(ORDER).toList()) {
            if (outermost.isEmpty() || !outermost.get(outermost.size() - 1).contains(scope)) {
                outermost.add(scope);
            }
        }
        scopes = List.copyOf(outermost);
    }

    public boolean contains(String topic) {
        return !scopes.isEmpty() && contains(TopicScope.topic(topic));
    }

    public boolean contains(TopicScope scope) {
        int at = Collections.binarySearch(scopes, scope, ORDER);
        return at >= 0 || (at < -1 && scopes.get(-at - 2).contains(scope));
    }

    public TopicScopes with(TopicScope scope) {
        return new TopicScopes(Stream.concat(scopes.stream(), Stream.of(scope)).toList());
    }
}
