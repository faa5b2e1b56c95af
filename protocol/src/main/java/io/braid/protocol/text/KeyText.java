package io.braid.protocol.text;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Shows the key of a record in a message. Stateless. */
public final class KeyText {
    private static final int MAX_BYTES = 64;

    private KeyText() {}

    public static String quote(byte[] key) {
        return quote(ByteBuffer.wrap(key), 0, key.length);
    }

    /** Returns the start of a key: in quotes if it is printable UTF-8, and otherwise in hexadecimal. */
    public static String quote(ByteBuffer in, int at, int length) {
        byte[] shown = new byte[Math.min(length, MAX_BYTES)];
        in.get(at, shown);
        String text = new String(shown, StandardCharsets.UTF_8);
        String rest = length > shown.length ? "... (" + length + " bytes)" : "";
        return text.chars().anyMatch(c -> c == 0xFFFD || ControlCharacters.isControl(c))
                ? "0x" + HexFormat.of().formatHex(shown) + rest
                : "'" + text + "'" + rest;
    }
}
