package io.braid.broker.http.api;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Undoes the escapes of URLs. Stateless. */
final class Escapes {
    private Escapes() {}

    /**
     * The text that was meant.
     *
     * @param plusIsSpace as in queries
     */
    static String undo(String escaped, boolean plusIsSpace) {
        byte[] bytes = escaped.getBytes(StandardCharsets.UTF_8);
        int size = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '%') {
                int high = digit(bytes, i + 1);
                int low = digit(bytes, i + 2);
                if (high < 0 || low < 0) {
                    throw Refusal.invalid("the URL has a % without two hexadecimal digits behind it: " + escaped);
                }
                bytes[size++] = (byte) (high << 4 | low);
                i += 2;
            } else {
                bytes[size++] = plusIsSpace && bytes[i] == '+' ? (byte) ' ' : bytes[i];
            }
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, 0, size))
                    .toString();
        } catch (CharacterCodingException e) {
            throw Refusal.invalid("the URL has escapes that are not UTF-8: " + escaped);
        }
    }

    private static int digit(byte[] bytes, int at) {
        return at < bytes.length ? Character.digit(bytes[at], 16) : -1;
    }
}
