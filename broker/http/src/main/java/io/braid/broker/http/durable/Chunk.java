package io.braid.broker.http.durable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;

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

    /** Returns whether the events have a single part. */
    boolean isSmall() {
        return body.length <= StreamFormat.SLICE_BYTES;
    }

    /** Encodes the events in parts, each on demand, because short lines multiply the size of a body. */
    Iterator<byte[]> events(StreamFormat format, long cursor) {
        return new Iterator<>() {
            private int from;
            private boolean done;

            @Override
            public boolean hasNext() {
                return !done;
            }

            @Override
            public byte[] next() {
                int end = format.sliceEnd(body, from);
                String data =
                        hasData() ? (from == 0 ? "event: data\ndata:" : "") + format.dataLines(body, from, end) : "";
                from = end;
                done = end == body.length;
                return (done ? data + ending(cursor) : data).getBytes(StandardCharsets.UTF_8);
            }
        };
    }

    /** The first event has the id, so a browser that loses only the second does not receive the data again. */
    private String ending(long cursor) {
        String offset = next.toString();
        String end = "\nid:" + offset + "\n\n";
        String control = "event: control\ndata:{\"streamNextOffset\":\"" + offset + "\","
                + (closed ? "\"streamClosed\":true" : "\"streamCursor\":\"" + cursor + "\"")
                + (partial ? ",\"partial\":true" : "")
                + (upToDate ? ",\"upToDate\":true}" : "}");
        return hasData() ? end + control + "\n\n" : control + end;
    }
}
