package io.braid.broker.http.record;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.StoredRecord.Bytes;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.RecordScan;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/**
 * Reads one page of records. It fetches repeatedly until the page is full or a limit is reached. Used by one thread at
 * a time.
 */
final class RecordReading {
    static final int FIRST_BYTES = 128 << 10;
    static final int LARGEST_BYTES = 2 << 20;
    /** The heap limit for records that are buffered while other partitions are fetched. */
    static final int MAX_HELD_BYTES = 4 << 20;

    static final long MAX_NS = TimeUnit.SECONDS.toNanos(10);

    /** The limit for partitions whose read starts on the event loop. */
    private static final int FEW_PARTITIONS = 16;

    private final Call call;
    private final ConcurrencyLimiter readings;
    private final RecordSource source;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final RecordPage page;
    private long startNs;
    private RecordMerge merge;
    private long scannedBytes;
    private long scannedRecords;
    private boolean fromStart;
    private boolean overQuota;
    private Set<ScanWarning> warnings = Set.of();
    private int nextBytes = FIRST_BYTES;

    /** @param readings limits the reads that are not small */
    RecordReading(
            Call call, ConcurrencyLimiter readings, RecordSource source, RecordQuery query, RecordDecoder decoder) {
        this.call = call;
        this.readings = readings;
        this.source = source;
        this.query = query;
        this.decoder = decoder;

        this.page = new RecordPage(query);
    }

    /**
     * Fetches immediately if the query has offsets, because the response also reveals the range of each partition.
     *
     * @param firstFetches limits the fetches whose records are not yet charged to a request
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the nested future outlasts the first fetch's turn
    CompletableFuture<Response> read(ConcurrencyLimiter firstFetches) {
        RecordQuery.Start start = query.start();
        boolean hasOffsets =
                switch (start.kind()) {
                    case EARLIEST, OFFSET, POSITIONS -> !start.fromSource();
                    default -> false;
                };
        if (!hasOffsets || source.topic().isView() || query.selection().size() > FEW_PARTITIONS) {
            return resolveAndRead();
        }
        Map<Integer, Long> from = new TreeMap<>();
        query.partitions()
                .forEach(partition -> from.put(partition, start.positions().getOrDefault(partition, start.number())));
        Executor loop = task -> {
            if (isOnLoop()) {
                task.run();
            } else {
                source.eventLoop().execute(task);
            }
        };
        CompletableFuture<CompletableFuture<Response>> started =
                firstFetches.submit(call.holder(), () -> CompletableFuture.completedFuture(from)
                        .thenComposeAsync(
                                offsets -> source.fetchOnLoop(
                                        offsets,
                                        Math.min(query.maxBytes(), FIRST_BYTES),
                                        all -> onFirstFetch(offsets, all)),
                                loop));
        return started.thenCompose(response -> response);
    }

    private CompletableFuture<Response> onFirstFetch(Map<Integer, Long> from, List<Fetched> all) {
        Map<Integer, Long> ends = new TreeMap<>();
        fromStart = true;
        for (Fetched fetched : all) {
            if (fetched.end() >= from.get(fetched.partition())) {
                ends.put(fetched.partition(), fetched.end());
            }
            fromStart &= fetched.logStart() == from.get(fetched.partition());
        }
        if (ends.size() < from.size() || RecordSource.isWithheld(all, from)) {
            return resolveAndRead();
        }
        merge = new RecordMerge(from, ends);
        nextBytes = 2 * FIRST_BYTES;
        List<Fetched> found = all.stream().filter(one -> one.sizeBytes() > 0).toList();
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(toResponse());
        }
        if (!isOnLoop() || found.stream().anyMatch(decoder::decodesAny)) {
            return holding(
                    found.stream().mapToLong(one -> one.batches().capacity()).sum(),
                    () -> decoder.prepare(found, from, RecordDecoder.UNCHARGED)
                            .thenAccept(this::buffer)
                            .thenCompose(taken -> step()));
        }
        decoder.restartClock();
        buffer(found);
        long bytes = merge.heldBytes();
        return fillPage() ? CompletableFuture.completedFuture(toResponse()) : holding(bytes, this::step);
    }

    /** Continues in a turn. If the budget has no room for the records meanwhile, the read starts over in that turn. */
    private CompletableFuture<Response> holding(long bytes, Supplier<CompletableFuture<Response>> rest) {
        try {
            call.memory().add(bytes);
        } catch (HttpError e) {
            return new RecordReading(call, readings, source, query, decoder).resolveAndRead();
        }
        return inTurn(rest);
    }

    private CompletableFuture<Response> resolveAndRead() {
        return inTurn(() -> range(source, query.start(), query.partitions()).thenCompose(range -> {
            fromStart = range.fromStart();
            warnings = ScanWarning.ofClamping(query.start().positions(), range.from());
            merge = new RecordMerge(range.from(), range.ends());
            return step();
        }));
    }

    private CompletableFuture<Response> inTurn(Supplier<CompletableFuture<Response>> work) {
        return readings.submit(call.holder(), () -> {
            startNs = source.runtime().nowNs();
            return CompletableFuture.completedFuture(work)
                    .thenComposeAsync(Supplier::get, call.client().executor());
        });
    }

    private boolean isOnLoop() {
        return call.request().peer().loop().inEventLoop();
    }

    /** The offsets between which a read finds records, and whether it starts at the first record of all partitions. */
    record Range(Map<Integer, Long> from, Map<Integer, Long> ends, boolean fromStart) {}

    /** Resolves the start offset of each partition, clamped to the available range. */
    static CompletableFuture<Range> range(
            RecordSource source, RecordQuery.Start start, Collection<Integer> partitions) {
        // A view always starts at 0. A lookup would declare a reader that resumes there to be new, and hide its losses.
        CompletableFuture<Map<Integer, Long>> logStarts =
                source.topic().isView() && start.kind() == RecordQuery.StartKind.POSITIONS
                        ? CompletableFuture.completedFuture(
                                partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> 0L)))
                        : source.offsets(partitions, RecordSource.EARLIEST);
        return logStarts.thenCompose(starts -> source.offsets(partitions, RecordSource.LATEST)
                .thenCompose(ends -> positions(source, start, starts, ends)
                        .thenApply(from -> new Range(from, ends, from.equals(starts)))));
    }

    private static CompletableFuture<Map<Integer, Long>> positions(
            RecordSource source, RecordQuery.Start start, Map<Integer, Long> starts, Map<Integer, Long> ends) {
        if (start.kind() == RecordQuery.StartKind.TIME) {
            return source.offsets(ends.keySet(), start.number()).thenApply(found -> {
                Map<Integer, Long> from = new TreeMap<>();
                found.forEach((partition, offset) -> from.put(partition, offset < 0 ? ends.get(partition) : offset));
                return from;
            });
        }
        if (start.kind() == RecordQuery.StartKind.LAST && source.topic().isView()) {
            return source.viewTails(ends, start.number()).thenApply(from -> {
                from.replaceAll(
                        (partition, offset) -> Math.min(Math.max(offset, starts.get(partition)), ends.get(partition)));
                return from;
            });
        }
        Map<Integer, Long> from = new TreeMap<>();
        for (int partition : ends.keySet()) {
            long end = ends.get(partition);
            long wanted =
                    switch (start.kind()) {
                        case EARLIEST -> 0;
                        case LATEST -> end;
                        case LAST -> end - start.number();
                        case OFFSET -> start.number();
                        default -> start.positions().getOrDefault(partition, 0L);
                    };
            from.put(partition, Math.min(Math.max(wanted, starts.get(partition)), end));
        }
        if (!start.fromSource()) {
            return CompletableFuture.completedFuture(from);
        }
        // After a forced promotion, other records have the offsets that the link did not copy.
        return source.copiedEnds(from.keySet()).thenApply(copied -> {
            from.replaceAll(
                    (partition, offset) -> Math.max(starts.get(partition), Math.min(offset, copied.get(partition))));
            return from;
        });
    }

    /** Moves buffered records to the page. Returns false if it needs another fetch. */
    private boolean fillPage() {
        while (!page.isFull() && !merge.wantsMore()) {
            Optional<StoredRecord> next = merge.poll();
            if (next.isEmpty()) {
                return true;
            }
            page.add(next.get());
        }
        return page.isFull();
    }

    private CompletableFuture<Response> step() {
        long left = query.maxBytes() - scannedBytes;
        if (fillPage()) {
            return CompletableFuture.completedFuture(toResponse());
        }
        if (left <= 0
                || overQuota
                || merge.heldBytes() > MAX_HELD_BYTES
                || source.runtime().nowNs() - startNs > MAX_NS) {
            while (!page.isFull()) {
                Optional<StoredRecord> rest = merge.poll();
                if (rest.isEmpty()) {
                    break;
                }
                page.add(rest.get());
            }
            return CompletableFuture.completedFuture(toResponse());
        }
        int bytes = (int) Math.min(left, nextBytes);
        nextBytes = Math.min(LARGEST_BYTES, nextBytes * 2);
        return source.fetch(merge.wanted(), bytes, 0)
                .thenCompose(all -> decoder.prepare(all, merge.wanted(), RecordDecoder.UNCHARGED))
                .thenAccept(this::buffer)
                .exceptionally(this::endIfOverQuota)
                .thenCompose(taken -> step());
    }

    /** Ends the page early on a quota violation, so that the client gets the records already charged to its quota. */
    private Void endIfOverQuota(Throwable failure) {
        overQuota = scannedBytes > 0
                && failure.getCause() instanceof HttpError rejection
                && rejection.code().equals(Errors.THROTTLING_QUOTA_EXCEEDED.name());
        if (!overQuota) {
            throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
        }
        return null;
    }

    private void buffer(Collection<Fetched> all) {
        long before = scannedBytes;
        for (Fetched fetched : all) {
            if (fetched.error() != Errors.NONE) {
                throw HttpError.of(
                        fetched.error(),
                        "cannot read partition " + fetched.partition() + " of "
                                + source.topic().name() + ": " + fetched.error().message());
            }
            scannedBytes += fetched.sizeBytes();
            long from = merge.wanted().getOrDefault(fetched.partition(), Long.MAX_VALUE);
            merge.markScanned(
                    fetched.partition(),
                    RecordScan.forEach(
                            fetched,
                            from,
                            record -> {
                                scannedRecords++;
                                if (query.filter().matches(fetched.partition(), record, decoder)) {
                                    merge.add(stored(fetched.partition(), record, query.maxValue(), decoder)
                                            .orPlaceholder());
                                }
                                return merge.waiting(fetched.partition()) < query.limit()
                                        && merge.heldBytes() <= MAX_HELD_BYTES
                                        && decoder.hasTime();
                            },
                            (offset, timestampMs, size) ->
                                    merge.add(StoredRecord.large(fetched.partition(), offset, timestampMs, size))));
        }
        // The leader returned nothing below the end offset; a leader election may be in progress.
        if (scannedBytes == before) {
            throw HttpError.of(Errors.OFFSET_NOT_AVAILABLE, "the leader does not have all records yet");
        }
    }

    /** Copies and decodes a record, and then truncates its key, value and header values to {@code maxValue} bytes. */
    static StoredRecord stored(int partition, Record record, int maxValue, RecordDecoder decoder) {
        List<StoredRecord.Header> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            headers.add(new StoredRecord.Header(
                    header.key(),
                    header.value() == null ? Optional.empty() : Bytes.of(ByteBuffer.wrap(header.value()), maxValue)));
        }
        return new StoredRecord(
                partition,
                record.offset(),
                record.timestamp(),
                Bytes.of(record.key(), maxValue),
                Bytes.of(record.value(), maxValue),
                headers,
                record.sizeInBytes(),
                decoder.key(record).map(key -> key.truncate(maxValue)),
                decoder.value(record).map(value -> value.truncate(maxValue)),
                decoder.display().key(record.key()).flatMap(key -> Bytes.of(key, maxValue)),
                decoder.display().payload(record.value()).flatMap(value -> Bytes.of(value, maxValue)));
    }

    private Response toResponse() {
        Map<Integer, Long> next = merge.positions();
        return page.toResponse(
                next,
                Positions.text(next) + query.epochs().suffix(next),
                new RecordPage.Coverage(scannedBytes, scannedRecords, fromStart, merge.atEnd(), warnings));
    }
}
