package io.braid.cli.console;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** Adds keys and values to JSON objects. Stateless. */
public final class JsonBytes {
    private JsonBytes() {}

    /** Adds bytes or null as a string. Bytes that are not valid UTF-8 go to a field whose name ends in {@code Base64}. */
    public static void put(Map<String, Object> fields, String name, byte[] bytes) {
        CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
        try {
            fields.put(
                    name,
                    bytes == null ? null : utf8.decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            fields.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }
}
