package io.braid.broker.schema;

import io.braid.broker.config.key.RecordPart;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * A key or value that names its schema. The buffers are views of the record's bytes.
 *
 * <p>The schema is named by the byte 0 and a 4-byte id, or by the byte 1 and a 16-byte GUID. That prefix either precedes
 * the payload or is the value of a record header. For Protobuf, the indexes of the message type follow the prefix.
 *
 * @param headerRest the bytes after the prefix if a header holds it; otherwise empty, and they start the payload
 */
public record Encoded(SchemaId schema, Optional<ByteBuffer> headerRest, ByteBuffer payload) {
    public static final String KEY_HEADER = "__key_schema_id";
    public static final String VALUE_HEADER = "__value_schema_id";

    public static String headerOf(RecordPart part) {
        return part == RecordPart.KEY ? KEY_HEADER : VALUE_HEADER;
    }

    /**
     * Recognizes a key or value, or returns empty if it names no schema.
     *
     * @param data null for a null key or a tombstone
     * @param header the last value of {@link #KEY_HEADER} or {@link #VALUE_HEADER}, or null
     */
    public static Optional<Encoded> of(ByteBuffer data, byte[] header) {
        if (data == null) {
            return Optional.empty();
        }
        ByteBuffer payload = data.slice();
        if (header != null) {
            ByteBuffer prefix = ByteBuffer.wrap(header);
            Optional<SchemaId> named = readNumber(prefix).or(() -> readGuid(prefix));
            if (named.isPresent()) {
                return Optional.of(new Encoded(named.get(), Optional.of(prefix.slice()), payload));
            }
        }
        // Serializers write GUIDs only to headers. In a payload, the byte 1 would match unrelated binary data.
        return readNumber(payload).map(id -> new Encoded(id, Optional.empty(), payload.slice()));
    }

    /** Requires a positive id, which also rules out small numbers from Kafka's LongSerializer. */
    private static Optional<SchemaId> readNumber(ByteBuffer in) {
        if (in.remaining() < 1 + Integer.BYTES || in.get(0) != 0 || in.getInt(1) <= 0) {
            return Optional.empty();
        }
        return Optional.of(new SchemaId(in.position(1).getInt(), Optional.empty()));
    }

    private static Optional<SchemaId> readGuid(ByteBuffer in) {
        if (in.remaining() < 1 + 2 * Long.BYTES || in.get(0) != 1) {
            return Optional.empty();
        }
        in.position(1);
        return Optional.of(new SchemaId(0, Optional.of(new UUID(in.getLong(), in.getLong()))));
    }

    byte[] payloadBytes() {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(payload.position(), bytes);
        return bytes;
    }
}
