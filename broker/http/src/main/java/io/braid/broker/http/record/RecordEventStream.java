package io.braid.broker.http.record;

import io.braid.broker.http.EventStream;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.SharedCapacity.Lease;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams records as server-sent events as they arrive. Each event id holds the reader's position in all partitions, so
 * the reader can resume on any node after the last event it received, without gaps or duplicates. Used by one thread at
 * a time.
 */
final class RecordEventStream {
    private static final Logger LOG = LoggerFactory.getLogger(RecordEventStream.class);

    private static final long RETRY_MS = 300;

    private final RecordSource source;
    private final Lease memory;
    private final EventFeed feed;
    private final EventStream stream;
    private final BooleanSupplier outdated;

    private RecordEventStream(
            RecordSource source, Lease memory, EventFeed feed, EventStream stream, BooleanSupplier outdated) {
        this.source = source;
        this.memory = memory;
        this.feed = feed;
        this.stream = stream;
        this.outdated = outdated;
    }

    /**
     * Returns the response that starts the stream.
     *
     * @param outdated whether the topic was deleted or has new partitions; the stream then ends, and the client
     *     must reconnect
     * @param authorized whether the client may still read the topic; an ACL can be deleted while a fetch waits for
     *     records
     */
    static Response open(
            RecordSource source,
            Lease memory,
            RecordQuery query,
            EventFeed feed,
            BooleanSupplier outdated,
            BooleanSupplier authorized) {
        return Response.events(stream -> {
            stream.sendOnlyWhile(authorized);
            EventChunk first = new EventChunk(query);
            first.addText("retry: 1000\n");
            feed.addPosition(first);
            new RecordEventStream(source, memory, feed, stream, outdated).send(first);
        });
    }

    private void send(EventChunk chunk) {
        if (chunk.size() == 0) {
            chunk.addText(":\n\n"); // a heartbeat detects whether the client has disconnected
        }
        var unused = stream.send(chunk.toByteArray()).thenRun(() -> {
            memory.resize(feed.heldBytes());
            int pauseMs = source.takeThrottleMs();
            if (pauseMs == 0) {
                next();
            } else {
                retryAfter(pauseMs);
            }
        });
    }

    private void next() {
        if (stream.closed()) {
            return;
        }
        if (outdated.getAsBoolean()) {
            stream.end();
            return;
        }
        var unused = feed.next(memory::resize).whenComplete((chunk, failure) -> {
            if (failure == null) {
                send(chunk);
            } else {
                onFailure(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
    }

    /** Retries retriable errors, such as leader changes and node restarts, for as long as the client is connected. */
    private void onFailure(Throwable cause) {
        if (cause instanceof HttpError rejection && rejection.isRetriable()) {
            memory.resize(feed.heldBytes());
            retryAfter(RETRY_MS);
            return;
        }
        // The latter occurs during shutdown.
        if (!(cause instanceof HttpError || cause instanceof RejectedExecutionException)) {
            LOG.error("event=follow_failed topic={}", source.topic().name(), cause);
        }
        stream.end(); // the client receives the error when it reconnects
    }

    private void retryAfter(long ms) {
        source.after(ms).execute(this::next);
    }
}
