package io.braid.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Decodes UTF-8, and rejects the invalid bytes that Java would replace. */
final class StrictUtf8 {
    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private StrictUtf8() {}

    /** @param subject names the bytes in the error message */
    static String decode(byte[] bytes, String subject) throws SchemaException {
        String text = new String(bytes, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !Arrays.equals(bytes, text.getBytes(UTF_8))) {
            throw new SchemaException(subject + " is not valid UTF-8");
        }
        return text;
    }
}
