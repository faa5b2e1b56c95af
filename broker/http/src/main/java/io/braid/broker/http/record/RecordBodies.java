package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Reads the request bodies that have records or keys. Thread-safe. */
final class RecordBodies {
    /** Larger bodies are parsed one at a time, because a long string temporarily needs several times its size. */
    private static final int LARGE_BODY_BYTES = 1 << 20;

    private final RecordSchemas schemas;
    private final ConcurrencyLimiter largeBodies = new ConcurrencyLimiter(1);

    RecordBodies(RecordSchemas schemas) {
        this.schemas = schemas;
    }

    /** Parses a body, and charges its elements to the memory budget in its place. Authorize the caller first. */
    <T> CompletableFuture<List<T>> parse(
            Call call, BiFunction<InputStream, RecordEncoder, List<T>> parser, ToLongFunction<T> heldBytes) {
        return call.content().get().thenCompose(body -> RecordEncoder.of(call, schemas)
                .thenCompose(encoder -> {
                    Supplier<CompletableFuture<List<T>>> parsing = () -> {
                        List<T> elements = parser.apply(body, encoder);
                        long bytes = elements.stream().mapToLong(heldBytes).sum();
                        call.memory()
                                .resize(Math.min(
                                        bytes, HttpLimits.MAX_RESPONSE_BYTES)); // a larger lease might never fit
                        return CompletableFuture.completedFuture(elements);
                    };
                    return body.available() > LARGE_BODY_BYTES
                            ? largeBodies.submit(call.holder(), parsing)
                            : parsing.get();
                }));
    }
}
