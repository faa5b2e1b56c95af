package io.braid.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;

/**
 * Marks a topic as a view in topic descriptions. The tagged field holds the view's topic prefix in UTF-8. Clients that
 * do not know the tag skip it. Stateless.
 */
public final class ViewTag {
    public static final int TAG = 10_001;

    private ViewTag() {}

    /** Adds the field to a topic. The response version must support tagged fields. */
    public static void add(Message topic, String viewOf) {
        TaggedValues.add(topic, TAG, viewOf.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the topic prefix of a view, or empty if the topic is not a view. */
    public static Optional<String> of(Message topic) {
        return TaggedValues.find(topic, TAG).map(value -> new String(value, StandardCharsets.UTF_8));
    }
}
