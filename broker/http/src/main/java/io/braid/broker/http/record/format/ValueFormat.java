package io.braid.broker.http.record.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.io.CharTypes;
import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.record.format.StoredRecord.Bytes;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The JSON representation of a key or value. Bytes that do not fit the requested format fall back to a string, or to
 * {@code {"base64": "..."}} if they are not text.
 */
public enum ValueFormat {
    /** Embeds JSON objects and arrays, and writes other text as a string. */
    AUTO,
    TEXT,
    /** Embeds any JSON value. */
    JSON,
    BASE64;

    /** Parsers without a shared table of field names, which would retain the names found in records. */
    public static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final String BINARY = "base64";

    /** A multiple of three, so that only the last piece is padded. */
    private static final int BASE64_PIECE_BYTES = 3 << 12;

    /** Returns the format of keys and header values, which are never embedded. */
    public ValueFormat forKeys() {
        return this == BASE64 ? this : TEXT;
    }

    public void write(ResponseBuffer out, Optional<Bytes> given) {
        if (given.isEmpty()) {
            out.put("null");
            return;
        }
        byte[] bytes = given.get().array();
        boolean truncated = given.get().truncated();
        JsonSyntax syntax = new JsonSyntax(bytes);
        boolean embeds = (this == AUTO || this == JSON) && !truncated && embeds(syntax);
        if (embeds && syntax.isPlain()) {
            out.put(bytes);
            return;
        }
        if (!embeds && this != BASE64 && JsonSyntax.skipPlain(bytes, 0) == bytes.length) {
            out.put("\"").put(bytes).put("\"");
            return;
        }
        int textBytes = this == BASE64 ? -1 : textBytes(bytes, truncated, embeds);
        if (textBytes < 0) {
            writeBinary(out, bytes);
        } else if (embeds) {
            out.put(onOneLine(bytes));
        } else {
            writeString(out, bytes, textBytes);
        }
    }

    private static void writeBinary(ResponseBuffer out, byte[] bytes) {
        out.put("{\"" + BINARY + "\":\"");
        for (int at = 0; at < bytes.length; at += BASE64_PIECE_BYTES) {
            out.put(Base64.getEncoder()
                    .encode(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + BASE64_PIECE_BYTES))));
        }
        out.put("\"}");
    }

    /** Writes the first bytes of valid UTF-8 as a JSON string. */
    static void writeString(ResponseBuffer out, byte[] text, int length) {
        out.write('"');
        int from = 0;
        int[] escapes = CharTypes.get7BitOutputEscapes();
        for (int at = 0; at < length; at++) {
            int escape = text[at] < 0 ? 0 : escapes[text[at]];
            if (escape != 0) {
                out.write(text, from, at - from);
                out.write('\\');
                if (escape > 0) {
                    out.write(escape);
                } else {
                    out.put("u00").put(HexFormat.of().withUpperCase().toHexDigits(text[at]));
                }
                from = at + 1;
            }
        }
        out.write(text, from, length - from);
        out.write('"');
    }

    /** Replaces line breaks, which JSON has only between tokens. */
    private static byte[] onOneLine(byte[] json) {
        byte[] line = json.clone();
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\n' || line[i] == '\r') {
                line[i] = ' ';
            }
        }
        return line;
    }

    /** Returns the size of the complete characters, or -1 if the bytes are not printable UTF-8. JSON may contain DEL. */
    private static int textBytes(byte[] bytes, boolean truncated, boolean isJson) {
        boolean ascii = true;
        for (byte one : bytes) {
            if (one < 0) {
                ascii = false;
            } else if ((one < ' ' && one != '\t' && one != '\n' && one != '\r') || (one == 0x7f && !isJson)) {
                return -1;
            }
        }
        if (ascii) {
            return bytes.length;
        }
        int size = truncated ? endOfCharacters(ByteBuffer.wrap(bytes)) : bytes.length;
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), 0, size, StandardCharsets.UTF_8) ? size : -1;
    }

    /** Returns the end position of the last complete UTF-8 character. */
    private static int endOfCharacters(ByteBuffer bytes) {
        int end = bytes.limit();
        for (int back = 1; back <= 4 && end - back >= bytes.position(); back++) {
            int first = bytes.get(end - back) & 0xff;
            if ((first & 0xc0) != 0x80) { // the first byte of a character
                int length = first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
                return length > back ? end - back : end;
            }
        }
        return end;
    }

    public boolean isJson(String text) {
        return embeds(new JsonSyntax(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** An object that looks like encoded binary data becomes a string, so that a reader can distinguish the two. */
    private boolean embeds(JsonSyntax json) {
        return (this != AUTO || json.isStructure()) && json.isValid() && !json.hasOnlyString(BINARY);
    }
}
