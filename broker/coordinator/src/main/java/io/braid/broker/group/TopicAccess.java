package io.braid.broker.group;

import java.util.Objects;
import java.util.function.Predicate;

/**
 * The topics that a client may describe. Thread-safe.
 *
 * @param principal the client's principal
 * @param describes tests a topic name
 * @param readsPrefix tests whether the client may read all current and future topics with a prefix
 */
public record TopicAccess(String principal, Predicate<String> describes, Predicate<String> readsPrefix) {
    /** Unrestricted access. */
    public static final TopicAccess ALL = new TopicAccess("", topic -> true, prefix -> true);

    public TopicAccess {
        Objects.requireNonNull(principal);
        Objects.requireNonNull(describes);
    }

    public TopicAccess(String principal, Predicate<String> describes) {
        this(principal, describes, prefix -> false);
    }
}
