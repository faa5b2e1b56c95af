package io.braid.broker.group.consumer;

import io.braid.broker.pattern.ClientPattern;

/**
 * A regular expression for topic names, in the syntax of RE2 (KIP-848), which matches in linear time. The whole name must
 * match. Internal topics match only an expression that contains the two underscores of their names, so that
 * {@code .*} selects only application topics. Immutable.
 */
final class TopicPattern {

    private final ClientPattern pattern;
    private final boolean internal;

    private TopicPattern(ClientPattern pattern, boolean internal) {
        this.pattern = pattern;
        this.internal = internal;
    }

    /** @throws IllegalArgumentException if the expression is invalid or too large; the message gives the reason */
    static TopicPattern compile(String regex) {
        return new TopicPattern(ClientPattern.compile(regex), regex.contains("__"));
    }

    boolean matches(String topic, boolean isInternal) {
        return (internal || !isInternal) && pattern.matches(topic);
    }
}
