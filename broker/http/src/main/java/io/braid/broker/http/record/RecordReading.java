package io.braid.broker.http.record;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.RecordScan;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
    private boolean atCorruption;
    private Set<ScanWarning> warnings = Set.of();
    private int nextBytes = FIRST_BYTES;
    private int lastEpoch = -1;

    /** @param readings limits the reads that are not small */
    RecordReading(
            Call call, ConcurrencyLimiter readings, RecordSource source, RecordQuery query, RecordDecoder decoder) {
        this.call = call;
        this.readings = readings;
        this.source = source;
        this.query = query;
        this.decoder = decoder;

        this.page = new RecordPage(query, call.memory());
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
        int maxBytes = Math.min(query.maxBytes(), FIRST_BYTES);
        CompletableFuture<CompletableFuture<Response>> started = firstFetches.submit(call.holder(), () -> call.client()
                .onLoop(() -> source.fetchOnLoop(from, maxBytes, all -> onFirstFetch(from, all))));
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
            return toResponse();
        }
        if (!call.client().isOnLoop() || found.stream().anyMatch(decoder::decodesAny)) {
            return holding(
                    found.stream().mapToLong(one -> one.batches().capacity()).sum(),
                    () -> decoder.prepare(found, from, RecordDecoder.UNCHARGED)
                            .thenAccept(this::buffer)
                            .thenCompose(taken -> step()));
        }
        decoder.restartClock();
        buffer(found);
        long bytes = merge.heldBytes();
        return fillPage(false) ? toResponse() : holding(bytes, this::step);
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
            startNs = call.client().runtime().nowNs();
            return CompletableFuture.completedFuture(work)
                    .thenComposeAsync(Supplier::get, call.client().executor());
        });
    }

    /** The offsets between which a read finds records, and whether it starts at the first record of all partitions. */
    record Range(Map<Integer, Long> from, Map<Integer, Long> ends, boolean fromStart) {}

    /** Resolves the start offset of each partition, clamped to the available range. */
    static CompletableFuture<Range> range(
            RecordSource source, RecordQuery.Start start, Collection<Integer> partitions) {
        return source.offsets(partitions, RecordSource.EARLIEST)
                .thenCompose(starts -> source.offsets(partitions, RecordSource.LATEST)
                        .thenCompose(ends -> positions(source, start, starts, ends)
                                .thenApply(from -> new Range(from, ends, from.equals(starts)))));
    }

    private static CompletableFuture<Map<Integer, Long>> positions(
            RecordSource source, RecordQuery.Start start, Map<Integer, Long> starts, Map<Integer, Long> ends) {
        if (start.kind() == RecordQuery.StartKind.TIME) {
            return source.offsetsAt(start.number(), ends);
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

    /**
     * Moves buffered records to the page. Returns false if it needs another fetch.
     *
     * @param last whether no fetch follows, so that a partition without buffered records must not hold back the others
     */
    private boolean fillPage(boolean last) {
        while (!page.isFull() && (last || !merge.wantsMore())) {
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
        if (fillPage(false)) {
            return toResponse();
        }
        if (left <= 0
                || overQuota
                || atCorruption
                || merge.heldBytes() > MAX_HELD_BYTES
                || call.client().runtime().nowNs() - startNs > MAX_NS) {
            fillPage(true);
            return toResponse();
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
        if (scannedBytes == 0) {
            throw HttpError.unwrap(failure);
        }
        KeySource.requireOverQuota(failure);
        overQuota = true;
        return null;
    }

    private void buffer(Collection<Fetched> all) {
        long before = scannedBytes;
        boolean hasRecords = scannedBytes > 0 || all.stream().anyMatch(fetched -> fetched.sizeBytes() > 0);
        for (Fetched fetched : all) {
            if (fetched.corruption().isPresent() && hasRecords) {
                atCorruption = true; // The first page without other records reports it.
                continue;
            }
            RecordSource.check(source.topic(), fetched);
            // A view reports deleted records as a log start offset of one more than the fetch offset.
            if (source.topic().isView() && fetched.logStart() > (query.start().resumes() ? 0 : 1)) {
                warnings = Set.of(ScanWarning.RECORDS_DELETED);
            }
            scannedBytes += fetched.sizeBytes();
            long from = merge.wanted().getOrDefault(fetched.partition(), Long.MAX_VALUE);
            int partition = fetched.partition();
            long next = RecordScan.forEach(
                    fetched,
                    from,
                    record -> buffer(partition, record),
                    (offset, timestampMs, size) -> merge.add(StoredRecord.large(partition, offset, timestampMs, size)));
            merge.markScanned(partition, next);
            lastEpoch = Math.max(lastEpoch, fetched.epochBelow(next));
        }
        // The leader returned nothing below the end offset; a leader election may be in progress.
        if (scannedBytes == before && !atCorruption) {
            throw HttpError.of(Errors.OFFSET_NOT_AVAILABLE, "the leader does not have all records yet");
        }
    }

    /** Returns whether there is room and time for the partition's next record. */
    private boolean buffer(int partition, Record record) {
        scannedRecords++;
        if (query.filter().matches(partition, record, decoder)) {
            merge.add(StoredRecord.of(partition, record, query.maxValue(), decoder)
                    .orPlaceholder());
        }
        return merge.waiting(partition) < query.limit() && merge.heldBytes() <= MAX_HELD_BYTES && decoder.hasTime();
    }

    private CompletableFuture<Response> toResponse() {
        Map<Integer, Long> next = merge.positions();
        return page.toTaggedResponse(
                next,
                Positions.text(next) + query.epochs().suffix(next),
                new RecordPage.Coverage(scannedBytes, scannedRecords, fromStart, merge.atEnd(), warnings),
                source.topic().isView() ? -1 : lastEpoch);
    }
}
