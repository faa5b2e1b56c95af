package io.braid.broker.http.record.scan;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.RecordReading;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Translates the start of a query into the cursor of a scan. Used by one thread at a time.
 *
 * <p>{@code latest} starts after the records that are already written, including those of open transactions.
 * {@code last:N} starts about N records before the end of each shard, or fewer if other topics have written much since.
 * A time skips every record with an earlier timestamp, but if the partitions span more than 10,000, the scan still
 * reads them.
 */
final class ScanStart {
    private static final int MAX_ATTEMPTS = 20;
    private static final int TAIL_PROBE_BYTES = 512 << 10;
    private static final int MAX_TAIL_PROBES = 16;
    private static final int TAIL_GROWTH = 4;

    private final ScanSource source;
    private final RecordQuery query;
    private final Map<Integer, ShardPosition> positions = new TreeMap<>();
    private RangeSet moved = RangeSet.EMPTY;

    private ScanStart(ScanSource source, RecordQuery query) {
        this.source = source;
        this.query = query;
    }

    static CompletableFuture<Cursor> resolve(ScanSource source, RecordQuery query) {
        return switch (query.start().kind()) {
            case CURSOR -> CompletableFuture.completedFuture(query.start().cursor());
            case EARLIEST, KEY_CURSOR ->
                CompletableFuture.completedFuture(
                        Cursor.atTime(query.start().cursor().fromMs()));
            case LATEST, LAST, TIME -> attempt(source, query, MAX_ATTEMPTS);
            case OFFSET, POSITIONS ->
                throw HttpError.invalid("offsets cannot start a read of so many partitions; pass a cursor, or "
                        + RecordQuery.SELECT_FEWER);
        };
    }

    /** Fails if a leader rejects the scan for a reason that retries cannot cure. */
    static CompletableFuture<Void> check(ScanSource source, RecordQuery query) {
        return new ScanStart(source, query)
                .findEnds()
                .exceptionallyCompose(failure -> ScanSource.isRetriable(failure)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private static CompletableFuture<Cursor> attempt(ScanSource source, RecordQuery query, int attempts) {
        ScanStart start = new ScanStart(source, query);
        return start.findEnds()
                .thenCompose(found -> start.rewind())
                .thenCompose(rewound -> start.toCursor())
                .exceptionallyCompose(failure -> attempts > 1 && ScanSource.isRetriable(failure)
                        ? source.client()
                                .pause(ScanSource.RETRY_MS)
                                .thenCompose(waited -> attempt(source, query, attempts - 1))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> findEnds() {
        List<Integer> shards = source.shards();
        shards.forEach(shard -> positions.put(shard, ShardPosition.end(shard)));
        return probe(shards, 1, result -> positions.put(result.next().shard(), result.next()));
    }

    private CompletableFuture<Void> rewind() {
        return switch (query.start().kind()) {
            case LAST -> rewindToTails(Map.copyOf(positions), query.start().number(), MAX_TAIL_PROBES);
            case TIME -> rewindToTime();
            default -> CompletableFuture.completedFuture(null);
        };
    }

    /**
     * Moves back from the ends of shards until enough records follow, or more than one response covers. The distance is
     * unknown, because log-wide offsets also count the records of other topics.
     */
    private CompletableFuture<Void> rewindToTails(Map<Integer, ShardPosition> ends, long distance, int probes) {
        ends.forEach((shard, end) ->
                positions.put(shard, new ShardPosition(shard, Math.max(0, end.offset() - distance), -1)));
        List<Integer> open = ends.keySet().stream()
                .filter(shard -> positions.get(shard).offset() > 0)
                .toList();
        if (open.isEmpty() || probes == 0) {
            return CompletableFuture.completedFuture(null);
        }
        Map<Integer, ShardPosition> tooShort = new TreeMap<>();
        return probe(open, TAIL_PROBE_BYTES, result -> {
                    ShardPosition end = ends.get(result.next().shard());
                    if (result.next().offset() >= end.offset()
                            && count(result.batches()) < query.start().number()) {
                        tooShort.put(end.shard(), end);
                    }
                })
                .thenCompose(probed -> rewindToTails(tooShort, distance * TAIL_GROWTH, probes - 1));
    }

    private static long count(ScannedBatches batches) {
        long[] records = {0};
        batches.forEach((partition, kind, firstOffset, batch) -> {
            if (kind == ScannedBatches.Kind.READABLE && !BatchHeader.isControl(batch, 0)) {
                records[0] += BatchHeader.count(batch, 0);
            }
        });
        return records[0];
    }

    /** Only partitions have time indexes. If there are too many to query, the scan skips the older records itself. */
    private CompletableFuture<Void> rewindToTime() {
        RangeSet wanted = source.selected();
        if (wanted.end() - wanted.first() > HttpLimits.MAX_RESET_PARTITIONS) {
            positions.replaceAll((shard, end) -> ShardPosition.start(shard));
            return CompletableFuture.completedFuture(null);
        }
        return source.partitions()
                .offsets(wanted.stream().boxed().toList(), query.start().number())
                .thenCompose(found -> {
                    List<PartitionOffset> offsets = found.entrySet().stream()
                            .filter(entry -> entry.getValue() >= 0)
                            .map(entry -> new PartitionOffset(entry.getKey(), entry.getValue(), -1))
                            .toList();
                    return forEachLeader(
                            positions.keySet(),
                            (leader, shards) -> source.locate(leader, shards, wanted, offsets)
                                    .thenAccept(this::onLocated));
                });
    }

    private void onLocated(LocateOffsetsResponse response) {
        source.check(response.invalid().isEmpty() ? Errors.NONE : Errors.OFFSET_NOT_AVAILABLE);
        for (ShardPosition located : response.positions()) {
            if (located.offset() < positions.get(located.shard()).offset()) {
                positions.put(located.shard(), located);
            }
        }
    }

    private CompletableFuture<Void> probe(
            Collection<Integer> shards, int maxBytes, Consumer<ScanFetchResponse.Shard> action) {
        return forEachLeader(
                shards,
                (leader, led) -> source.scan(
                                leader, led.stream().map(positions::get).toList(), 0, maxBytes, 0)
                        .thenAccept(result -> {
                            moved = moved.union(result.moved());
                            for (ScanFetchResponse.Shard shard : result.shards()) {
                                source.check(shard.error());
                                action.accept(shard);
                            }
                        }));
    }

    /** Queries one leader at a time, which bounds the memory for responses. */
    private CompletableFuture<Void> forEachLeader(
            Collection<Integer> shards, BiFunction<Integer, List<Integer>, CompletableFuture<Void>> request) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (var led : source.byLeader(shards.stream(), shard -> shard).entrySet()) {
            done = done.thenCompose(previous -> request.apply(led.getKey(), led.getValue()));
        }
        return done;
    }

    private CompletableFuture<Cursor> toCursor() {
        List<ShardProgress> shards =
                positions.values().stream().map(ShardProgress::at).toList();
        long fromMs = query.start().kind() == RecordQuery.StartKind.TIME
                ? query.start().number()
                : Cursor.ANY_TIME;
        if (moved.isEmpty()) {
            return CompletableFuture.completedFuture(Cursor.ofScan(shards, Map.of(), fromMs));
        }
        List<Integer> partitions =
                moved.stream().limit(RecordQuery.MAX_PARTITIONS).boxed().toList();
        return RecordReading.range(source.partitions(), query.start(), partitions)
                .thenApply(RecordReading.Range::from)
                .thenApply(offsets -> Cursor.ofScan(shards, offsets, fromMs));
    }
}
