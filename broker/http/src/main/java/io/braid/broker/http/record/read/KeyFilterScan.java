package io.braid.broker.http.record.read;

import io.braid.broker.http.record.format.IndexedRecord;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.http.record.read.KeySource.Found;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the records of a {@link RecordQuery} with an exact key through the index. If the query fetches by offset, the
 * records and positions are those of a fetch: they end at the last stable offsets. Otherwise the position names only the
 * partitions that have the key or are likely to receive it. Used by one thread at a time.
 */
final class KeyFilterScan {
    /** The limit for a step whose records may not match. Its bytes are limited too. */
    private static final int MAX_FILTERED_RECORDS = 10_000;

    private final KeySource source;
    private final RecordSource partitions;
    private final TopicImage topic;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final byte[] key;
    private final Map<Integer, Long> next = new TreeMap<>();

    /** The offsets at which the scan stops. Empty for a wide read, and until the first step for a single partition. */
    private final Map<Integer, Long> ends = new TreeMap<>();

    /** The partitions that are not selected or have reached their end. */
    private final Set<Integer> skipped = new HashSet<>();

    private long fromMs = KeyQuery.NO_TIME;
    private boolean fromStart;
    private boolean exhausted;
    private boolean pending;
    private boolean overtaken;
    private boolean passesLoss;
    /** Whether a partition that can have the key has deleted its oldest records. */
    private boolean lacksOldest;

    private long scannedBytes;
    private long scannedRecords;

    private KeyFilterScan(KeySource source, RecordSource partitions, RecordQuery query, RecordDecoder decoder) {
        this.source = source;
        this.partitions = partitions;
        this.topic = partitions.topic();
        this.query = query;
        this.decoder = decoder;
        this.key = query.filter().exactKey().orElseThrow();
    }

    /**
     * Resolves the start of a query.
     *
     * @param reportsStart whether the caller needs the position before the first step, which can otherwise clamp it
     */
    static CompletableFuture<KeyFilterScan> open(
            KeySource source, RecordSource partitions, RecordQuery query, RecordDecoder decoder, boolean reportsStart) {
        KeyFilterScan scan = new KeyFilterScan(source, partitions, query, decoder);
        RecordQuery.Start start = query.start();
        boolean byTime = start.kind() == RecordQuery.StartKind.TIME;
        if (query.scans()) {
            scan.next.putAll(start.positions());
            scan.fromMs = byTime ? Math.max(0, start.number()) : start.cursor().fromMs();
            scan.fromStart = scan.next.isEmpty() && scan.fromMs == KeyQuery.NO_TIME;
        } else if (start.kind() == RecordQuery.StartKind.LAST) {
            RecordQuery.Start earliest = RecordQuery.Start.at(RecordQuery.StartKind.EARLIEST, 0);
            return RecordReading.range(partitions, earliest, query.partitions()).thenCompose(range -> {
                scan.lacksOldest = scan.startsAboveZero(range);
                scan.next.putAll(range.ends());
                scan.ends.putAll(range.ends());
                return scan.rewind(start.number());
            });
        } else if (query.selection().size() == 1 && !byTime && !start.fromSource() && !reportsStart) {
            int partition = query.selection().first();
            scan.next.put(partition, start.positions().getOrDefault(partition, start.number()));
        } else {
            return RecordReading.range(partitions, start, query.partitions()).thenApply(range -> {
                scan.next.putAll(range.from());
                scan.ends.putAll(range.ends());
                scan.fromStart = range.fromStart();
                scan.lacksOldest = scan.startsAboveZero(range);
                scan.overtaken = !start.warningsAt(scan.ofKey(range.from())).isEmpty();
                return scan;
            });
        }
        return CompletableFuture.completedFuture(scan);
    }

    private boolean startsAboveZero(RecordReading.Range range) {
        return ofKey(range.from()).values().stream().anyMatch(offset -> offset > 0);
    }

    /** Omits the partitions that cannot have the key. */
    private Map<Integer, Long> ofKey(Map<Integer, Long> offsets) {
        KeyPlacement placement = topic.keyPlacement();
        return placement.isHomeComplete() ? HistoryCursors.withWatched(offsets, placement, key) : offsets;
    }

    /** Moves the position back by a number of the key's records. */
    private CompletableFuture<KeyFilterScan> rewind(long count) {
        if (count <= 0 || fromStart) {
            return CompletableFuture.completedFuture(this);
        }
        KeyQuery backward = KeyQuery.history(topic.name(), key, 1)
                .backward(true)
                .from(new Cursor(topic.id(), next))
                .withLimits((int) Math.min(count, MAX_FILTERED_RECORDS), KeySource.SMALL_BYTES);
        return source.read(backward)
                .thenComposeAsync(
                        result -> {
                            KeyPage page = result.page();
                            next.replaceAll(page.next().offsets()::getOrDefault);
                            fromStart = !page.more();
                            return rewind(count - page.records().size());
                        },
                        decoder::runFilter);
    }

    /** Fails if the index cannot be used. */
    CompletableFuture<?> requireIndex() {
        return source.read(KeyQuery.latest(topic.name(), List.of(key)));
    }

    /** Reads the next records, and passes the matching ones to a sink until it returns false. */
    CompletableFuture<Void> step(int maxBytes, Predicate<StoredRecord> sink) {
        Map<Integer, Long> position = new TreeMap<>(next);
        skipped.forEach(partition -> position.put(partition, Long.MAX_VALUE));
        if (!query.scans() && query.selection().size() > 1 && topic.partitionCount() <= Cursor.NARROW_PARTITIONS) {
            // Deletions in the partitions that are not selected must not cause a warning.
            IntStream.range(0, topic.partitionCount())
                    .forEach(partition -> position.putIfAbsent(partition, Long.MAX_VALUE));
        } else if (query.selection().size() > 1 && !position.isEmpty()) {
            topic.keyPlacement().likelyPartitions(key).stream()
                    .filter(partition -> !query.selection().contains(partition))
                    .forEach(partition -> position.put(partition, Long.MAX_VALUE));
        }
        KeyQuery read = new KeyQuery(
                topic.name(),
                List.of(key),
                query.selection().size() == 1 ? query.selection().first() : KeyQuery.ALL_PARTITIONS,
                false,
                fromMs == KeyQuery.NO_TIME && !position.isEmpty()
                        ? Optional.of(new Cursor(topic.id(), position))
                        : Optional.empty(),
                fromMs,
                query.filter().isOnlyKey() ? query.limit() : MAX_FILTERED_RECORDS,
                maxBytes);
        return source.load(read, decoder)
                .thenCompose(found -> endsOfOnlyPartition(found.get(0).page())
                        .thenAcceptAsync(first -> consume(found.get(0), first, sink), decoder::runFilter));
    }

    /** Returns the end of a single partition after the first step, and otherwise no offsets. */
    private CompletableFuture<Map<Integer, Long>> endsOfOnlyPartition(KeyPage page) {
        return ends.isEmpty() && !query.scans()
                ? partitions.extendTo(
                        query.start().positions(),
                        new TreeMap<>(Map.of(query.selection().first(), page.lastStableOffset())))
                : CompletableFuture.completedFuture(Map.of());
    }

    private void consume(Found found, Map<Integer, Long> firstEnds, Predicate<StoredRecord> sink) {
        KeyPage page = found.page();
        // The first step in a single partition may start at offset 0 without a cursor.
        overtaken |= page.overtaken()
                && (query.scans()
                        || !ends.isEmpty()
                        || !query.start().positions().isEmpty());
        // An unbroken read from a position or a time is partial only if it may lack later records.
        passesLoss |= (fromMs != KeyQuery.NO_TIME || !next.isEmpty())
                && page.partial()
                && !page.next().trail().broken();
        lacksOldest |= query.scans() && next.isEmpty() && page.partial();
        if (fromMs != KeyQuery.NO_TIME) {
            fromMs = KeyQuery.NO_TIME;
            next.putAll(found.positionAfter(0, false));
        } else if (!firstEnds.isEmpty()) {
            int partition = query.selection().first();
            long from = Math.min(Math.max(next.get(partition), page.logStartOffset()), firstEnds.get(partition));
            next.put(partition, from);
            ends.putAll(firstEnds);
            fromStart = from == page.logStartOffset();
            lacksOldest = from > 0;
        }
        pending = page.pending();
        exhausted = false;
        int left = found.records().size();
        for (IndexedRecord record : found.records()) {
            left--;
            if (record.offset() >= endOf(record.partition())) {
                skipped.add(record.partition());
                next.computeIfPresent(record.partition(), (partition, offset) -> ends.get(partition));
                continue;
            }
            next.put(record.partition(), record.offset() + 1);
            scannedRecords++;
            scannedBytes += record.sizeInBytes();
            boolean matches = query.filter().isOnlyKey()
                    || record.isTooLarge()
                    || query.filter().matches(record.partition(), record, decoder);
            if ((matches && !sink.test(record.stored(query.maxValue(), decoder))) || !decoder.hasTime()) {
                exhausted = left == 0 && !page.more() && query.scans();
                return;
            }
        }
        exhausted = !page.more();
        if (exhausted && !query.scans()) {
            next.putAll(ends);
            return;
        }
        page.next().offsets().forEach((partition, offset) -> {
            if (endOf(partition) > 0) {
                next.merge(partition, Math.min(offset, endOf(partition)), Math::max);
            }
        });
    }

    /** Returns 0 for a partition that is not selected. */
    private long endOf(int partition) {
        return query.scans() && query.selection().contains(partition)
                ? Long.MAX_VALUE
                : ends.getOrDefault(partition, 0L);
    }

    /** Returns whether another step would find nothing now. */
    boolean isDone() {
        return exhausted || (!ends.isEmpty() && next.equals(ends));
    }

    long scannedBytes() {
        return scannedBytes;
    }

    /** Returns the next offset in each partition, or no offsets for a wide read. */
    Map<Integer, Long> positions() {
        return query.scans() ? Map.of() : next;
    }

    String cursor() {
        return (query.scans() ? CursorText.ofKeyScan(next, fromMs) : Positions.text(next))
                + query.epochs().suffix(next);
    }

    Set<ScanWarning> warnings() {
        Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
        if (query.scans() && exhausted && pending) {
            warnings.add(ScanWarning.OPEN_TRANSACTION);
        }
        if (overtaken) {
            warnings.add(ScanWarning.RECORDS_DELETED);
        }
        RecordQuery.Start start = query.start();
        boolean hasPosition = !start.positions().isEmpty()
                || start.kind() == RecordQuery.StartKind.LATEST
                || (start.kind() == RecordQuery.StartKind.OFFSET && start.number() > 0);
        if (passesLoss || (fromStart && lacksOldest && !hasPosition)) {
            warnings.add(ScanWarning.HISTORY_PARTIAL);
        }
        return warnings;
    }

    RecordPage.Coverage coverage() {
        Set<ScanWarning> warnings = warnings();
        return new RecordPage.Coverage(
                scannedBytes,
                scannedRecords,
                fromStart,
                isDone() && !warnings.contains(ScanWarning.OPEN_TRANSACTION),
                warnings,
                Map.of());
    }
}
