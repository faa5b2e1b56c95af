package io.braid.broker.http.record.scan;

import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.read.EventChunk;
import io.braid.broker.http.record.read.EventFeed;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.protocol.cursor.Cursor;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Follows any number of partitions by scanning their shards. Used by one thread at a time. */
public final class ScanFeed implements EventFeed {
    /** Short, because a shard that changes its leader waits for the request that is in flight to the new one. */
    private static final int MAX_WAIT_MS = 2_000;

    private final ScanSource source;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private ScanProgress progress;
    private ScanFetcher fetcher;
    private Set<ScanWarning> reported = Set.of();

    /** The warnings that the client knows once it has the chunk that is being encoded. */
    private Set<ScanWarning> pending = Set.of();

    private ScanFeed(ScanSource source, RecordQuery query, RecordDecoder decoder, Cursor from) {
        this.source = source;
        this.query = query;
        this.decoder = decoder;
        restartAt(from);
    }

    /** Checks the leaders first, because a stream that has started can no longer return an error status. */
    public static CompletableFuture<EventFeed> open(ScanSource source, RecordQuery query, RecordDecoder decoder) {
        return ScanStart.check(source, query)
                .thenCompose(checked -> ScanStart.resolve(source, query))
                .thenApply(from -> new ScanFeed(source, query, decoder, from));
    }

    private void restartAt(Cursor cursor) {
        progress = new ScanProgress(source, query, decoder, cursor);
        fetcher = new ScanFetcher(source, progress, decoder);
    }

    @Override
    public void addPosition(EventChunk chunk) {
        chunk.addPosition(progress.cursorText(), Map.of());
    }

    @Override
    public CompletableFuture<EventChunk> next(LongConsumer charge) {
        Cursor before = progress.cursor();
        int laneBytes = (int) (FETCH_BYTES / progress.lanes().count());
        CompletableFuture<?> ready = progress.oldest().isPresent()
                ? CompletableFuture.completedFuture(null)
                : fetcher.fetch(lane -> true, laneBytes, MAX_WAIT_MS, charge);
        return ready.thenApplyAsync(
                        fetched -> encode(before, charge), source.client().executor())
                .whenComplete((chunk, failure) -> {
                    if (failure != null) {
                        restartAt(before);
                    }
                });
    }

    private EventChunk encode(Cursor before, LongConsumer charge) {
        EventChunk chunk = new EventChunk(query);
        pending = reported;
        decoder.restartClock();
        // A move also changes the partition's epoch. If that discarded this chunk, the scan would forget the
        // partition's offset.
        if (progress.moved().size() > before.offsets().size()) {
            chunk.markAsUnread();
        }
        addNewWarnings(chunk); // so that a reader has them before it acts on a record
        for (Optional<ScanLane> lane = progress.oldest();
                lane.isPresent() && !chunk.isUnread() && chunk.hasRoom() && decoder.hasTime();
                lane = progress.oldest()) {
            progress.read(lane.get(), record -> {
                chunk.addRecord(progress.cursorText(), record);
                return chunk.hasRoom();
            });
            if (progress.hasLoss() && !pending.contains(ScanWarning.RECORDS_LOST)) {
                addNewWarnings(chunk);
            }
        }
        addNewWarnings(chunk);
        if (chunk.size() == 0 && !progress.cursor().equals(before)) {
            addPosition(chunk);
        }
        charge.accept(chunk.size() + heldBytes());
        reported = pending;
        return chunk;
    }

    private void addNewWarnings(EventChunk chunk) {
        Set<ScanWarning> warnings = progress.warnings();
        if (!warnings.equals(pending)) {
            pending = warnings;
            chunk.addWarnings(progress.cursorText(), warnings);
        }
    }

    @Override
    public long heldBytes() {
        return progress.heldBytes();
    }
}
