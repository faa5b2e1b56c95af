package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import io.braid.broker.http.record.format.IndexedRecord;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordJson;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.broker.http.record.read.HistoryCursors;
import io.braid.broker.http.record.read.KeySource;
import io.braid.broker.http.record.read.KeySource.Found;
import io.braid.broker.http.record.write.KeyAppend;
import io.braid.broker.reader.Fetched;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.text.KeyText;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Reads a page of a history or of a listing, or the latest records of many keys, with whole values. Used by one thread at a time. */
final class KeyReading {
    private static final String TIME = "time:";
    private static final String LAST = "last:";
    private static final int DEFAULT_LISTED_KEYS = 100;

    /** Leaves room for the other parameters in a request line. */
    private static final int MAX_CONTINUATION_CHARS = HttpLimits.MAX_LINE_BYTES - 128;

    private enum Direction {
        FORWARD,
        BACKWARD
    }

    private final Call call;
    private final TopicImage topic;
    private final KeySource source;
    private final RecordDecoder decoder;
    private final ValueFormat format;
    private final ConcurrencyLimiter readings;

    /** Precedes the read, so that it includes no erasure that the read has missed. */
    private final long lastErasure;

    private long heldBytes;
    private long maxBytes = HttpLimits.MAX_PAGE_BYTES;

    /** @param readings limits the reads that are not small */
    KeyReading(Call call, TopicImage topic, RecordDecoder decoder, ConcurrencyLimiter readings, long lastErasure) {
        this.lastErasure = lastErasure;
        this.call = call;
        this.topic = topic;
        this.source = new KeySource(call);
        this.decoder = decoder;
        this.format = call.query().enumValue("as", ValueFormat.AUTO);
        this.readings = readings;
    }

    CompletableFuture<Response> history(byte[] key) {
        return history(KeyQuery.history(topic.name(), key, 1));
    }

    CompletableFuture<Response> byHeader(String name, byte[] value) {
        KeyQuery query = KeyQuery.history(topic.name(), value, 1).ofHeader(name);
        int partition = call.query().number("partition", KeyQuery.ALL_PARTITIONS, 0, topic.partitionCount() - 1);
        return history(query.inPartition(partition));
    }

    private CompletableFuture<Response> history(KeyQuery selection) {
        Query parameters = call.query();
        boolean backward = parameters.enumValue("direction", Direction.FORWARD) == Direction.BACKWARD;
        int limit = parameters.number("limit", HttpLimits.MAX_PAGE_ELEMENTS, 1, HttpLimits.MAX_PAGE_ELEMENTS);
        String from = parameters.text("from").orElse(backward ? "latest" : "earliest");
        KeyQuery query = selection.withLimits(limit, selection.maxBytes()).backward(backward);
        if (from.startsWith(LAST) || from.equals("latest")) {
            int count = from.equals("latest") ? 0 : lastCount(from, backward);
            if (!backward) {
                return last(query, count);
            }
        } else if (from.startsWith(TIME)) {
            long nowMs = call.client().runtime().wallMs();
            query = query.fromTime(Math.max(0, Query.searchTime(from.substring(TIME.length()), nowMs)));
        } else if (!from.equals("earliest")) {
            query = query.from(position(from, query));
        } else if (backward) {
            throw HttpError.invalid("from=earliest has no earlier records; omit from, or omit direction=backward");
        }
        return page(query);
    }

    private CompletableFuture<Response> page(KeyQuery query) {
        int limit = query.maxRecords();
        return read(query, pages -> history(query.subject(), pages.get(0), query.backward(), limit));
    }

    private static int lastCount(String from, boolean backward) {
        if (backward) {
            throw HttpError.invalid("from=" + from + " returns the oldest record first; with direction=backward,"
                    + " omit from and set limit");
        }
        int count = from.matches(LAST + "[0-9]{1,4}") ? Integer.parseInt(from.substring(LAST.length())) : 0;
        if (count < 1 || count > HttpLimits.MAX_PAGE_ELEMENTS) {
            throw invalidStart(from);
        }
        return count;
    }

    private Cursor position(String from, KeyQuery query) {
        return HistoryCursors.parse(from, topic, query.subject(), query.header().isEmpty())
                .orElseThrow(() -> invalidStart(from));
    }

    private static HttpError invalidStart(String from) {
        return HttpError.invalid("invalid from=" + from + "; use earliest, latest, time:2026-12-31T23:59:59Z,"
                + " time:MILLISECONDS, time:15m, last:1 to last:" + HttpLimits.MAX_PAGE_ELEMENTS
                + ", a key's event id, or the cursor of an earlier response for the same key or header");
    }

    private CompletableFuture<Response> read(KeyQuery query, Function<List<Found>, Response> respond) {
        return source.loadPage(query, decoder, this::inTurn, pages -> withinMemory(() -> respond.apply(pages)));
    }

    private CompletableFuture<Void> inTurn(Supplier<CompletableFuture<Void>> task) {
        return readings.submit(call.holder(), task);
    }

    private Response withinMemory(Supplier<Response> respond) {
        try {
            return respond.get();
        } catch (HttpError e) {
            KeySource.requireOverQuota(e); // a client without the memory for a page still gets its start
            heldBytes = 0;
            maxBytes = KeySource.SMALL_BYTES;
            return respond.get();
        }
    }

    /** Requires a turn. */
    private CompletableFuture<Response> readPage(KeyQuery query, Function<List<Found>, Response> respond) {
        return source.load(query.withLimits(query.maxRecords(), HttpLimits.MAX_PAGE_BYTES), decoder)
                .thenApply(respond);
    }

    private static boolean isComplete(Found found, int limit) {
        return !found.page().more() || found.records().size() == limit;
    }

    /** Reads forward from the last {@code count} records. If they are small, one backward read returns them. */
    private CompletableFuture<Response> last(KeyQuery forward, int count) {
        int limit = forward.maxRecords();
        KeyQuery backward = forward.backward(true).withLimits(Math.max(1, count), KeySource.SMALL_BYTES);
        return source.load(backward, decoder).thenCompose(pages -> {
            Found newest = pages.get(0);
            if (isComplete(newest, backward.maxRecords())) {
                return CompletableFuture.completedFuture(
                        history(forward.subject(), reversed(newest, count), false, limit));
            }
            KeyPage page = ordered(newest.page(), forward.subject());
            return readings.submit(
                    call.holder(),
                    () -> rewind(backward, page, count)
                            .thenCompose(first -> readPage(
                                    forward.from(first), all -> history(forward.subject(), all.get(0), false, limit))));
        });
    }

    /** Returns the position that is {@code count} records before the start of a backward page. */
    private CompletableFuture<Cursor> rewind(KeyQuery backward, KeyPage page, int count) {
        int left = count - page.records().size();
        return left <= 0 || !page.more()
                ? CompletableFuture.completedFuture(page.next())
                : source.read(backward.from(page.next()).withLimits(left, HttpLimits.MAX_PAGE_BYTES))
                        .thenCompose(result -> rewind(backward, result.page(), left));
    }

    /** Turns up to {@code count} records of a backward page from the end into the last page of a forward read. */
    private static Found reversed(Found newest, int count) {
        KeyPage page = newest.page();
        List<IndexedRecord> records = new ArrayList<>(
                newest.records().subList(0, Math.min(count, newest.records().size())));
        Collections.reverse(records);
        return new Found(
                new KeyPage(
                        List.of(),
                        page.afterNewest(),
                        false,
                        page.pending(),
                        false,
                        page.truncated(),
                        page.erased(),
                        page.lacksNewest(count),
                        page.unordered() && count > 0,
                        false,
                        page.version(),
                        -1,
                        -1),
                records);
    }

    private Response history(byte[] key, Found found, boolean backward, int limit) {
        List<StoredRecord> records = new ArrayList<>(found.records().size());
        for (IndexedRecord record : found.records()) {
            if (records.size() == limit || (!records.isEmpty() && isFull())) {
                break;
            }
            records.add(stored(record));
        }
        KeyPage page = ordered(found.page(), key);
        boolean all = records.size() == found.records().size();
        Cursor next = all ? page.next() : page.within(found.positionAfter(records.size(), backward));
        String cursor = next.toText(key);
        if (cursor.length() + call.request().path().length() > MAX_CONTINUATION_CHARS && (!all || page.more())) {
            throw HttpError.of(
                    Errors.POLICY_VIOLATION,
                    KeyText.quote(key) + " is in " + next.offsets().size() + " partitions of topic " + topic.name()
                            + ", so its cursor is too long for a URL; read it from one partition at a time");
        }
        Optional<String> etag = all || backward ? page.version().map(KeyAppend::etag) : Optional.empty();
        Response response = Response.records(
                out -> {
                    RecordJson.write(out.put("{\"records\":"), records, format);
                    out.put(",\"cursor\":\"").put(cursor);
                    out.put(all && !page.more() ? "\",\"end\":true" : "\",\"end\":false");
                    if (lastErasure > 0) {
                        out.put(",\"lastErasure\":").putNumber(lastErasure);
                    }
                    endWithState(out, etag, page, page.partial());
                },
                call.memory()::growTo);
        return etag.isPresent() ? response.with("etag", etag.get()) : response;
    }

    CompletableFuture<Response> latest(List<byte[]> keys) {
        return read(
                KeyQuery.latest(topic.name(), keys),
                pages -> Response.records(out -> writeLatest(out, keys, pages), call.memory()::growTo));
    }

    private void writeLatest(ResponseBuffer out, List<byte[]> keys, List<Found> pages) {
        out.put("{\"keys\":[");
        int rows = 0;
        for (Found found : pages) {
            if (!isComplete(found, 1) || (rows > 0 && isFull())) {
                break;
            }
            byte[] key = keys.get(rows);
            KeyPage page = ordered(found.page(), key);
            startRow(out, rows++, key);
            out.put(",\"record\":");
            if (found.records().isEmpty()) {
                out.put("null");
            } else {
                RecordJson.write(out, stored(found.records().get(0)), format);
            }
            endWithState(out, page.version().map(KeyAppend::etag), page, page.lacksNewest(1));
        }
        out.put(rows == keys.size() ? "],\"end\":true}" : "],\"end\":false}");
    }

    CompletableFuture<Response> list() {
        Query parameters = call.query();
        KeyListQuery query;
        try {
            query = new KeyListQuery(
                    topic.name(),
                    parameters.bytes("prefix"),
                    parameters.text("after").filter(text -> !text.isEmpty()).map(KeyListPosition::parse),
                    parameters.number("limit", DEFAULT_LISTED_KEYS, 1, KeyApis.MAX_LISTED_KEYS),
                    parameters.flag("latest"),
                    HttpLimits.MAX_PAGE_BYTES);
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(e.getMessage());
        }
        return source.list(query, decoder, this::inTurn, (page, latest) -> {
            KeyList checked = query.withContent() ? ordered(() -> page.requireOrder(topic.name())) : page;
            return withinMemory(() -> Response.records(out -> writeKeys(out, checked, latest), call.memory()::growTo));
        });
    }

    /** @param latest a record for each key, or none at all */
    private void writeKeys(ResponseBuffer out, KeyList page, List<IndexedRecord> latest) {
        out.put("{\"keys\":[");
        int rows = 0;
        for (; rows < page.keys().size() && (rows == 0 || latest.isEmpty() || !isFull()); rows++) {
            startRow(out, rows, page.keys().get(rows).key());
            if (!latest.isEmpty()) {
                RecordJson.write(out.put(",\"latest\":"), stored(latest.get(rows)), format);
            }
            out.write('}');
        }
        out.write(']');
        page.nextAfter(rows)
                .ifPresent(next -> out.put(",\"next\":\"").put(next.toText()).put("\""));
        writeFlag(out, "partial", page.partial());
        out.write('}');
    }

    private void startRow(ResponseBuffer out, int row, byte[] key) {
        out.put(row == 0 ? "{\"key\":" : ",{\"key\":");
        format.forKeys().write(out, Optional.of(new StoredRecord.Bytes(key, false)));
    }

    private KeyPage ordered(KeyPage page, byte[] key) {
        return ordered(() -> page.requireOrder(topic.name(), key));
    }

    private static <T> T ordered(Supplier<T> check) {
        try {
            return check.get();
        } catch (KeyReadException e) {
            throw new HttpError(HttpResponseStatus.CONFLICT, "KEY_ORDER_UNKNOWN", e.getMessage());
        }
    }

    /** @param etag the version in quotes, which is also its JSON */
    private static void endWithState(ResponseBuffer out, Optional<String> etag, KeyPage page, boolean partial) {
        etag.ifPresent(version -> out.put(",\"version\":").put(version));
        writeFlag(out, "openTransaction", page.pending());
        writeFlag(out, "overtaken", page.overtaken());
        writeFlag(out, "logTruncated", page.truncated());
        writeFlag(out, "erased", page.erased());
        writeFlag(out, "partial", partial);
        out.write('}');
    }

    private static void writeFlag(ResponseBuffer out, String name, boolean set) {
        if (set) {
            out.put(",\"").put(name).put("\":true");
        }
    }

    private StoredRecord stored(IndexedRecord record) {
        StoredRecord stored = record.stored(Fetched.MAX_BYTES, decoder);
        heldBytes += stored.heldBytes();
        return stored;
    }

    /** Decoding can multiply both the size and the time of a page. */
    private boolean isFull() {
        return heldBytes > maxBytes || !decoder.hasTime();
    }
}
