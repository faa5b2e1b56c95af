package io.braid.broker.group;

import java.util.Objects;
import java.util.function.Predicate;

/**
 * The topics that a client may describe. Thread-safe.
 *
 * @param principal the client's principal
 * @param describes tests a topic name
 */
public record TopicAccess(String principal, Predicate<String> describes) {
    /** Unrestricted access. */
    public static final TopicAccess ALL = new TopicAccess("", topic -> true);

    public TopicAccess {
        Objects.requireNonNull(principal);
        Objects.requireNonNull(describes);
    }
}
