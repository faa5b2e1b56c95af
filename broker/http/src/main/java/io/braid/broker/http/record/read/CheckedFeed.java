package io.braid.broker.http.record.read;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Reopens a scan or a read of the key index at its last event id after a leader change, which may have truncated a log, or after it has dropped a chunk. Used by one thread at a time.
 */
public final class CheckedFeed implements EventFeed {
    /** A feed, and the query whose {@link CursorEpochs} it uses. */
    public record Opened(RecordQuery query, EventFeed feed) {}

    private final Function<String, CompletableFuture<Opened>> reopen;
    private volatile Opened current;
    private String lastId;

    public CheckedFeed(Opened first, Function<String, CompletableFuture<Opened>> reopen) {
        this.current = first;
        this.reopen = reopen;
    }

    @Override
    public void addPosition(EventChunk chunk) {
        if (current.query().epochs().truncated()) {
            chunk.addWarning(ScanWarning.LOG_TRUNCATED);
        }
        current.feed().addPosition(chunk);
        lastId = chunk.lastId().orElseThrow();
    }

    @Override
    public CompletableFuture<EventChunk> next(LongConsumer charge) {
        RecordQuery query = current.query();
        if (query.epochs().leadersChanged() || current.feed().hasSkipped()) {
            return reopen.apply(lastId).thenApply(opened -> {
                current = opened;
                EventChunk chunk = new EventChunk(opened.query());
                addPosition(chunk);
                return chunk;
            });
        }
        return current.feed().next(charge).thenApply(chunk -> {
            if (!chunk.isUnread() && query.epochs().leadersChanged()) {
                return new EventChunk(query);
            }
            lastId = chunk.lastId().orElse(lastId);
            return chunk;
        });
    }

    @Override
    public long heldBytes() {
        return current.feed().heldBytes();
    }

    @Override
    public void close() {
        current.feed().close();
    }
}
