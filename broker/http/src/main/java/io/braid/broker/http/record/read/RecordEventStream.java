package io.braid.broker.http.record.read;

import io.braid.broker.http.EventStream;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.protocol.json.Fields;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams records as server-sent events as they arrive. Each event id holds the reader's position in all partitions, so
 * the reader can resume on any node after the last event it received, without gaps or duplicates. Owned by the
 * connection's event loop.
 */
public final class RecordEventStream {
    private static final Logger LOG = LoggerFactory.getLogger(RecordEventStream.class);
    private static final long RETRY_MS = 300;

    private final Client client;
    private final Lease memory;
    private final EventFeed feed;
    private final EventStream stream;
    private final Supplier<Set<ScanWarning>> check;
    private final boolean explainsEnd;

    /**
     * @param check throws an {@link HttpError} if the stream must end, and otherwise returns new warnings; runs before each chunk
     * @param explainsEnd whether the last event has the error, which the client otherwise receives when it reconnects
     */
    public RecordEventStream(
            Call call, EventFeed feed, EventStream stream, Supplier<Set<ScanWarning>> check, boolean explainsEnd) {
        this.client = call.client();
        this.memory = call.memory();
        this.feed = feed;
        this.stream = stream;
        this.check = check;
        this.explainsEnd = explainsEnd;
    }

    public void start(EventChunk first) {
        stream.onClose(feed::close);
        onResult(first, null);
    }

    private void onResult(EventChunk chunk, Throwable failure) {
        if (!client.isOnLoop()) {
            client.eventLoop().execute(() -> onResult(chunk, failure));
            return;
        }
        if (stream.closed()) {
            return;
        }
        try {
            Set<ScanWarning> warnings = check.get();
            if (!warnings.isEmpty()) {
                var unused = stream.send(EventChunk.withoutId("warnings", ScanWarning.fields(warnings)));
            }
        } catch (HttpError e) {
            end(stream, e, explainsEnd);
            return;
        }
        if (failure == null) {
            send(chunk);
        } else if (Errors.maybeUnwrapException(failure) instanceof HttpError rejection && rejection.isRetriable()) {
            memory.resize(feed.heldBytes());
            retryAfter(RETRY_MS);
        } else {
            end(stream, failure, explainsEnd);
        }
    }

    private void send(EventChunk chunk) {
        chunk.addUnevaluated();
        if (chunk.size() == 0) {
            chunk.addText(EventChunk.HEARTBEAT);
        }
        var unused = stream.send(chunk.toByteArray()).thenRun(() -> {
            memory.resize(feed.heldBytes());
            int pauseMs = client.takeThrottleMs();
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
        long pauseMs = client.readPauseMs();
        if (pauseMs > 0) {
            retryAfter(pauseMs);
        } else {
            var unused = CompletableFuture.completedFuture(feed)
                    .thenCompose(open -> open.next(memory::resize))
                    .whenComplete(this::onResult);
        }
    }

    public static void end(EventStream stream, Throwable failure, boolean explains) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        if (cause instanceof ApiException) {
            cause = HttpError.of(Errors.forException(cause), cause.getMessage());
        }
        if (cause instanceof HttpError error) {
            if (explains || error.code().equals(Errors.CORRUPT_MESSAGE.name())) {
                Fields reason = Fields.of("code", error.code()).with("message", error.getMessage());
                var unused = stream.send(EventChunk.withoutId("end", reason));
            }
        } else if (!(cause instanceof RejectedExecutionException)) { // occurs during shutdown
            LOG.error("event=follow_failed", cause);
        }
        stream.end();
    }

    private void retryAfter(long ms) {
        var unused = client.eventLoop().schedule(this::next, ms, TimeUnit.MILLISECONDS);
    }
}
