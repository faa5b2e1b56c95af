package io.braid.broker.http.durable;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.CharTypes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;

/** A record's value as exactly one array element, whose size is known before it is written. Kafka producers can write any bytes. */
record JsonElement(ByteBuffer value, Form form, int sizeBytes) {
    private static final byte[] NULL = "null".getBytes(UTF_8);
    private static final byte[] BASE64_START = "{\"base64\":\"".getBytes(UTF_8);
    private static final int[] ESCAPES = CharTypes.get7BitOutputEscapes();
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** A larger value is parsed without a copy. */
    private static final int MAX_COPIED_BYTES = 16 << 10;

    /** Lets short text have any number of control characters. */
    private static final int SLACK_BYTES = 160;

    enum Form {
        JSON,
        STRING,
        /** For bytes that are not UTF-8, or have so many control characters that escaping would more than double them. */
        BASE64
    }

    /** @param value null for a tombstone */
    static JsonElement of(ByteBuffer value) {
        if (value == null) {
            return new JsonElement(ByteBuffer.wrap(NULL), Form.JSON, NULL.length);
        }
        ByteBuf bytes = Unpooled.wrappedBuffer(value);
        int size = value.remaining();
        if (ByteBufUtil.isText(bytes, UTF_8)) {
            if (isJson(bytes)) {
                return new JsonElement(value, Form.JSON, size);
            }
            int quoted = size + 2;
            for (int at = value.position(); at < value.limit(); at++) {
                int escape = escapeOf(value.get(at));
                quoted += escape == 0 ? 0 : escape > 0 ? 1 : 5;
            }
            if (quoted <= 2 * size + SLACK_BYTES) {
                return new JsonElement(value, Form.STRING, quoted);
            }
        }
        return new JsonElement(value, Form.BASE64, BASE64_START.length + (size + 2) / 3 * 4 + 2);
    }

    private static boolean isJson(ByteBuf text) {
        try (JsonParser parser = text.readableBytes() <= MAX_COPIED_BYTES
                ? JsonMessages.FACTORY.createParser(text.toString(UTF_8))
                : JsonMessages.FACTORY.createParser(new InputStreamReader(new ByteBufInputStream(text), UTF_8))) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns 0 for a plain byte, the letter of a short escape, or a negative number for a numeric escape. */
    private static int escapeOf(byte one) {
        return one < 0 ? 0 : ESCAPES[one];
    }

    void writeTo(ByteBuffer out) {
        switch (form) {
            case JSON -> out.put(value.duplicate());
            case STRING -> writeString(out);
            case BASE64 -> writeBase64(out);
        }
    }

    private void writeString(ByteBuffer out) {
        out.put((byte) '"');
        for (int at = value.position(); at < value.limit(); at++) {
            byte one = value.get(at);
            int escape = escapeOf(one);
            if (escape == 0) {
                out.put(one);
            } else if (escape > 0) {
                out.put((byte) '\\').put((byte) escape);
            } else {
                out.put(("\\u00" + HEX.toHexDigits(one)).getBytes(UTF_8));
            }
        }
        out.put((byte) '"');
    }

    private void writeBase64(ByteBuffer out) {
        out.put(BASE64_START);
        for (int at = value.position(); at < value.limit(); at += StreamFormat.SLICE_BYTES) {
            out.put(Base64.getEncoder()
                    .encode(value.slice(at, Math.min(StreamFormat.SLICE_BYTES, value.limit() - at))));
        }
        out.put((byte) '"').put((byte) '}');
    }
}
