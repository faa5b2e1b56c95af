package io.braid.broker.http.record.read;

import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.record.format.RecordJson;
import io.braid.broker.http.record.format.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Encodes the server-sent events that a stream writes together. Used by one thread at a time. */
public final class EventChunk {
    /** A comment, which detects whether the client has disconnected. */
    public static final String HEARTBEAT = ":\n\n";

    private static final String RECORD_EVENT = "event: record\ndata: ";
    private static final int MAX_BYTES = 256 << 10;

    private final RecordQuery query;
    private final ResponseBuffer bytes = new ResponseBuffer();

    private Supplier<String> lastId = () -> null;
    private boolean unread;

    /** The ids of one partition's records. Each is encoded without formatting the other partitions again. */
    static final class Ids {
        private final Positions.Template template;
        private final byte[] before;
        private final byte[] after;

        private Ids(Positions.Template template) {
            this.template = template;
            this.before = ("id: " + template.before()).getBytes(StandardCharsets.UTF_8);
            this.after = (template.after() + "\n" + RECORD_EVENT).getBytes(StandardCharsets.UTF_8);
        }
    }

    public EventChunk(RecordQuery query) {
        this.query = query;
    }

    public void addRecord(String cursor, StoredRecord record) {
        addId(cursor);
        bytes.put(RECORD_EVENT);
        addData(record);
    }

    Ids ids(Positions.Template offsets, String epochs) {
        return new Ids(new Positions.Template(offsets.before(), query.idOf(offsets.after() + epochs)));
    }

    /** Adds a record whose id is the position after it. */
    void addRecord(Ids ids, StoredRecord record) {
        long next = record.offset() + 1;
        lastId = () -> ids.template.at(next);
        bytes.put(ids.before).putNumber(next).put(ids.after);
        addData(record);
    }

    private void addData(StoredRecord record) {
        RecordJson.write(bytes, record, query.format());
        bytes.put("\n\n");
    }

    public void addPosition(String cursor, Map<Integer, Long> positions) {
        add(cursor, "position", positions);
    }

    public void addWarnings(String cursor, Set<ScanWarning> warnings) {
        add(cursor, "warnings", ScanWarning.fields(warnings));
    }

    /** Adds a warning that leaves the client's position unchanged. */
    public void addWarning(ScanWarning warning) {
        write("warnings", ScanWarning.fields(Set.of(warning)), bytes);
    }

    /** Declares that the chunk's ids have passed no further records, so a leader change cannot invalidate them. */
    public void markAsUnread() {
        unread = true;
    }

    public boolean isUnread() {
        return unread;
    }

    Optional<String> lastId() {
        return Optional.ofNullable(lastId.get());
    }

    /** Reports the records that the expression has skipped since the previous chunk. */
    void addUnevaluated() {
        query.filter().drainUnevaluated().ifPresent(skipped -> write("unevaluated", RecordJson.of(skipped), bytes));
    }

    private void add(String cursor, String event, Object data) {
        addId(cursor);
        write(event, data, bytes);
    }

    private void addId(String cursor) {
        String id = query.idOf(cursor);
        lastId = () -> id;
        addText("id: " + id + "\n");
    }

    /** Encodes an event that leaves the client's position unchanged. */
    public static byte[] withoutId(String event, Object data) {
        ResponseBuffer out = new ResponseBuffer();
        write(event, data, out);
        return out.toByteArray();
    }

    private static void write(String event, Object data, ResponseBuffer out) {
        out.put("event: " + event + "\ndata: ").putJson(data).put("\n\n");
    }

    void addEvents(byte[] encoded) {
        bytes.put(encoded);
    }

    public void addText(String text) {
        bytes.put(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return bytes.size();
    }

    public boolean hasRoom() {
        return size() < MAX_BYTES;
    }

    byte[] toByteArray() {
        return bytes.toByteArray();
    }
}
