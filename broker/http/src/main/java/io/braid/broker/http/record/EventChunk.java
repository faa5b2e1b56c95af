package io.braid.broker.http.record;

import io.braid.broker.http.Response;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Encodes the server-sent events that a stream writes together. Used by one thread at a time. */
final class EventChunk {
    /** A comment, which detects whether the client has disconnected. */
    static final String HEARTBEAT = ":\n\n";

    private static final int MAX_BYTES = 256 << 10;

    private final RecordQuery query;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private String lastId;

    EventChunk(RecordQuery query) {
        this.query = query;
    }

    void addRecord(String cursor, StoredRecord record) {
        add(cursor, "record", RecordJson.of(record, query.format()));
    }

    void addPosition(String cursor, Map<Integer, Long> positions) {
        add(cursor, "position", positions);
    }

    void addWarnings(String cursor, Set<ScanWarning> warnings) {
        add(cursor, "warnings", ScanWarning.fields(warnings));
    }

    /** Adds a warning that leaves the client's position unchanged. */
    void addWarning(ScanWarning warning) {
        write("warnings", ScanWarning.fields(Set.of(warning)), bytes);
    }

    Optional<String> lastId() {
        return Optional.ofNullable(lastId);
    }

    /** Reports the records that the expression has skipped since the previous chunk. */
    void addUnevaluated() {
        query.filter().drainUnevaluated().ifPresent(skipped -> write("unevaluated", RecordJson.of(skipped), bytes));
    }

    private void add(String cursor, String event, Object data) {
        lastId = query.tag().appendTo(cursor);
        addText("id: " + lastId + "\n");
        write(event, data, bytes);
    }

    /** Encodes an event that leaves the client's position unchanged. */
    static byte[] withoutId(String event, Object data) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        write(event, data, out);
        return out.toByteArray();
    }

    private static void write(String event, Object data, ByteArrayOutputStream out) {
        out.writeBytes(("event: " + event + "\ndata: ").getBytes(StandardCharsets.UTF_8));
        Response.write(data, out);
        out.write('\n');
        out.write('\n');
    }

    void addEvents(byte[] encoded) {
        bytes.writeBytes(encoded);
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
