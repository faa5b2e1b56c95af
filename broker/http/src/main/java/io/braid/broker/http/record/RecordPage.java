package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.protocol.json.Fields;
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
        Set<ScanWarning> warnings = new TreeSet<>(coverage.warnings());
        if (query.epochs().truncated()) {
            warnings.add(ScanWarning.LOG_TRUNCATED);
        }
        Response response = Response.json(Fields.of("records", RecordJson.of(records, query.format()))
                .with("next", next)
                .with("cursor", query.tag().appendTo(cursor))
                .with("scannedBytes", coverage.scannedBytes())
                .with("scannedRecords", coverage.scannedRecords())
                .with("matchedRecords", matchedRecords)
                .with("unevaluated", query.filter().drainUnevaluated().map(RecordJson::of))
                .with("start", coverage.start())
                .with("end", coverage.end())
                .withIf(!warnings.isEmpty(), "warnings", ScanWarning.fields(warnings)));
        return next.size() == 1
                ? response.with(
                        "etag", query.tag().etag(next.values().iterator().next()))
                : response;
    }
}
