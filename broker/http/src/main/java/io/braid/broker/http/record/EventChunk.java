package io.braid.broker.http.record;

import io.braid.broker.http.JsonBody;
import io.braid.broker.http.Response;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/** Encodes the server-sent events that a stream writes together. Used by one thread at a time. */
final class EventChunk {
    private static final int MAX_BYTES = 256 << 10;

    private final RecordQuery query;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    EventChunk(RecordQuery query) {
        this.query = query;
    }

    void addRecord(String cursor, StoredRecord record) {
        add(cursor, "record", out -> RecordJson.write(out, record, query.format()));
    }

    void addPosition(String cursor, Map<Integer, Long> positions) {
        add(cursor, "position", out -> Positions.write(out, positions));
    }

    void addWarnings(String cursor, Set<ScanWarning> warnings) {
        add(cursor, "warnings", out -> ScanWarning.write(out, warnings));
    }

    private void add(String cursor, String event, JsonBody data) {
        addText("id: " + query.tag().appendTo(cursor) + "\nevent: " + event + "\ndata: ");
        Response.write(data, bytes);
        addText("\n\n");
    }

    void addText(String text) {
        bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    int size() {
        return bytes.size();
    }

    boolean hasRoom() {
        return size() < MAX_BYTES;
    }

    byte[] toByteArray() {
        return bytes.toByteArray();
    }
}
