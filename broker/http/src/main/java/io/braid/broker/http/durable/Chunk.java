package io.braid.broker.http.durable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The part of a stream in one response or one pair of events.
 *
 * @param body the data, which readers share and nobody may change
 * @param closed whether the stream is closed and {@code next} is its final offset
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Chunk(byte[] body, StreamOffset next, boolean upToDate, boolean closed, boolean partial) {
    static final byte[] NO_DATA = new byte[0];

    boolean hasData() {
        return body.length > 0;
    }

    /** Returns this chunk with the text of an earlier one in front. */
    Chunk after(Chunk earlier) {
        byte[] both = Arrays.copyOf(earlier.body, earlier.body.length + body.length);
        System.arraycopy(body, 0, both, earlier.body.length, body.length);
        return new Chunk(both, next, upToDate, closed, partial || earlier.partial);
    }

    /** Encodes the events. The first has the id, so a browser that loses only the second does not receive the data again. */
    byte[] events(StreamFormat format, long cursor) {
        String offset = next.toString();
        String end = "\nid:" + offset + "\n\n";
        String control = "event: control\ndata:{\"streamNextOffset\":\"" + offset + "\","
                + (closed ? "\"streamClosed\":true" : "\"streamCursor\":\"" + cursor + "\"")
                + (partial ? ",\"partial\":true" : "")
                + (upToDate ? ",\"upToDate\":true}" : "}");
        return (hasData() ? "event: data\n" + format.dataLines(body) + end + control + "\n\n" : control + end)
                .getBytes(StandardCharsets.UTF_8);
    }
}
