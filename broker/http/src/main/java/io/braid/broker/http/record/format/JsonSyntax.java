package io.braid.broker.http.record.format;

import com.fasterxml.jackson.core.StreamReadConstraints;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Checks that bytes are one JSON value (RFC 8259) within the default limits of Jackson, which many readers use. A parser
 * would cost several times as much as the rest of a record's output. Does not check UTF-8. Used by one thread.
 */
final class JsonSyntax {
    private static final int INVALID = -1;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long HIGH_BITS = EACH_BYTE << 7;
    private static final boolean[] PLAIN_IN_STRING = new boolean[256];

    static {
        for (int one = ' '; one < 0x7f; one++) {
            PLAIN_IN_STRING[one] = one != '"' && one != '\\';
        }
    }

    private final byte[] bytes;
    private boolean plain = true;

    JsonSyntax(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the index of the next quote, backslash or byte that is not printable ASCII, or else the end. */
    static int skipPlain(byte[] text, int from) {
        int index = from;
        for (; index <= text.length - Long.BYTES; index += Long.BYTES) {
            long word = (long) WORDS.get(text, index);
            // Each term sets the high bit of some such bytes, and carries only into the bytes after them.
            long found = (word + EACH_BYTE)
                    | (word - EACH_BYTE * ' ')
                    | ((word ^ (EACH_BYTE * '"')) - EACH_BYTE)
                    | ((word ^ (EACH_BYTE * '\\')) - EACH_BYTE);
            if ((found & HIGH_BITS) != 0) {
                return index + Long.numberOfTrailingZeros(found & HIGH_BITS) / Byte.SIZE;
            }
        }
        while (index < text.length && PLAIN_IN_STRING[text[index] & 0xff]) {
            index++;
        }
        return index;
    }

    boolean isValid() {
        int end = value(space(0), 0);
        return end != INVALID && space(end) == bytes.length;
    }

    /** Returns whether the valid JSON is ASCII on one line, without DEL. */
    boolean isPlain() {
        return plain;
    }

    /** Returns whether the bytes start like an object or an array. */
    boolean isStructure() {
        int first = at(space(0));
        return first == '{' || first == '[';
    }

    /** Returns whether the valid JSON is an object with only one member, which is a string and has a name of ASCII letters or digits. */
    boolean hasOnlyString(String name) {
        int start = space(0);
        int nameAt = space(start + 1);
        int nameEnd = at(start) == '{' ? string(nameAt) : INVALID;
        int end = nameEnd == INVALID ? INVALID : string(space(space(nameEnd) + 1));
        return end != INVALID
                && at(space(end)) == '}'
                && JsonText.unescape(ByteBuffer.wrap(bytes, nameAt, nameEnd - nameAt))
                        .equals(ByteBuffer.wrap(('"' + name + '"').getBytes(StandardCharsets.US_ASCII)));
    }

    private int at(int index) {
        return index < bytes.length ? bytes[index] : 0;
    }

    // Each of the following methods returns the index after its token, or INVALID.

    private int space(int from) {
        int index = from;
        for (int next = at(index); next <= ' '; next = at(++index)) {
            if (next == '\n' || next == '\r') {
                plain = false;
            } else if (next != ' ' && next != '\t') {
                break;
            }
        }
        return index;
    }

    private int value(int from, int depth) {
        return switch (at(from)) {
            case '"' -> string(from);
            case '{' -> elements(from, '}', depth + 1);
            case '[' -> elements(from, ']', depth + 1);
            case 't' -> word(from, "true");
            case 'f' -> word(from, "false");
            case 'n' -> word(from, "null");
            default -> number(from);
        };
    }

    private int elements(int from, char closing, int depth) {
        if (depth > StreamReadConstraints.DEFAULT_MAX_DEPTH) {
            return INVALID;
        }
        int index = space(from + 1);
        if (at(index) == closing) {
            return index + 1;
        }
        while (true) {
            index = closing == '}' ? name(index) : index;
            index = index == INVALID ? INVALID : value(index, depth);
            if (index == INVALID) {
                return INVALID;
            }
            index = space(index);
            if (at(index) != ',') {
                return at(index) == closing ? index + 1 : INVALID;
            }
            index = space(index + 1);
        }
    }

    /** Includes the colon and the whitespace after it. */
    private int name(int from) {
        int end = string(from);
        if (end == INVALID || end - from - 2 > StreamReadConstraints.DEFAULT_MAX_NAME_LEN) {
            return INVALID;
        }
        int colon = space(end);
        return at(colon) == ':' ? space(colon + 1) : INVALID;
    }

    private int string(int from) {
        if (at(from) != '"') {
            return INVALID;
        }

        int index = from + 1;
        while (index != INVALID) {
            index = skipPlain(bytes, index);
            int next = at(index++);
            if (next == '"') {
                return index;
            } else if (next == '\\') {
                index = escape(index);
            } else if (next < 0 || next == 0x7f) {
                plain = false;
            } else {
                return INVALID;
            }
        }
        return INVALID;
    }

    private int escape(int from) {
        if (at(from) != 'u') {
            return "\"\\/bfnrt".indexOf(at(from)) < 0 ? INVALID : from + 1;
        }
        for (int i = 1; i <= 4; i++) {
            if (!HexFormat.isHexDigit(at(from + i))) {
                return INVALID;
            }
        }
        return from + 5;
    }

    private int word(int from, String word) {
        for (int i = 1; i < word.length(); i++) {
            if (at(from + i) != word.charAt(i)) {
                return INVALID;
            }
        }
        return from + word.length();
    }

    private int number(int from) {
        int first = at(from) == '-' ? from + 1 : from;
        int index = at(first) == '0' ? first + 1 : digits(first);
        if (index != INVALID && at(index) == '.') {
            index = digits(index + 1);
        }
        if (index != INVALID && (at(index) == 'e' || at(index) == 'E')) {
            index = digits(at(index + 1) == '+' || at(index + 1) == '-' ? index + 2 : index + 1);
        }
        return index - first > StreamReadConstraints.DEFAULT_MAX_NUM_LEN ? INVALID : index;
    }

    private int digits(int from) {
        int index = from;
        while (at(index) >= '0' && at(index) <= '9') {
            index++;
        }
        return index == from ? INVALID : index;
    }
}
