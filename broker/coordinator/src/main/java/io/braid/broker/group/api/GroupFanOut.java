package io.braid.broker.group.api;

import io.braid.broker.handler.ChargedRows;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.ResponseMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/** Combines the responses for several groups, which may belong to different partitions. */
final class GroupFanOut {
    private GroupFanOut() {}

    /**
     * Submits a request for each item and returns the responses in order.
     *
     * @param failed builds the response for an item whose entire request failed
     */
    static <Q, R> CompletableFuture<List<R>> submit(
            Collection<Q> items, Function<Q, CompletableFuture<R>> submit, BiFunction<Q, Errors, R> failed) {
        List<CompletableFuture<R>> responses = new ArrayList<>(items.size());
        for (Q item : items) {
            responses.add(submit.apply(item).exceptionally(thrown -> failed.apply(item, Errors.forException(thrown))));
        }
        return Futures.all(responses);
    }

    /** Like {@link #submit}, but charges each response to {@code memory}; see {@link ChargedRows}. */
    static <Q, R extends Message> CompletableFuture<List<R>> describe(
            Collection<Q> items,
            Function<Q, String> groupId,
            Function<Q, CompletableFuture<R>> submit,
            BiFunction<Q, Errors, R> failed,
            ResponseMemory memory,
            short version) {
        return ChargedRows.collect(
                items,
                groupId,
                item -> submit.apply(item).exceptionally(thrown -> failed.apply(item, Errors.forException(thrown))),
                memory,
                version);
    }
}
