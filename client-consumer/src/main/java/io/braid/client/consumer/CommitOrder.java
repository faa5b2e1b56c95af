package io.braid.client.consumer;

import io.braid.client.network.Futures;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the operations on a group's offsets on the event loop, in the order of the calls, even if one takes several
 * requests. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class CommitOrder {
    private final EventLoop eventLoop;
    private final Queue<Runnable> waiting = new ArrayDeque<>(); // owned by the event loop, like the flags
    private boolean running;
    private boolean draining;

    CommitOrder(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Queues an operation. The next one starts when its future completes, which must happen on the event loop. */
    <T> CompletableFuture<T> exclusively(Supplier<CompletableFuture<T>> operation) {
        return Futures.onLoop(eventLoop, "the consumer is closed", result -> {
            waiting.add(() -> run(operation, result));
            drain();
        });
    }

    /** Queues an operation whose last request the group member keeps in order, so that the next one need not wait for it. */
    <T> CompletableFuture<T> pipelined(
            Supplier<CompletableFuture<Void>> preparation, Supplier<CompletableFuture<T>> last) {
        CompletableFuture<T> result = new CompletableFuture<>();
        exclusively(() -> preparation.get().thenRun(() -> Futures.forward(last.get(), result)))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }

    <T> CompletableFuture<T> pipelined(Supplier<CompletableFuture<T>> request) {
        return pipelined(CommitOrder::done, request);
    }

    /** Returns the number of operations that have not started. Called on the event loop. */
    int waiting() {
        return waiting.size();
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private <T> void run(Supplier<CompletableFuture<T>> operation, CompletableFuture<T> result) {
        running = true;
        Futures.forward(done().thenCompose(nothing -> operation.get()), result).whenComplete((value, failure) -> {
            running = false;
            drain();
        });
    }

    private void drain() {
        if (!draining) {
            draining = true;
            while (!running && !waiting.isEmpty()) {
                waiting.remove().run();
            }
            draining = false;
        }
    }
}
