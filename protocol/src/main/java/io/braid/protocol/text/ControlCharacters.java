package io.braid.protocol.text;

import java.util.HexFormat;

/**
 * Escapes the characters with which a client-chosen string could control a terminal, start a new line, or reorder the
 * text around it. The escapes are those of JSON, so an escaped line of JSON still has the same value. Stateless.
 */
public final class ControlCharacters {

    private ControlCharacters() {}

    /** Returns whether {@code c} is a C0 or C1 control, a line or paragraph separator, or a bidirectional control. */
    public static boolean isControl(int c) {
        return Character.isISOControl(c)
                || c == 0x061C
                || c == 0x200E
                || c == 0x200F
                || (c >= 0x2028 && c <= 0x202E)
                || (c >= 0x2066 && c <= 0x2069);
    }

    /** Returns {@code text} with every control character escaped. */
    public static String escape(String text) {
        return escapeExcept(text, "");
    }

    /** Returns {@code text} with every control character escaped, except the characters of {@code kept}. */
    public static String escapeExcept(String text, String kept) {
        StringBuilder escaped = null;
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isControl(c) && kept.indexOf(c) < 0) {
                if (escaped == null) {
                    escaped = new StringBuilder();
                }
                escaped.append(text, copied, i).append(escape(c));
                copied = i + 1;
            }
        }
        return escaped == null
                ? text
                : escaped.append(text, copied, text.length()).toString();
    }

    private static String escape(char c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(c);
        };
    }
}
