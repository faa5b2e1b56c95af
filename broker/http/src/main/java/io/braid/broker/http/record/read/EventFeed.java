package io.braid.broker.http.record.read;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Produces the events of a {@link RecordEventStream}. Used by one thread at a time. */
public interface EventFeed {
    /** The size of the records to request at a time. */
    int FETCH_BYTES = 256 << 10;

    /** The longest wait for events. */
    int HEARTBEAT_MS = 10_000;

    /** Creates a feed that follows partitions from their offsets. */
    @FunctionalInterface
    interface ByOffset {
        EventFeed open(Map<Integer, Long> positions, Set<ScanWarning> warnings);
    }

    /** Adds an event that reports only the current position. */
    void addPosition(EventChunk chunk);

    /**
     * Waits a limited time for events. If it fails, the next call starts at the same position, unless {@link #hasSkipped}.
     *
     * @param charge receives the size of the chunk plus {@link #heldBytes}; throws if the memory budget is exhausted
     */
    CompletableFuture<EventChunk> next(LongConsumer charge);

    /** Returns whether a failed call has passed records, so that the caller must open another feed at the last event id. */
    default boolean hasSkipped() {
        return false;
    }

    /** Returns the heap size of the records that are buffered for later chunks. */
    default long heldBytes() {
        return 0;
    }

    /** Releases the feed. Runs on the event loop, as does {@link #next}. */
    default void close() {}
}
