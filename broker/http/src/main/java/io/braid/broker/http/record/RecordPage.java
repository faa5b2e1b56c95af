package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Collects the records of one response. For {@code last:N}, it keeps the newest. Used by one thread at a time. */
final class RecordPage {
    /** The part of the topic that a read has searched. */
    record Coverage(long scannedBytes, long scannedRecords, boolean start, boolean end, Set<ScanWarning> warnings) {}

    private final RecordQuery query;
    private final boolean onlyLast;
    private final ArrayDeque<StoredRecord> records = new ArrayDeque<>();
    private long bytes;
    private long matchedRecords;

    RecordPage(RecordQuery query) {
        this.query = query;
        this.onlyLast = query.start().kind() == RecordQuery.StartKind.LAST;
    }

    boolean isFull() {
        return !onlyLast && (records.size() >= query.limit() || bytes > HttpLimits.MAX_PAGE_BYTES);
    }

    /** Returns whether the page has room for another record. */
    boolean add(StoredRecord record) {
        records.add(record);
        matchedRecords++;
        bytes += record.heldBytes();
        while (onlyLast && (records.size() > query.limit() || bytes > HttpLimits.MAX_PAGE_BYTES)) {
            bytes -= records.remove().heldBytes();
        }
        return !isFull();
    }

    Response toResponse(Map<Integer, Long> next, String cursor, Coverage coverage) {
        var unevaluated = query.filter().drainUnevaluated();
        Set<ScanWarning> warnings = new TreeSet<>(coverage.warnings());
        if (query.epochs().truncated()) {
            warnings.add(ScanWarning.LOG_TRUNCATED);
        }
        Response response = Response.json(out -> {
            out.writeStartObject();
            out.writeArrayFieldStart("records");
            for (StoredRecord record : records) {
                RecordJson.write(out, record, query.format());
            }
            out.writeEndArray();
            out.writeFieldName("next");
            Positions.write(out, next);
            out.writeStringField("cursor", query.tag().appendTo(cursor));
            out.writeNumberField("scannedBytes", coverage.scannedBytes());
            out.writeNumberField("scannedRecords", coverage.scannedRecords());
            out.writeNumberField("matchedRecords", matchedRecords);
            if (unevaluated.isPresent()) {
                out.writeFieldName("unevaluated");
                RecordJson.write(out, unevaluated.get());
            }
            out.writeBooleanField("start", coverage.start());
            out.writeBooleanField("end", coverage.end());
            if (!warnings.isEmpty()) {
                out.writeFieldName("warnings");
                ScanWarning.write(out, warnings);
            }
            out.writeEndObject();
        });
        return next.size() == 1
                ? response.with(
                        "etag", query.tag().etag(next.values().iterator().next()))
                : response;
    }
}
