package io.braid.broker.http.api;

import io.braid.broker.http.Exchange;
import io.braid.broker.http.Gzip;
import io.braid.broker.http.Request;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayInputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Receives a request body into a lease. A large body that arrives slowly loses its memory when other holders need it. Owned by the event loop. */
final class Upload {
    static final int SLOW_SECONDS = 5;

    /** Smaller bodies keep their memory, so a stream of short messages can last for any time. */
    private static final int SMALL_BYTES = 64 << 10;

    private final SharedCapacity.Lease memory;
    private final EventExecutor loop;
    private final boolean revocable;
    private final CompletableFuture<ByteArrayInputStream> result = new CompletableFuture<>();
    private long bytes;
    private Future<?> timer; // null while the body is small

    private Upload(SharedCapacity.Lease memory, EventExecutor loop, boolean revocable) {
        this.memory = memory;
        this.loop = loop;
        this.revocable = revocable;
    }

    /** Returns the body on the event loop. Any thread may call it. */
    static CompletableFuture<ByteArrayInputStream> read(Exchange exchange, RequestAdmission admission) {
        Request request = exchange.request();
        String coding = request.list(HttpHeaderNames.CONTENT_ENCODING).orElse("");
        if (!coding.isEmpty() && !coding.equalsIgnoreCase("identity") && !Gzip.encodes(request)) {
            return CompletableFuture.failedFuture(new HttpError(
                            HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                            "UNSUPPORTED_MEDIA_TYPE",
                            "Content-Encoding " + coding + " is not supported; use gzip, or send the body uncompressed")
                    .with("accept-encoding", "gzip"));
        }
        Upload upload = new Upload(admission.memory(), request.peer().loop(), admission.streamsBodies());
        var unused = exchange.body(upload::reserve).whenComplete(upload::onEnd);
        return upload.result;
    }

    private void reserve(int more) {
        if (result.isDone()) {
            throw revoked();
        }
        memory.add(more);
        bytes += more;
        if (revocable && timer == null && bytes > SMALL_BYTES) {
            timer = loop.schedule(
                    () -> memory.makeRevocable(() -> loop.execute(() -> result.completeExceptionally(revoked()))),
                    SLOW_SECONDS,
                    TimeUnit.SECONDS);
        }
    }

    private void onEnd(ByteArrayInputStream body, Throwable failure) {
        if (timer != null) {
            timer.cancel(false);
        }
        if (timer != null && !memory.makeIrrevocable()) {
            result.completeExceptionally(revoked());
        } else if (failure != null) {
            result.completeExceptionally(failure);
        } else {
            result.complete(body);
        }
    }

    private static HttpError revoked() {
        return HttpError.overQuota(
                "the body arrived slowly, and other requests needed its memory; nothing was stored, so retry, or send smaller bodies",
                1);
    }
}
