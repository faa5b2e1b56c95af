package io.braid.broker.http.record.read;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.broker.http.record.format.RecordJson;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.json.Fields;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Collects the records of one response. For {@code last:N}, it keeps the newest. Used by one thread at a time. */
public final class RecordPage {
    /**
     * The part of the topic that a read has searched.
     *
     * @param ends the high watermarks of the partitions or scanned shards, as far as they are known
     */
    public record Coverage(
            long scannedBytes,
            long scannedRecords,
            boolean start,
            boolean end,
            Set<ScanWarning> warnings,
            Map<Integer, Long> ends) {}

    private final RecordQuery query;
    private final Lease memory;
    private final boolean onlyLast;
    private final ArrayDeque<StoredRecord> records = new ArrayDeque<>();
    private long bytes;
    private long matchedRecords;

    public RecordPage(RecordQuery query, Lease memory) {
        this.memory = memory;
        this.query = query;
        this.onlyLast = query.start().kind() == RecordQuery.StartKind.LAST;
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    Set<Integer> partitions() {
        Set<Integer> partitions = new HashSet<>();
        records.forEach(record -> partitions.add(record.partition()));
        return partitions;
    }

    long heldBytes() {
        return bytes;
    }

    public boolean isFull() {
        return !onlyLast && (records.size() >= query.limit() || bytes > HttpLimits.MAX_PAGE_BYTES);
    }

    /** Returns whether the page has room for another record. */
    public boolean add(StoredRecord record) {
        records.add(record);
        matchedRecords++;
        bytes += record.heldBytes();
        while (onlyLast && (records.size() > query.limit() || bytes > HttpLimits.MAX_PAGE_BYTES)) {
            bytes -= records.remove().heldBytes();
        }
        return !isFull();
    }

    public Response toResponse(Map<Integer, Long> next, String cursor, Coverage coverage) {
        Set<ScanWarning> warnings = new TreeSet<>(coverage.warnings());
        if (query.epochs().truncated()) {
            warnings.add(ScanWarning.LOG_TRUNCATED);
        }
        query.startWarning().ifPresent(warnings::add);
        warnings.addAll(query.erasures().missed());
        Map<Integer, Long> ends =
                new TreeMap<>(warnings.contains(ScanWarning.OPEN_TRANSACTION) ? coverage.ends() : Map.of());
        ends.replaceAll(query.until()::getOrDefault);
        Fields page = Fields.of(
                        "records", ResponseBuffer.embedded(out -> RecordJson.write(out, records, query.format())))
                .with("next", next)
                .with("cursor", query.idOf(cursor))
                .with("scannedBytes", coverage.scannedBytes())
                .with("scannedRecords", coverage.scannedRecords())
                .with("matchedRecords", matchedRecords)
                .with("unevaluated", query.filter().drainUnevaluated().map(RecordJson::of))
                .with("start", coverage.start())
                .with("end", coverage.end())
                .withIf(!warnings.isEmpty(), "warnings", ScanWarning.fields(warnings))
                .withIf(!ends.isEmpty(), "until", ends.isEmpty() ? "" : PartitionRunsText.text(ends));
        return Response.records(out -> out.putJson(page), memory::growTo);
    }

    /**
     * Adds the ETag to a page that ends in one partition.
     *
     * @param lastEpoch the leader epoch of the last batch that the read fetched, or -1 to look it up
     */
    CompletableFuture<Response> toTaggedResponse(
            Map<Integer, Long> next, String cursor, Coverage coverage, int lastEpoch) {
        Response response = toResponse(next, cursor, coverage);
        if (next.size() != 1) {
            return CompletableFuture.completedFuture(response);
        }
        int partition = next.keySet().iterator().next();
        long offset = next.get(partition);
        CompletableFuture<String> tag = lastEpoch >= 0
                ? CompletableFuture.completedFuture(query.tag().text(partition, new Position(offset, lastEpoch)))
                : query.epochs().etag(partition, offset);
        return tag.thenApply(text -> response.with("etag", TopicTag.quote(text)));
    }
}
