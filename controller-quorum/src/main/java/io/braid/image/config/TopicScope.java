package io.braid.image.config;

import java.util.Objects;

/**
 * One topic, or all topics whose names start with a prefix.
 *
 * @param prefixed whether {@code name} is a prefix
 */
public record TopicScope(String name, boolean prefixed) {
    public static final TopicScope ALL = prefix("");

    public TopicScope {
        Objects.requireNonNull(name);
    }

    public static TopicScope topic(String name) {
        return new TopicScope(name, false);
    }

    public static TopicScope prefix(String prefix) {
        return new TopicScope(prefix, true);
    }

    public boolean contains(String topic) {
        return prefixed ? topic.startsWith(name) : topic.equals(name);
    }

    public boolean contains(TopicScope other) {
        return prefixed ? other.name.startsWith(name) : equals(other);
    }

    /** Returns whether the scopes have a topic in common, in which case one contains the other. */
    public boolean overlaps(TopicScope other) {
        return contains(other) || other.contains(this);
    }

    /** Describes the scope for messages, for example "the topics with the prefix orders.". */
    public String describe() {
        return !prefixed ? "the topic " + name : name.isEmpty() ? "all topics" : "the topics with the prefix " + name;
    }
}
