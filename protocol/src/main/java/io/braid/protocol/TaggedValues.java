package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** Writes and reads the tagged fields that Braid adds to Kafka's messages. A search that finds nothing allocates nothing. Stateless. */
public final class TaggedValues {
    private static final int ANY_SIZE = -1;

    private TaggedValues() {}

    /** Adds a field that the message does not have yet. Keeps the tags in ascending order, as the protocol requires. */
    public static void add(Message message, int tag, byte[] value) {
        List<RawTaggedField> fields = message.unknownTaggedFields();
        int at = fields.size();
        while (at > 0 && fields.get(at - 1).tag() > tag) {
            at--;
        }
        fields.add(at, new RawTaggedField(tag, value));
    }

    public static void addInt(Message message, int tag, int value) {
        add(message, tag, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    public static void addLong(Message message, int tag, long value) {
        add(message, tag, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    public static Optional<byte[]> find(Message message, int tag) {
        return Optional.ofNullable(first(message, tag, ANY_SIZE));
    }

    /** Ignores a field of another size. */
    public static Optional<ByteBuffer> find(Message message, int tag, int size) {
        return Optional.ofNullable(first(message, tag, size)).map(ByteBuffer::wrap);
    }

    public static int findInt(Message message, int tag, int absent) {
        byte[] value = first(message, tag, Integer.BYTES);
        return value == null ? absent : ByteBuffer.wrap(value).getInt();
    }

    public static OptionalLong findLong(Message message, int tag) {
        byte[] value = first(message, tag, Long.BYTES);
        return value == null
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(value).getLong());
    }

    private static byte[] first(Message message, int tag, int size) {
        List<RawTaggedField> fields = message.unknownTaggedFields();
        for (int i = 0; i < fields.size(); i++) { // avoids allocating an iterator for every batch
            RawTaggedField field = fields.get(i);
            if (field.tag() == tag && (size == ANY_SIZE || field.size() == size)) {
                return field.data();
            }
        }
        return null;
    }
}
