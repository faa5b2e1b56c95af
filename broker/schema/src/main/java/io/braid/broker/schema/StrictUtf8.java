package io.braid.broker.schema;

import io.braid.protocol.text.Utf8;
import java.nio.ByteBuffer;

/** Decodes UTF-8, and rejects the invalid bytes that Java would replace. */
final class StrictUtf8 {
    private StrictUtf8() {}

    /** @param subject names the bytes in the error message */
    static String decode(byte[] bytes, String subject) throws SchemaException {
        return Utf8.decode(ByteBuffer.wrap(bytes))
                .orElseThrow(() -> new SchemaException(subject + " is not valid UTF-8"));
    }
}
