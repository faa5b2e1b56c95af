package io.braid.protocol;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Marks a topic as a view in topic descriptions. The tagged field holds the view's topic prefix in UTF-8. Clients that
 * do not know the tag skip it. Stateless.
 */
public final class ViewTag {
    public static final int TAG = 10_001;

    private ViewTag() {}

    /** Adds the field to a topic. The response version must support tagged fields. */
    public static void add(Message topic, String viewOf) {
        topic.unknownTaggedFields().add(new RawTaggedField(TAG, viewOf.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the topic prefix of a view, or empty if the topic is not a view. */
    public static Optional<String> of(Message topic) {
        List<RawTaggedField> fields = topic.unknownTaggedFields();
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG) {
                return Optional.of(new String(field.data(), StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }
}
