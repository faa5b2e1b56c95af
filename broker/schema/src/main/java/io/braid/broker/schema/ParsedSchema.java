package io.braid.broker.schema;

import io.braid.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A schema with its references resolved, from {@link SchemaFormat#parse}. Every method has a bounded cost, but is too
 * slow for an event loop. Thread-safe.
 */
public final class ParsedSchema {
    static final int MAX_REASONS = 20;
    private static final int MAX_REASON_CHARS = 500;

    private final SchemaFormat format;
    private final Codec codec;
    private final int sizeBytes;

    ParsedSchema(SchemaFormat format, Codec codec, int sizeBytes) {
        this.format = format;
        this.codec = codec;
        this.sizeBytes = Math.max(sizeBytes, codec.expandedBytes());
    }

    void verify() throws SchemaException {
        format.guard(() -> {
            codec.verify();
            return null;
        });
    }

    public SchemaFormat format() {
        return format;
    }

    /** Returns the weight in a cache: at least the size of the source, including the references. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the text that a registry stores and returns.
     *
     * @param normalize whether to also sort the parts whose order has no meaning
     */
    public String text(boolean normalize) throws SchemaException {
        return format.guard(() -> codec.text(normalize));
    }

    /** Returns a string that is equal for all spellings of this schema. It excludes the format and the references. */
    public String identity(boolean normalize) throws SchemaException {
        return format.guard(() -> codec.identity(normalize));
    }

    /** Returns whether two schemas differ only as registries reformat them, for example in the order of keys. */
    public boolean isEquivalentTo(ParsedSchema other) throws SchemaException {
        return format == other.format && format.guard(() -> codec.isEquivalentTo(other.codec));
    }

    /** Returns the base64 descriptor of a Protobuf schema, and the text of any other schema. */
    public String serialized() throws SchemaException {
        return format.guard(codec::serialized);
    }

    /** Returns the first reasons why this schema cannot read all data of the writer, or an empty list if it can. */
    public List<String> incompatibilities(ParsedSchema writer) {
        if (format != writer.format) {
            return List.of("a reader with schema type " + format + " cannot read " + writer.format + " data");
        }
        try {
            WorkBudget budget = new WorkBudget(SchemaLimits.MAX_COMPARISON_STEPS);
            return format.guard(() -> codec.incompatibilities(writer.codec, budget)).stream()
                    .distinct()
                    .limit(MAX_REASONS)
                    .map(reason -> SchemaException.shorten(reason, MAX_REASON_CHARS))
                    .toList();
        } catch (SchemaException e) {
            return List.of("cannot compare the schemas: " + e.getMessage());
        }
    }

    /** Validates the bytes that follow a schema id prefix, or plain JSON. */
    public void validate(ByteBuffer payload) throws SchemaException {
        validate(payload, Optional.empty(), WorkBudget.forBytes(payload.remaining()));
    }

    /**
     * Validates a payload, and leaves the positions of the buffers unchanged.
     *
     * @param headerRest see {@link Encoded#headerRest}
     * @param budget shared by the payloads of one batch
     * @throws SchemaException with the field and the cause
     */
    public void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget)
            throws SchemaException {
        format.guard(() -> {
            codec.validate(payload, headerRest, budget);
            return null;
        });
    }

    /**
     * Converts JSON, in the form that {@link #decode} returns, to the bytes that follow a schema id prefix.
     *
     * @param messageType the name of a Protobuf message; empty selects it by the JSON
     */
    public byte[] encode(String json, Optional<String> messageType) throws SchemaException {
        if (json.length() > SchemaLimits.MAX_JSON_CHARS) {
            throw new SchemaException("the JSON exceeds " + SchemaLimits.MAX_JSON_CHARS + " characters");
        }
        if (messageType.isPresent() && format != SchemaFormat.PROTOBUF) {
            throw new SchemaException("only Protobuf schemas have message types, but the schema type is " + format);
        }
        return format.guard(() -> codec.encode(json, messageType));
    }

    /** Converts a key or value to one line of JSON. */
    public String decode(Encoded data) throws SchemaException {
        SchemaLimits.checkEncodedSize(data.payload().remaining());
        return Json.escapeUnpairedSurrogates(format.guard(() -> codec.decode(data)));
    }
}
