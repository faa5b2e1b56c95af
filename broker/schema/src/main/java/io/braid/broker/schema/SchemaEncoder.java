package io.braid.broker.schema;

import io.braid.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts JSON to keys or values that start with a schema id. Thread-safe.
 *
 * @param message the name of a Protobuf message; if it is empty, the JSON selects one
 */
public record SchemaEncoder(int id, ParsedSchema schema, Optional<String> message) {

    /** Encodes UTF-8 JSON. Null, and data that already starts with a schema id, are returned unchanged. */
    public byte[] encode(byte[] json) throws SchemaException {
        if (json == null || Encoded.of(ByteBuffer.wrap(json), null).isPresent()) {
            return json;
        }
        byte[] payload = payload(StrictUtf8.decode(json, "the JSON"));
        return ByteBuffer.allocate(1 + Integer.BYTES + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload)
                .array();
    }

    /** Accepts a string without quotes, which is how users write keys, unless the string resembles malformed JSON. */
    private byte[] payload(String text) throws SchemaException {
        try {
            return schema.encode(text, message);
        } catch (SchemaException asJson) {
            if (Stream.of("{", "[", "\"").anyMatch(text.stripLeading()::startsWith) || acceptsArrays()) {
                throw asJson;
            }
            try {
                return schema.encode(Json.of(text), message);
            } catch (SchemaException asString) {
                asJson.addSuppressed(asString);
                throw asJson;
            }
        }
    }

    /** A JSON Schema without a {@code type} accepts strings too, but a line that is not JSON is then a mistake. */
    private boolean acceptsArrays() {
        try {
            return schema.format() == SchemaFormat.JSON && schema.encode("[]", message).length > 0;
        } catch (SchemaException e) {
            return false;
        }
    }
}
