package io.braid.broker.http.api;

import io.braid.broker.token.TokenScope.Operation;

/** The scope that a token needs for a {@link Route}. */
public record Permission(Operation operation, Target target) {
    /** The part of a request that names its resource. */
    public enum Target {
        /** The path variable {@code topic}, and {@code key} if the route has it. */
        TOPIC,
        /** The path variable {@code topic}, and the parameter {@code key} if the request has it. */
        FILTERED_TOPIC,
        /** The path variable {@code topic}, and all keys that start with the parameter {@code prefix}. */
        KEY_RANGE,
        /** The path variable {@code topic}, and the keys in the body, which the route passes to {@link Client#requireScope}. */
        TOPIC_AND_KEYS,
        /** The path of a Durable Stream. */
        STREAM,
        /** The path variable {@code group}. */
        GROUP,
        /** The path variable {@code group}, and the topics of the body's {@code positions}. */
        GROUP_AND_POSITIONS,
        /** The path variable {@code group}, and the field {@code topic} of the body. */
        GROUP_AND_TOPIC,
        /** The topics and keys in the body, which the route passes to {@link Client#requireScope}. */
        KEYS_IN_BODY
    }

    public static final Permission READ_TOPIC = new Permission(Operation.READ, Target.TOPIC);
    public static final Permission READ_FILTERED_TOPIC = new Permission(Operation.READ, Target.FILTERED_TOPIC);
    public static final Permission LIST_KEYS = new Permission(Operation.READ, Target.KEY_RANGE);
    public static final Permission READ_KEYS = new Permission(Operation.READ, Target.TOPIC_AND_KEYS);
    public static final Permission WRITE_KEYS = new Permission(Operation.WRITE, Target.TOPIC_AND_KEYS);
    public static final Permission WRITE_TOPIC = new Permission(Operation.WRITE, Target.TOPIC);
    public static final Permission APPEND = new Permission(Operation.WRITE, Target.KEYS_IN_BODY);
    public static final Permission RECEIVE = new Permission(Operation.READ, Target.GROUP_AND_TOPIC);
    public static final Permission WAIT = new Permission(Operation.READ, Target.GROUP_AND_POSITIONS);
    public static final Permission ACKNOWLEDGE = new Permission(Operation.READ, Target.GROUP);
}
