package io.braid.broker.http.record.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** The UTF-8 bytes of a JSON text. A generator would rewrite its numbers and escapes, so values are copied from here. Used by one thread. */
public final class JsonText {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int HEX_ESCAPE_BYTES = 6;

    private final byte[] bytes;
    private int bytePosition;
    private long charPosition;

    public JsonText(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the valid JSON between two character offsets, without whitespace between its tokens. Offsets must increase from call to call. */
    public byte[] compact(long fromChar, long toChar) {
        int from = seek(fromChar);
        byte[] value = Arrays.copyOfRange(bytes, from, seek(toChar));
        int size = 0;
        for (int at = 0; at < value.length; ) {
            int end = at + 1;
            if (value[at] == '"') {
                while (value[end] != '"') {
                    end += value[end] == '\\' ? 2 : 1;
                }
                end++;
            }
            if (value[at] > ' ') {
                if (size < at) {
                    System.arraycopy(value, at, value, size, end - at);
                }
                size += end - at;
            }
            at = end;
        }
        return size == value.length ? value : Arrays.copyOf(value, size);
    }

    private int seek(long charOffset) {
        int at = bytePosition;
        for (long chars = charPosition; chars < charOffset; chars++) {
            if (bytes[at] >= 0) {
                at++;
            } else {
                int length = Math.max(1, Integer.numberOfLeadingZeros(~bytes[at] << 24));
                at += length;
                chars += length == 4 ? 1 : 0;
            }
        }
        charPosition = charOffset;
        bytePosition = at;
        return at;
    }

    /** Replaces the escapes in a JSON object, array or string with their characters. Returns any other buffer itself. */
    public static ByteBuffer unescape(ByteBuffer json) {
        int at = json.position();
        while (at < json.limit() && Character.isWhitespace(json.get(at))) {
            at++;
        }
        if (at == json.limit() || "{[\"".indexOf(json.get(at)) < 0) {
            return json;
        }
        while (at < json.limit() && json.get(at) != '\\') {
            at++;
        }
        if (at == json.limit()) {
            return json;
        }
        ByteBuffer in = json.duplicate();
        ByteBuffer out = ByteBuffer.allocate(in.remaining());
        StringBuilder run = new StringBuilder(); // a surrogate pair has two escapes
        while (in.hasRemaining()) {
            for (int next = readEscape(in); next >= 0; next = readEscape(in)) {
                run.append((char) next);
            }
            if (run.isEmpty()) {
                out.put(in.get());
            } else {
                out.put(run.toString().getBytes(UTF_8));
                run.setLength(0);
            }
        }
        return out.flip();
    }

    /** Consumes an escape and returns its character, or returns -1. */
    private static int readEscape(ByteBuffer in) {
        int at = in.position();
        if (in.remaining() < 2 || in.get(at) != '\\') {
            return -1;
        }
        int kind = ESCAPES.indexOf(in.get(at + 1));
        if (kind >= 0) {
            in.position(at + 2);
            return ESCAPED.charAt(kind);
        }
        if (in.get(at + 1) != 'u' || in.remaining() < HEX_ESCAPE_BYTES) {
            return -1;
        }
        int code = 0;
        for (int i = at + 2; i < at + HEX_ESCAPE_BYTES; i++) {
            if (!HexFormat.isHexDigit(in.get(i))) {
                return -1;
            }
            code = code << 4 | HexFormat.fromHexDigit(in.get(i));
        }
        in.position(at + HEX_ESCAPE_BYTES);
        return code;
    }
}
