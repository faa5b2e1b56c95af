package io.braid.broker.http.record.read;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/**
 * Reads one page of records. It fetches repeatedly until the page is full or a limit is reached. Used by one thread at
 * a time.
 */
public final class RecordReading {
    public static final int FIRST_BYTES = 128 << 10;
    public static final int LARGEST_BYTES = 2 << 20;
    /** The heap limit for records that are buffered while other partitions are fetched. */
    public static final int MAX_HELD_BYTES = 4 << 20;

    public static final long MAX_NS = TimeUnit.SECONDS.toNanos(10);

    /** The limit for partitions whose read starts on the event loop. */
    private static final int FEW_PARTITIONS = 16;

    /** The limits for the records that a continued read buffers for later pages: per partition, and in total. */
    private static final int PARTITION_AHEAD_BYTES = 2 << 20;

    private static final int MAX_AHEAD_BYTES = 16 << 20;

    /** The limit for a page of buffered records that the event loop writes itself. */
    private static final int LOOP_BYTES = 512 << 10;

    private final Call call;
    private final Optional<PageLeftovers.Slot> slot;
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
    /** Exceeds the end of a partition in which an open transaction hides records. */
    private final Map<Integer, Long> highWatermarks = new HashMap<>();

    private final Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);

    /** The first offset that may have been given up, for each partition in which a fetch has passed one. */
    private final Map<Integer, Long> losses = new TreeMap<>();

    private int nextBytes = FIRST_BYTES;
    private int lastEpoch = -1;
    /** The state that the previous page has left, or null. */
    private PageLeftovers.Rest continued;
    /** The size up to which a continued read fills its buffers, or 0 if it buffers only this page. */
    private long aheadBytes;

    private boolean epochChanged;

    /** @param readings limits the reads that are not small */
    public RecordReading(
            Call call,
            ConcurrencyLimiter readings,
            RecordSource source,
            RecordQuery query,
            RecordDecoder decoder,
            Optional<PageLeftovers.Slot> slot) {
        this.call = call;
        this.slot = slot;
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
    public CompletableFuture<Response> read(ConcurrencyLimiter firstFetches) {
        RecordQuery.Start start = query.start();
        boolean hasOffsets = switch (start.kind()) {
            case EARLIEST, OFFSET, POSITIONS -> !start.fromSource();
            default -> false;
        };
        if (!hasOffsets || source.topic().isView()) {
            return resolveAndRead();
        }
        Map<Integer, Long> from = start.kind() == RecordQuery.StartKind.OFFSET
                ? Map.of(query.selection().first(), start.number())
                : query.offsets();
        continued = slot.flatMap(kept -> kept.take(from, query.epochs().suffix(from)))
                .orElse(null);
        if (continued != null) {
            return resume(firstFetches, from)
                    .whenComplete((response, failure) -> continued.memory().close());
        }
        return from.size() > FEW_PARTITIONS
                ? resolveAndRead()
                : fetchFirst(
                        firstFetches, from, Math.min(query.maxBytes(), FIRST_BYTES), all -> onFirstFetch(from, all));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the nested future outlasts the first fetch's turn
    private CompletableFuture<Response> fetchFirst(
            ConcurrencyLimiter turns,
            Map<Integer, Long> offsets,
            int maxBytes,
            Function<List<Fetched>, CompletableFuture<Response>> then) {
        CompletableFuture<CompletableFuture<Response>> started = turns.submit(
                call.holder(), () -> call.client().onLoop(() -> source.fetchOnLoop(offsets, maxBytes, then)));
        return started.thenCompose(response -> response);
    }

    /**
     * Continues with the records that the previous page has left. A fetch at the ends of the partitions that matter to this page authorizes
     * the reader, and reveals deletions and new records.
     */
    private CompletableFuture<Response> resume(ConcurrencyLimiter firstFetches, Map<Integer, Long> from) {
        merge = continued.merge();
        lastEpoch = continued.lastEpoch();
        fillPage(false);
        Set<Integer> used = page.partitions();
        boolean needsAll = !page.isFull() || merge.atEnd();
        Map<Integer, Long> ends = merge.ends(partition -> needsAll || used.contains(partition));
        fromStart = ends.size() == from.size();
        return fetchFirst(firstFetches, ends, 1, all -> {
            boolean intact = all.size() == ends.size();
            for (Fetched fetched : all) {
                long offset = from.get(fetched.partition());
                intact &= fetched.end() >= ends.get(fetched.partition())
                        && fetched.logStart() >= 0
                        && fetched.logStart() <= offset;
                fromStart &= fetched.logStart() == offset;
                highWatermarks.put(fetched.partition(), fetched.highWatermark());
                merge.extend(fetched.partition(), fetched.end());
            }
            if (!intact) {
                return startOver();
            }
            return page.heldBytes() <= LOOP_BYTES && (page.isFull() || merge.atEnd())
                    ? toResponse()
                    : inTurn(this::step);
        });
    }

    private CompletableFuture<Response> startOver() {
        return new RecordReading(call, readings, source, query, decoder, slot).resolveAndRead();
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
        all.forEach(fetched -> highWatermarks.put(fetched.partition(), fetched.highWatermark()));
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
                            .thenAccept(ready -> buffer(ready, from))
                            .thenCompose(taken -> step()));
        }
        decoder.restartClock();
        buffer(found, from);
        long bytes = merge.heldBytes();
        return fillPage(false) ? toResponse() : holding(bytes, this::step);
    }

    /** Continues in a turn. If the budget has no room for the records meanwhile, the read starts over in that turn. */
    private CompletableFuture<Response> holding(long bytes, Supplier<CompletableFuture<Response>> rest) {
        try {
            call.memory().add(bytes);
        } catch (HttpError e) {
            return startOver();
        }
        return inTurn(rest);
    }

    private CompletableFuture<Response> resolveAndRead() {
        // The high watermarks come first, so that a concurrent append cannot look like an open transaction.
        return inTurn(() -> source.topic().isView()
                ? readRange(Map.of())
                : source.highWatermarks(query.partitions()).thenCompose(this::readRange));
    }

    private CompletableFuture<Response> readRange(Map<Integer, Long> knownEnds) {
        highWatermarks.putAll(knownEnds);
        return range(source, query.start(), query.partitions()).thenCompose(range -> {
            fromStart = range.fromStart();
            warnings.addAll(query.start().warningsAt(range.from()));
            merge = new RecordMerge(range.from(), range.ends());
            return step();
        });
    }

    private CompletableFuture<Response> inTurn(Supplier<CompletableFuture<Response>> work) {
        return readings.submit(call.holder(), () -> {
            startNs = call.client().runtime().nowNs();
            return CompletableFuture.completedFuture(work)
                    .thenComposeAsync(Supplier::get, call.client().executor());
        });
    }

    /** The offsets between which a read finds records, and whether it starts at the first record of all partitions. */
    public record Range(Map<Integer, Long> from, Map<Integer, Long> ends, boolean fromStart) {}

    /** Resolves the start offset of each partition, clamped to the available range. */
    public static CompletableFuture<Range> range(
            RecordSource source, RecordQuery.Start start, Collection<Integer> partitions) {
        return source.offsets(partitions, RecordSource.EARLIEST)
                .thenCompose(starts -> source.offsets(partitions, RecordSource.LATEST)
                        .thenCompose(stable -> source.extendTo(start.positions(), stable))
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
            long wanted = switch (start.kind()) {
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
        reserveAhead();
        if (left <= 0
                || overQuota
                || atCorruption
                || merge.heldBytes() > maxHeldBytes()
                || call.client().runtime().nowNs() - startNs > MAX_NS) {
            fillPage(true);
            return toResponse();
        }
        Map<Integer, Long> wanted = merge.wantedOrLow(aheadShare() / 4, LARGEST_BYTES / FIRST_BYTES);
        long aheadFetch = Math.min(LARGEST_BYTES, wanted.size() * Math.max(FIRST_BYTES, aheadShare() / 2));
        int bytes = (int) Math.min(left, aheadBytes > 0 ? aheadFetch : nextBytes);
        nextBytes = Math.min(LARGEST_BYTES, nextBytes * 2);
        return source.fetch(wanted, bytes, 0)
                .thenCompose(all -> decoder.prepare(all, wanted, RecordDecoder.UNCHARGED))
                .thenAccept(all -> buffer(all, wanted))
                .exceptionally(this::endIfOverQuota)
                .thenCompose(taken -> step());
    }

    /** Reads ahead only for a client that has continued a page on this node, and only into spare memory. */
    private void reserveAhead() {
        if (continued != null && aheadBytes == 0) {
            aheadBytes = Math.min(MAX_AHEAD_BYTES, (long) PARTITION_AHEAD_BYTES * merge.unfinished());
            while (aheadBytes > 0 && !continued.memory().tryGrowTo(aheadBytes)) {
                aheadBytes = aheadBytes > LARGEST_BYTES ? aheadBytes / 2 : 0;
            }
        }
    }

    private long aheadShare() {
        return aheadBytes / Math.max(1, merge.unfinished());
    }

    private long maxHeldBytes() {
        return MAX_HELD_BYTES + aheadBytes;
    }

    /** Returns whether the client gets progress even if the next fetch fails. */
    private boolean hasRecords() {
        return scannedBytes > 0 || merge.heldBytes() > 0 || !page.isEmpty();
    }

    /** Ends the page early on a quota violation, so that the client gets the records already charged to its quota. */
    private Void endIfOverQuota(Throwable failure) {
        if (!hasRecords()) {
            throw HttpError.unwrap(failure);
        }
        KeySource.requireOverQuota(failure);
        overQuota = true;
        return null;
    }

    private void buffer(Collection<Fetched> all, Map<Integer, Long> wanted) {
        long before = scannedBytes;
        long share = aheadShare();
        boolean hasRecords = hasRecords() || all.stream().anyMatch(fetched -> fetched.sizeBytes() > 0);
        for (Fetched fetched : all) {
            if (fetched.corruption().isPresent() && hasRecords) {
                atCorruption = true; // The first page without other records reports it.
                continue;
            }
            RecordSource.check(source.topic(), fetched);
            // A view reports deleted records as a log start offset of one more than the fetch offset.
            if (source.topic().isView() && fetched.logStart() > (query.start().resumes() ? 0 : 1)) {
                warnings.add(ScanWarning.RECORDS_DELETED);
            }
            scannedBytes += fetched.sizeBytes();
            long from = wanted.getOrDefault(fetched.partition(), Long.MAX_VALUE);
            int partition = fetched.partition();
            long next = FetchedRecordScan.forEach(
                    fetched,
                    from,
                    record -> buffer(partition, record, share),
                    (offset, timestampMs, size) -> merge.add(StoredRecord.large(partition, offset, timestampMs, size)));
            merge.markScanned(partition, next);
            fetched.lossIn(from, next).ifPresent(loss -> losses.putIfAbsent(partition, loss.first()));
            int epoch = fetched.epochBelow(next);
            epochChanged |= epoch != lastEpoch;
            lastEpoch = Math.max(lastEpoch, epoch);
        }
        // The leader returned nothing below the end offset; a leader election may be in progress.
        if (scannedBytes == before && !atCorruption) {
            throw HttpError.of(Errors.OFFSET_NOT_AVAILABLE, "the leader does not have all records yet");
        }
    }

    /** Returns whether there is room and time for the partition's next record. */
    private boolean buffer(int partition, Record record, long share) {
        scannedRecords++;
        if (query.filter().matches(partition, record, decoder)) {
            merge.add(StoredRecord.of(partition, record, query.maxValue(), decoder)
                    .orPlaceholder());
        }
        boolean hasRoom = share > 0 ? merge.heldBytes(partition) < share : merge.waiting(partition) < query.limit();
        return hasRoom && merge.heldBytes() <= maxHeldBytes() && decoder.hasTime();
    }

    private boolean isHeldBack(int partition, long end) {
        return end < highWatermarks.getOrDefault(partition, 0L)
                && end < query.until().getOrDefault(partition, Long.MAX_VALUE);
    }

    private CompletableFuture<Response> toResponse() {
        Map<Integer, Long> next = merge.positions();
        String epochs = query.epochs().suffix(next);
        if (losses.entrySet().stream().anyMatch(loss -> next.get(loss.getKey()) > loss.getValue())) {
            warnings.add(ScanWarning.RECORDS_LOST);
        }
        if (merge.atEnd() && next.entrySet().stream().anyMatch(at -> isHeldBack(at.getKey(), at.getValue()))) {
            warnings.add(ScanWarning.OPEN_TRANSACTION);
        }
        var coverage = new RecordPage.Coverage(
                scannedBytes, scannedRecords, fromStart, merge.atEnd(), warnings, highWatermarks);
        // An ETag has the epoch of its page's last record, which may precede the last fetched batch.
        int epoch = source.topic().isView() || (continued != null && epochChanged) ? -1 : lastEpoch;
        if (continued != null) {
            continued.memory().close();
        }
        if (!merge.atEnd() && losses.isEmpty()) { // the next page must find a loss itself
            slot.ifPresent(kept -> kept.keep(next, epochs, merge, epoch));
        }
        return page.toTaggedResponse(next, query.epochs().offsetsText(next) + epochs, coverage, epoch);
    }
}
