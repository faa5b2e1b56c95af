package io.braid.broker.http.durable;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntConsumer;

/** The three ways in which a content type maps records to bodies and events. */
enum StreamFormat {
    JSON,
    TEXT,
    BINARY;

    /** The size of the data to encode at a time. A multiple of three, so that base64 needs no padding. */
    static final int SLICE_BYTES = 48 << 10;

    static StreamFormat of(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.equals("application/json") ? JSON : type.startsWith("text/") ? TEXT : BINARY;
    }

    /** Returns the record values of a request body. */
    List<byte[]> split(byte[] body) {
        return body.length == 0 ? List.of() : this == JSON ? JsonMessages.split(body) : List.of(body);
    }

    /**
     * Joins record values, which are null for tombstones. Returns no bytes for no values, even in JSON.
     *
     * @param reserve receives the size of the result before it is allocated, and may throw
     */
    byte[] join(List<ByteBuffer> values, IntConsumer reserve) {
        if (this != JSON || values.isEmpty()) {
            List<ByteBuffer> present = values.stream().filter(Objects::nonNull).toList();
            byte[] body =
                    allocate(present.stream().mapToInt(ByteBuffer::remaining).sum(), reserve);
            ByteBuffer out = ByteBuffer.wrap(body);
            present.forEach(value -> out.put(value.duplicate()));
            return body;
        }
        List<JsonElement> elements = values.stream().map(JsonElement::of).toList();
        byte[] body =
                allocate(elements.stream().mapToInt(JsonElement::sizeBytes).sum() + elements.size() + 1, reserve);
        ByteBuffer out = ByteBuffer.wrap(body);
        for (JsonElement element : elements) {
            element.writeTo(out.put((byte) (out.position() == 0 ? '[' : ',')));
        }
        out.put((byte) ']');
        return body;
    }

    private static byte[] allocate(int bytes, IntConsumer reserve) {
        reserve.accept(bytes);
        return new byte[bytes];
    }

    /** Returns the end of the slice of a body that starts at an index. No character spans two slices. */
    int sliceEnd(byte[] body, int from) {
        int end = Math.min(body.length, from + SLICE_BYTES);
        for (int i = 0; this != BINARY && i < 3 && end < body.length && (body[end] & 0xc0) == 0x80; i++) {
            end++;
        }
        return end;
    }

    /** Encodes a slice of a body for the {@code data} lines of an event. Each line break starts another, so a body cannot end the event. */
    String dataLines(byte[] body, int from, int end) {
        if (this == BINARY) {
            return Base64.getEncoder().encodeToString(Arrays.copyOfRange(body, from, end));
        }
        byte previous = from == 0 ? (byte) '\n' : body[from - 1];
        int start = previous == '\r' && body[from] == '\n' ? from + 1 : from;
        String lines = new String(body, start, end - start, UTF_8)
                .replace("\r\n", "\n")
                .replace('\r', '\n')
                .replace("\n ", "\n  ") // clients remove one leading space
                .replace("\n", "\ndata:");
        return (previous == '\n' || previous == '\r') && lines.startsWith(" ") ? " " + lines : lines;
    }

    /** Returns whether text ends with an incomplete UTF-8 sequence, which an event cannot carry. */
    boolean endsInsideCharacter(byte[] body) {
        return incompleteBytes(body) > 0;
    }

    /**
     * Returns whether events can carry a body without replacing bytes.
     *
     * @param continues whether more data may complete the last character
     */
    boolean fitsEvents(byte[] body, boolean continues) {
        int length = body.length - (continues ? incompleteBytes(body) : 0);
        return this != TEXT || ByteBufUtil.isText(Unpooled.wrappedBuffer(body, 0, length), UTF_8);
    }

    private int incompleteBytes(byte[] body) {
        for (int length = 1; this == TEXT && length <= Math.min(3, body.length); length++) {
            int leadingOnes = Integer.numberOfLeadingZeros(~(body[body.length - length] << 24));
            if (leadingOnes != 1) {
                return leadingOnes > length ? length : 0;
            }
        }
        return 0;
    }
}
