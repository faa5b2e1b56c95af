package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** Adds a topic's id to the versions of TxnOffsetCommit that have only its name. Other brokers skip the tag. Stateless. */
public final class TopicIdTag {
    public static final int TAG = 10_003;

    private static final int BYTES = 2 * Long.BYTES;

    private TopicIdTag() {}

    /** Requires a version with tagged fields. */
    public static void add(Message topic, Uuid id) {
        ByteBuffer value =
                ByteBuffer.allocate(BYTES).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        topic.unknownTaggedFields().add(new RawTaggedField(TAG, value.array()));
    }

    public static Optional<Uuid> of(Message topic) {
        for (RawTaggedField field : topic.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == BYTES) {
                ByteBuffer value = ByteBuffer.wrap(field.data());
                return Optional.of(new Uuid(value.getLong(), value.getLong()));
            }
        }
        return Optional.empty();
    }
}
