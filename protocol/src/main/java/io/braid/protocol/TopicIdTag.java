package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Message;

/** Adds a topic's id to the versions of TxnOffsetCommit that have only its name. Other brokers skip the tag. Stateless. */
public final class TopicIdTag {
    public static final int TAG = 10_003;

    private static final int BYTES = 2 * Long.BYTES;

    private TopicIdTag() {}

    /** Requires a version with tagged fields. */
    public static void add(Message topic, Uuid id) {
        ByteBuffer value =
                ByteBuffer.allocate(BYTES).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        TaggedValues.add(topic, TAG, value.array());
    }

    public static Optional<Uuid> of(Message topic) {
        return TaggedValues.find(topic, TAG, BYTES).map(value -> new Uuid(value.getLong(), value.getLong()));
    }
}
