package io.braid.protocol.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Strict decoding. {@code new String} would replace invalid bytes silently. Stateless. */
public final class Utf8 {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private Utf8() {}

    /** Consumes the bytes, and returns empty unless they are valid UTF-8. Keeps a byte order mark. */
    public static Optional<String> decode(ByteBuffer bytes) {
        if (bytes.hasArray()) { // several times as fast as a decoder
            String text = new String(
                    bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining(), StandardCharsets.UTF_8);
            if (text.indexOf(REPLACEMENT_CHARACTER) < 0) {
                bytes.position(bytes.limit());
                return Optional.of(text);
            }
        }
        return decode(bytes, StandardCharsets.UTF_8);
    }

    /** Returns the index of the next character that UTF-8 cannot encode, or -1. */
    public static int findUnpairedSurrogate(String text, int from) {
        int at = from;
        while (true) {
            while (at < text.length() && !Character.isSurrogate(text.charAt(at))) {
                at++;
            }
            if (at == text.length()) {
                return -1;
            } else if (Character.isBmpCodePoint(text.codePointAt(at))) {
                return at;
            }
            at += 2;
        }
    }

    /** Decodes input that has declared its encoding. An empty result leaves the buffer at the first invalid byte. */
    public static Optional<String> decode(ByteBuffer bytes, Charset charset) {
        try {
            return Optional.of(charset.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Removes a leading byte order mark from a decoded string. */
    public static String withoutMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
