package io.braid.broker.http.durable;

import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.reader.Subscription;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;

/** Responds to a catch-up read or a long poll. Runs on the request's event loop. */
record StreamPoll(Call call, StreamSource source, ReadRequest request) {
    private static final byte[] EMPTY_ARRAY = {'[', ']'};

    CompletableFuture<Response> respond(Chunk first, long timeoutMs) {
        if (request.mode() == ReadRequest.Mode.CATCH_UP || first.hasData() || first.closed()) {
            return CompletableFuture.completedFuture(toResponse(first));
        }
        CompletableFuture<Void> abandoned = call.longPoll().get();
        Subscription subscription = source.subscribe(first);
        var unused = abandoned.thenRun(subscription::close);
        return awaitData(subscription, first, nowMs() + source.limitWaitMs(timeoutMs))
                .handle((chunk, failure) -> {
                    subscription.close();
                    if (failure != null && !abandoned.isDone()) {
                        throw new CompletionException(Errors.maybeUnwrapException(failure));
                    }
                    return toResponse(failure == null ? chunk : first);
                });
    }

    /** Continues past pages that contain only transaction markers and aborted records. */
    private CompletableFuture<Chunk> awaitData(Subscription subscription, Chunk latest, long deadlineMs) {
        if (latest.hasData() || latest.closed() || nowMs() >= deadlineMs) {
            return CompletableFuture.completedFuture(latest);
        }
        return subscription
                .next(deadlineMs - nowMs())
                .thenCompose(page -> awaitData(
                        subscription,
                        page.map(one -> source.chunk(one, true))
                                .map(next -> latest.partial() ? next.after(latest) : next)
                                .orElse(latest),
                        deadlineMs));
    }

    private Response toResponse(Chunk chunk) {
        boolean live = request.mode() == ReadRequest.Mode.LONG_POLL;
        Map<String, String> headers = StreamResponses.position(chunk.next(), chunk.closed());
        headers.put("cache-control", "no-store"); // a cached copy would outlive tokens and erasure
        if (chunk.upToDate()) {
            headers.put("stream-up-to-date", "true");
        }
        if (chunk.partial()) {
            headers.put("stream-partial", "true");
        }
        if (live && !chunk.closed()) {
            headers.put(
                    "stream-cursor",
                    Long.toString(request.nextCursor(call.client().runtime().wallMs())));
        }
        if (live && !chunk.hasData()) {
            return Response.of(HttpResponseStatus.NO_CONTENT, headers, Chunk.NO_DATA);
        }
        if (!request.fromEnd()) {
            // Within one range, the length changes when retention, compaction or erasure removes a record.
            String tag =
                    chunk.next() + ":" + chunk.body().length + (chunk.closed() ? ":c" : chunk.upToDate() ? ":u" : "");
            headers.put("etag", '"' + tag + '"');
            Preconditions conditions = call.preconditions();
            if (conditions.requiresAbsence() || conditions.excludedTags().contains(tag)) {
                return Response.of(HttpResponseStatus.NOT_MODIFIED, headers, Chunk.NO_DATA);
            }
        }
        StreamResponses.putContentType(headers, source.settings());
        return Response.of(
                HttpResponseStatus.OK,
                headers,
                chunk.hasData() || source.format() != StreamFormat.JSON ? chunk.body() : EMPTY_ARRAY);
    }

    private long nowMs() {
        return call.client().runtime().monotonicMs();
    }
}
