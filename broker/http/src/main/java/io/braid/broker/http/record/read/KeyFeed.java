package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Streams the existing records of a key from the index. It then follows the shared reader, or polls the index if the
 * read is wide. Used by one thread at a time.
 */
final class KeyFeed implements EventFeed {
    private static final long POLL_MS = 250;

    private final Client client;
    private final RecordQuery query;
    private final ByOffset live;
    private KeyFilterScan scan; // null once the stream has caught up
    private Set<ScanWarning> reported = Set.of();
    private EventFeed byOffset; // null until the stream has caught up
    private boolean closed;
    private boolean lostChunk;

    KeyFeed(KeyFilterScan scan, Client client, RecordQuery query, ByOffset live) {
        this.scan = scan;
        this.client = client;
        this.query = query;
        this.live = live;
    }

    @Override
    public void addPosition(EventChunk chunk) {
        chunk.addPosition(scan.cursor(), scan.positions());
    }

    @Override
    public CompletableFuture<EventChunk> next(LongConsumer charge) {
        if (byOffset != null || (scan.isDone() && !query.scans())) {
            return fetch(charge);
        }
        EventChunk chunk = new EventChunk(query);
        String before = scan.cursor();
        return client.pause(scan.isDone() ? POLL_MS : 0)
                .thenCompose(waited -> scan.step(FETCH_BYTES, record -> {
                    if (chunk.size() == 0) {
                        addNewWarnings(chunk, before); // so that a reader has them before it acts on a record
                    }
                    chunk.addRecord(scan.cursor(), record);
                    return chunk.hasRoom();
                }))
                .thenApply(done -> {
                    addNewWarnings(chunk, scan.cursor());
                    if (chunk.size() == 0 && !scan.cursor().equals(before)) {
                        addPosition(chunk);
                    }
                    return charged(chunk, charge);
                })
                .exceptionallyCompose(failure -> KeySource.needsScan(failure) && !query.scans()
                        ? client.onLoop(() -> fetch(charge))
                        : CompletableFuture.failedFuture(failure));
    }

    private void addNewWarnings(EventChunk chunk, String cursor) {
        if (!scan.warnings().equals(reported)) {
            reported = scan.warnings();
            chunk.addWarnings(cursor, reported);
        }
    }

    private CompletableFuture<EventChunk> fetch(LongConsumer charge) {
        if (closed) {
            return CompletableFuture.completedFuture(new EventChunk(query));
        }
        if (byOffset == null) {
            byOffset = live.open(scan.positions(), reported.isEmpty() ? scan.warnings() : Set.of());
            scan = null;
        }
        return byOffset.next(charge);
    }

    @Override
    public void close() {
        closed = true;
        if (byOffset != null) {
            byOffset.close();
        }
    }

    @Override
    public boolean hasSkipped() {
        return lostChunk;
    }

    /** Drops the chunk if the charge fails with an {@link HttpError}, although the scan has passed its records. */
    private EventChunk charged(EventChunk chunk, LongConsumer charge) {
        lostChunk = true;
        charge.accept(chunk.size());
        lostChunk = false;
        return chunk;
    }
}
