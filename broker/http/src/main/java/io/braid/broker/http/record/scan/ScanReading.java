package io.braid.broker.http.record.scan;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.read.RecordPage;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.RecordReading;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.scan.ShardPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads one page of records by scanning shards, within the limits of {@link RecordReading}. Used by one thread at a time. */
public final class ScanReading {
    private final ScanSource source;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final ScanProgress progress;
    private final ScanFetcher fetcher;
    private final RecordPage page;
    private final Cursor start;
    private final long startNs;
    private int throttledMs;

    private ScanReading(ScanSource source, RecordQuery query, RecordDecoder decoder, Cursor from, Lease memory) {
        this.source = source;
        this.query = query;
        this.decoder = decoder;
        this.startNs = source.client().runtime().nowNs();
        this.progress = new ScanProgress(source, query, decoder, from);
        this.fetcher = new ScanFetcher(source, progress, decoder);
        this.page = new RecordPage(query, memory);
        this.start = progress.cursor();
    }

    public static CompletableFuture<Response> read(
            ScanSource source, RecordQuery query, RecordDecoder decoder, Lease memory) {
        return ScanStart.resolve(source, query)
                .thenCompose(from -> new ScanReading(source, query, decoder, from, memory).step());
    }

    private CompletableFuture<Response> step() {
        decoder.restartClock();
        boolean mayFetch = mayFetch();
        boolean mustFetch = mayFetch && mustFetch();
        while (!page.isFull() && !mustFetch) {
            Optional<ScanLane> lane = progress.oldest();
            if (lane.isEmpty()) {
                return mayFetch && progress.lanes().anyMatch(ScanReading::isWanted) ? fetch() : respond();
            }
            progress.read(lane.get(), page::add);
            if (!decoder.hasTime()) {
                return isLate() ? respond() : source.client().pause(0).thenCompose(yielded -> step());
            }
            mustFetch = mayFetch && lane.get().isEmpty() && mustFetch();
        }
        return page.isFull() ? respond() : fetch();
    }

    /** A page exceeds {@code maxBytes} until it has made progress, because it may first reread the batches before a mark. */
    private boolean mayFetch() {
        return !isLate()
                && throttledMs <= RecordSource.MAX_QUOTA_WAIT_MS
                && (fetcher.receivedBytes() < query.maxBytes() || !hasProgress());
    }

    private boolean hasProgress() {
        return progress.oldest().isPresent() || !progress.cursor().equals(start);
    }

    private boolean isLate() {
        return source.client().runtime().nowNs() - startNs > RecordReading.MAX_NS;
    }

    /** Returns whether the oldest batch may not have arrived yet, and there is room for it. */
    private boolean mustFetch() {
        return progress.heldBytes() <= RecordReading.MAX_HELD_BYTES
                && progress.lanes()
                        .anyMatch(lane -> isWanted(lane) && lane.obstacle().isEmpty());
    }

    /** A page waits for an election, but not for a transaction. */
    private static boolean isWanted(ScanLane lane) {
        return lane.isEmpty() && !lane.atEnd() && !lane.obstacle().equals(Optional.of(ScanWarning.OPEN_TRANSACTION));
    }

    private CompletableFuture<Response> fetch() {
        int pauseMs = source.client().takeThrottleMs();
        throttledMs += pauseMs;
        if (throttledMs > RecordSource.MAX_QUOTA_WAIT_MS) {
            return hasProgress() ? step() : CompletableFuture.failedFuture(RecordSource.overQuota());
        }
        long received = fetcher.receivedBytes();
        long bytes =
                Math.min(query.maxBytes(), Math.min(RecordReading.LARGEST_BYTES, RecordReading.FIRST_BYTES + received));
        int laneBytes = (int) Math.max(1, bytes / progress.lanes().count());
        return source.client()
                .pause(pauseMs)
                .thenCompose(waited -> fetcher.fetch(ScanReading::isWanted, laneBytes, 0, RecordDecoder.UNCHARGED))
                .thenCompose(fetched -> step());
    }

    private CompletableFuture<Response> respond() {
        Map<Integer, Long> ends = progress.ends();
        CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
        for (ShardLane lane : progress.shards()) {
            if (lane.isHeld()
                    && query.until().containsKey(lane.requestPosition().shard())) {
                checked = checked.thenCompose(previous -> endIfHeldLater(lane));
            }
        }
        return checked.thenApply(done -> toResponse(ends));
    }

    /** Ends a lane that is held beyond the client's {@code until}. Batches carry no log-wide offsets, so only a scan from there can tell. */
    private CompletableFuture<Void> endIfHeldLater(ShardLane lane) {
        int shard = lane.requestPosition().shard();
        long until = query.until().get(shard);
        if (lane.requestPosition().offset() >= until) {
            lane.endHere();
            return CompletableFuture.completedFuture(null);
        }
        int leader =
                source.byLeader(Stream.of(shard), id -> id).keySet().iterator().next();
        return source.scan(leader, List.of(new ShardPosition(shard, until, -1)), 0, RecordReading.LARGEST_BYTES, 0)
                .thenAccept(result -> {
                    if (lane.isHeldIn(result.shards().get(0).batches())) {
                        lane.endHere();
                    }
                });
    }

    private Response toResponse(Map<Integer, Long> ends) {
        var coverage = new RecordPage.Coverage(
                fetcher.receivedBytes(),
                progress.scannedRecords(),
                start.isStart(),
                progress.lanes().allMatch(ScanLane::atEnd),
                progress.warnings(),
                ends);
        return page.toResponse(Map.of(), progress.cursorText(), coverage);
    }
}
