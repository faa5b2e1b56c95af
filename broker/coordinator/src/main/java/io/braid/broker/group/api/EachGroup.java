package io.braid.broker.group.api;

import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.ResponseMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/** Answers of several groups, which may be in different partitions, as one. */
final class EachGroup {
    private EachGroup() {}

    /**
     * Asks for each item and joins the answers in order.
     *
     * @param failed the answer for an item whose request failed as a whole
     */
    static <Q, R> CompletableFuture<List<R>> ask(
            Collection<Q> items, Function<Q, CompletableFuture<R>> ask, BiFunction<Q, Errors, R> failed) {
        List<CompletableFuture<R>> answers = new ArrayList<>(items.size());
        for (Q item : items) {
            answers.add(ask.apply(item).exceptionally(thrown -> failed.apply(item, errorOf(thrown))));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** As {@link #ask}, for responses that grow with the groups: see {@link ChargedRows}. */
    static <Q, R extends Message> CompletableFuture<List<R>> describe(
            Collection<Q> items,
            Function<Q, String> groupId,
            Function<Q, CompletableFuture<R>> ask,
            BiFunction<Q, Errors, R> failed,
            ResponseMemory memory,
            short version) {
        return ChargedRows.collect(
                items,
                groupId,
                item -> ask.apply(item).exceptionally(thrown -> failed.apply(item, errorOf(thrown))),
                memory,
                version);
    }

    private static Errors errorOf(Throwable thrown) {
        return Errors.forException(
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown);
    }
}
