package io.braid.broker.handler;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Combines the futures of a request's parts. Stateless. */
public final class Futures {
    private Futures() {}

    /** Returns the results in order once all futures are done, or fails if any of them failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Like {@link #all}, but concatenates the resulting lists. */
    public static <T> CompletableFuture<List<T>> concat(List<CompletableFuture<List<T>>> futures) {
        return all(futures)
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }
}
