package io.braid.broker.schema;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The format-specific part of a {@link ParsedSchema}, which documents the methods, applies the size limits, and converts
 * the runtime exceptions of the format's library. Thread-safe.
 */
interface Codec {
    /** Applies the rules that only new registrations must meet. */
    default void verify() throws IOException {}

    /** Returns the size of a source that would need as much heap, if a short source expands to a large structure. */
    default int expandedBytes() {
        return 0;
    }

    String text(boolean normalize) throws IOException;

    default String identity(boolean normalize) throws IOException {
        return text(normalize);
    }

    default boolean isEquivalentTo(Codec other) throws IOException {
        return JsonTrees.equivalent(text(false), other.text(false));
    }

    default String serialized() throws IOException {
        return text(false);
    }

    /** Compares this schema, as the reader, with a writer of the same class. */
    List<String> incompatibilities(Codec writer, WorkBudget budget) throws IOException;

    /** Leaves the positions of the buffers unchanged. */
    void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget) throws IOException;

    byte[] encode(String json, Optional<String> messageType) throws IOException;

    /** Converts a payload to one JSON value, within the limit of {@link BoundedText}. */
    String decode(Encoded data) throws IOException;
}
