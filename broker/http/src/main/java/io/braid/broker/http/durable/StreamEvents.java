package io.braid.broker.http.durable;

import io.braid.broker.http.EventStream;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.Subscription;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a stream as server-sent events, one chunk at a time. Any failure ends the response, and the client receives the
 * error when it reconnects. Text that is not UTF-8 also causes an {@code error} event. Owned by the request's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure ends the response
final class StreamEvents {
    private static final Logger LOG = LoggerFactory.getLogger(StreamEvents.class);
    private static final long HEARTBEAT_MS = 25_000;
    private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.UTF_8);
    private static final byte[] RETRY = "retry:1000\n".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_HELD_BYTES = 4 << 20;

    private static final String NOT_UTF8 = "NOT_UTF8";
    private static final String NOT_UTF8_MESSAGE =
            "the text is not valid UTF-8 or has an incomplete character, which server-sent events cannot carry; read it with live=long-poll";
    private static final byte[] NOT_UTF8_EVENT = ("event: error\ndata:{\"error\":{\"code\":\"" + NOT_UTF8
                    + "\",\"message\":\"" + NOT_UTF8_MESSAGE + "\"}}\n\n")
            .getBytes(StandardCharsets.UTF_8);

    /** A line break becomes six bytes. */
    private static final int MAX_EXPANSION = 6;

    /** Readers of one page share its events if these values are equal. */
    private record Encoding(StreamFormat format, long cursor, boolean closed) {}

    private final Call call;
    private final StreamSource source;
    private final ReadRequest request;
    private final NodeRuntime runtime;
    private EventStream stream;
    private Subscription subscription;
    private long renewAtMs;
    private boolean charged;
    private boolean overdue;

    /** The first chunk, or a later one that ends inside a character and waits for the rest. Otherwise null. */
    private Chunk unsent;

    private StreamEvents(Call call, StreamSource source, ReadRequest request, Chunk first) {
        this.call = call;
        this.source = source;
        this.request = request;
        this.runtime = call.client().runtime();
        this.unsent = first;
    }

    /** Reserves memory before the response starts, so that an exhausted budget results in an error status. */
    static Response open(Call call, StreamSource source, ReadRequest request, Chunk first) {
        StreamEvents events = new StreamEvents(call, source, request, first);
        events.requireUtf8(first, events.isIncomplete(first));
        events.charge(0);
        if (!first.closed()) {
            events.subscription = source.subscribe(first);
            call.client().onClose(events.subscription::close);
        }
        Response response = Response.events(events::start).with("cache-control", "no-cache, no-store");
        return source.format() == StreamFormat.BINARY ? response.with("stream-sse-data-encoding", "base64") : response;
    }

    private void start(EventStream opened) {
        stream = opened;
        renewAtMs = runtime.monotonicMs() + source.limitWaitMs(HEARTBEAT_MS);
        then(stream.send(RETRY), sent -> offer(unsent));
    }

    private void next() {
        long nowMs = runtime.monotonicMs();
        long pauseMs = Math.min(call.client().readPauseMs(), renewAtMs - nowMs);
        if (pauseMs > 0 && !stream.closed()) {
            call.client().eventLoop().schedule(this::next, pauseMs, TimeUnit.MILLISECONDS);
        } else if (nowMs < renewAtMs) {
            then(subscription.next(renewAtMs - nowMs), page -> page.ifPresentOrElse(this::onPage, this::next));
        } else {
            renewAtMs = nowMs + source.limitWaitMs(HEARTBEAT_MS);
            then(source.renew(), renewed -> heartbeat());
        }
    }

    /** Fails after waiting a full interval for the rest of a character, because the text may not be UTF-8. */
    private void heartbeat() {
        if (unsent != null && overdue) {
            throw notUtf8();
        }
        overdue = true;
        send(HEARTBEAT, false);
    }

    private void onPage(Page page) {
        Chunk chunk = source.chunk(page, true);
        if (!page.oversized().isEmpty()) {
            subscription.close(); // it would continue after the batch
        }
        if (unsent != null) {
            charge(unsent.body().length + 2 * chunk.body().length);
            offer(chunk.after(unsent));
        } else if (isIncomplete(chunk) || !chunk.isSmall()) {
            offer(chunk);
        } else {
            Encoding encoding = new Encoding(source.format(), request.nextCursor(runtime.wallMs()), chunk.closed());
            send(
                    page.encoded(encoding, shared -> {
                        requireUtf8(chunk, false);
                        return chunk.events(encoding.format(), encoding.cursor())
                                .next();
                    }),
                    chunk.closed());
        }
    }

    private void offer(Chunk chunk) {
        boolean incomplete = isIncomplete(chunk);
        requireUtf8(chunk, incomplete);
        if (incomplete) {
            unsent = chunk;
            overdue = false;
            charge(0);
            next();
        } else {
            sendUnshared(chunk);
        }
    }

    private void sendUnshared(Chunk chunk) {
        unsent = null;
        int bytes = chunk.body().length;
        charge(bytes + MAX_EXPANSION * Math.min(bytes, StreamFormat.SLICE_BYTES));
        afterSending(stream.send(chunk.events(source.format(), request.nextCursor(runtime.wallMs()))), chunk.closed());
    }

    private boolean isIncomplete(Chunk chunk) {
        return !chunk.closed()
                && chunk.body().length < MAX_HELD_BYTES
                && source.format().endsInsideCharacter(chunk.body());
    }

    private void requireUtf8(Chunk chunk, boolean continues) {
        if (!source.format().fitsEvents(chunk.body(), continues)) {
            throw notUtf8();
        }
    }

    private static HttpError notUtf8() {
        return new HttpError(HttpResponseStatus.NOT_ACCEPTABLE, NOT_UTF8, NOT_UTF8_MESSAGE);
    }

    private void send(byte[] events, boolean last) {
        charge(events.length);
        afterSending(stream.send(events), last);
    }

    private void afterSending(CompletableFuture<Void> sending, boolean last) {
        then(sending, sent -> {
            charge(0);
            if (last) {
                stream.end();
            } else {
                next();
            }
        });
    }

    private void charge(int sendingBytes) {
        int bytes = sendingBytes + (unsent == null ? 0 : unsent.body().length);
        if (charged || bytes > StreamSource.SMALL_BYTES) {
            call.memory().resize(bytes);
            charged = bytes > 0;
        }
    }

    private <T> void then(CompletableFuture<T> step, Consumer<T> action) {
        step.thenAccept(action).exceptionally(failure -> {
            Throwable cause = Errors.maybeUnwrapException(failure);
            if (!(cause instanceof HttpError
                    || cause instanceof ApiException
                    || cause instanceof CancellationException
                    || cause instanceof RejectedExecutionException)) {
                LOG.error("event=follow_failed topic={}", StreamPath.topic(call.path("path")), cause);
            }
            if (cause instanceof HttpError error && error.code().equals(NOT_UTF8)) {
                stream.send(NOT_UTF8_EVENT).thenRun(stream::end);
            } else {
                stream.end();
            }
            return null;
        });
    }
}
