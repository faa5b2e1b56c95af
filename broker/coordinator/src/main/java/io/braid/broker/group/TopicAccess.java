package io.braid.broker.group;

import java.util.Objects;
import java.util.function.Predicate;

/**
 * Which topics a client may know of. Thread-safe.
 *
 * @param principal whose rights these are
 * @param describes whether the topic of a name is one of them
 */
public record TopicAccess(String principal, Predicate<String> describes) {
    /** Where nobody is kept from anything. */
    public static final TopicAccess ALL = new TopicAccess("", topic -> true);

    public TopicAccess {
        Objects.requireNonNull(principal);
        Objects.requireNonNull(describes);
    }
}
