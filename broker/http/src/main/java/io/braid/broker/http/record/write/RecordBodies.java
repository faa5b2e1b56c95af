package io.braid.broker.http.record.write;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.record.format.RecordEncoder;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.image.ClusterImage;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Reads the request bodies that have records or keys. Thread-safe. */
public final class RecordBodies {
    /** Larger bodies are parsed one at a time, because a long string temporarily needs several times its size. */
    private static final int LARGE_BODY_BYTES = 1 << 20;

    private static final int MAX_BYTES_ON_LOOP = 16 << 10;

    private final RecordSchemas schemas;
    private final ConcurrencyLimiter largeBodies = new ConcurrencyLimiter(1);

    public RecordBodies(RecordSchemas schemas) {
        this.schemas = schemas;
    }

    /**
     * Parses a body, and charges its elements to the memory budget in its place. Authorize the caller first. Completes on
     * the event loop only if the body is small, needs no schema, and has its topic in memory.
     */
    public <T> CompletableFuture<List<T>> parse(
            Call call, BiFunction<InputStream, RecordEncoder, List<T>> parser, ToLongFunction<T> heldBytes) {
        return call.content()
                .get()
                .thenCompose(body -> body.available() <= MAX_BYTES_ON_LOOP
                                && isLight(call, schemas.cluster().image())
                        ? parse(call, body, parser, heldBytes)
                        : call.client().offLoop(() -> {
                            // Caches the topic, because the caller continues on the event loop if this task ends first.
                            var unused = schemas.cluster().image().topic(call.path("topic"));
                            return parse(call, body, parser, heldBytes);
                        }));
    }

    /** Returns whether the topic of a call is in memory, and needs no schema. */
    public static boolean isLight(Call call, ClusterImage image) {
        return (!image.hasTopicFiles() || image.isTopicInMemory(call.path("topic")))
                && !RecordEncoder.encodes(call, image, RecordPart.KEY)
                && !RecordEncoder.encodes(call, image, RecordPart.VALUE);
    }

    private <T> CompletableFuture<List<T>> parse(
            Call call,
            ByteArrayInputStream body,
            BiFunction<InputStream, RecordEncoder, List<T>> parser,
            ToLongFunction<T> heldBytes) {
        return RecordEncoder.of(call, schemas)
                .thenCompose(encoder -> parse(call, body, () -> parser.apply(body, encoder), heldBytes));
    }

    /** Like the other overload, for a body that has arrived. Only its size decides whether the parser leaves the event loop. */
    public <T> CompletableFuture<List<T>> parse(
            Call call, ByteArrayInputStream body, Supplier<List<T>> parser, ToLongFunction<T> heldBytes) {
        Supplier<CompletableFuture<List<T>>> parsing = () -> {
            List<T> elements = parser.get();
            long bytes = 0;
            for (T element : elements) {
                bytes += heldBytes.applyAsLong(element);
            }
            call.memory().resize(Math.min(bytes, HttpLimits.MAX_RESPONSE_BYTES)); // a larger lease might never fit
            return CompletableFuture.completedFuture(elements);
        };
        if (body.available() <= MAX_BYTES_ON_LOOP) {
            return parsing.get();
        }
        return call.client()
                .offLoop(() -> body.available() > LARGE_BODY_BYTES
                        ? largeBodies.submit(call.holder(), parsing)
                        : parsing.get());
    }
}
