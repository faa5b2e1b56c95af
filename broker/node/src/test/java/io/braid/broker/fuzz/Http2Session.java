package io.braid.broker.fuzz;

import static io.netty.handler.codec.http2.Http2FrameTypes.CONTINUATION;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.PRIORITY;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The bytes of one HTTP/2 connection: several requests, and sometimes odd frames between theirs. Owned by the fuzzing thread. */
final class Http2Session {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1);
    private static final int MAX_FRAME_BYTES = 16_384;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final Choices choices;
    private final List<byte[]> frames = new ArrayList<>();
    private final Set<Integer> unanswered = new HashSet<>();
    private final List<String> statuses = new ArrayList<>();
    private int lastStream = -1;

    Http2Session(Choices choices) {
        this.choices = choices;
        frames.add(frame(SETTINGS, 0, 0, new byte[0]));
    }

    /** Adds a request, which is given in the syntax of HTTP/1.1. */
    void add(byte[] request) {
        String[] parts = new String(request, ISO_8859_1).split("\r\n\r\n", 2);
        String[] lines = parts[0].split("\r\n", -1);
        String[] start = lines[0].split(" ", 3);
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        field(block, ":method", start[0]);
        field(block, ":scheme", "http");
        field(block, ":path", start[1]);
        for (int i = 1; i < lines.length; i++) {
            String[] field = lines[i].split(": ", 2);
            String name = field[0].toLowerCase(Locale.ROOT);
            field(block, name.equals("host") ? ":authority" : name, field[field.length - 1]);
        }
        lastStream += 2;
        unanswered.add(lastStream);
        byte[] body = parts[1].getBytes(ISO_8859_1);
        split(block.toByteArray(), HEADERS, body.length == 0 ? END_STREAM : 0, CONTINUATION, END_HEADERS);
        if (body.length > 0) {
            split(body, DATA, 0, DATA, END_STREAM);
        }
    }

    private void split(byte[] bytes, byte firstType, int firstFlags, byte laterType, int lastFlags) {
        for (int at = 0; at < bytes.length; ) {
            int end = Math.min(bytes.length, at + (choices.oneIn(3) ? choices.size(MAX_FRAME_BYTES) : MAX_FRAME_BYTES));
            int flags = (at == 0 ? firstFlags : 0) | (end == bytes.length ? lastFlags : 0);
            frames.add(frame(at == 0 ? firstType : laterType, flags, lastStream, Arrays.copyOfRange(bytes, at, end)));
            at = end;
        }
    }

    /** Inserts, removes, moves or corrupts a frame. The node then owes no response. */
    void disturb() {
        int at = choices.below(frames.size());
        switch (choices.below(8)) {
            case 0 -> frames.set(at, Mutations.mutate(choices, frames.get(at)));
            case 1 -> frames.add(frames.remove(at));
            case 2 -> frames.set(at, new byte[0]);
            default -> frames.add(at + 1, oddFrame());
        }
    }

    private byte[] oddFrame() {
        int stream = 1 + 2 * choices.below(lastStream / 2 + 2);
        ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES);
        byte[] number = numbers.putInt(0, choices.oneIn(2) ? choices.below(14) : (int) choices.boundary(Integer.SIZE))
                .array();
        ByteArrayOutputStream trailers = new ByteArrayOutputStream();
        field(trailers, choices.pick("x-trailer", "content-length", ":path"), choices.string("1"));
        return switch (choices.below(9)) {
            case 0, 1 -> frame(RST_STREAM, 0, stream, Arrays.copyOf(number, 4));
            case 2 -> frame(WINDOW_UPDATE, 0, choices.pick(0, stream), Arrays.copyOf(number, 4));
            case 3 -> frame(HEADERS, END_HEADERS | choices.pick(0, END_STREAM), stream, trailers.toByteArray());
            case 4 -> frame(DATA, choices.pick(0, END_STREAM), stream, choices.bytes(choices.size(2000) - 1));
            case 5 ->
                frame(
                        SETTINGS,
                        0,
                        0,
                        ByteBuffer.allocate(6)
                                .putShort((short) choices.between(1, 8))
                                .put(number, 0, 4)
                                .array());
            case 6 -> frame(choices.pick(PING, GO_AWAY), 0, 0, number);
            case 7 -> frame(PRIORITY, 0, stream, Arrays.copyOf(number, 5));
            default -> frame((byte) choices.below(12), choices.below(256), stream, choices.bytes(choices.size(40)));
        };
    }

    byte[] bytes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(PREFACE);
        frames.forEach(all::writeBytes);
        return all.toByteArray();
    }

    /** Reads until each request has a final status or was reset, or until the node ends the connection. */
    void readResponses(InputStream socket) throws IOException, Http2Exception {
        DataInputStream in = new DataInputStream(socket);
        Http2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
        while (!unanswered.isEmpty()) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int stream = in.readInt();
            byte[] payload = new byte[lengthAndType >>> Byte.SIZE];
            in.readFully(payload);
            byte type = (byte) lengthAndType;
            String status = type == HEADERS
                    ? String.valueOf(decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload))
                            .status())
                    : "";
            if (type == GO_AWAY) {
                return;
            } else if (type == RST_STREAM || (type == HEADERS && !status.equals("100"))) {
                unanswered.remove(stream);
                statuses.add(status);
            }
        }
    }

    /** Returns the statuses so far. The status of a reset is empty. */
    List<String> statuses() {
        return statuses;
    }

    private static byte[] frame(byte type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << Byte.SIZE | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** Writes a literal field (RFC 7541, section 6.2.2). Netty's encoder would reject odd ones. */
    private static void field(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        for (String text : List.of(name, value)) {
            block.write(Math.min(text.length(), 127));
            for (int rest = text.length() - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
                block.write(rest < 128 ? rest : (rest & 127) | 128);
            }
            block.writeBytes(text.getBytes(ISO_8859_1));
        }
    }
}
