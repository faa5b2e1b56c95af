package io.braid.broker.queue;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a limited number of asynchronous tasks at a time, in order. The callers bound the number of waiting tasks. Thread-safe. */
final class TaskLimit {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int free;
    /** Whether a thread is starting tasks. Tasks that complete immediately would otherwise recurse. */
    private boolean starting;

    TaskLimit(int limit) {
        free = limit;
    }

    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result =
                turn.thenCompose(any -> task.get()).whenComplete((value, thrown) -> startWaiting(1));
        synchronized (this) {
            waiting.add(() -> turn.complete(null));
        }
        startWaiting(0);
        return result;
    }

    private void startWaiting(int freed) {
        synchronized (this) {
            free += freed;
            if (starting) {
                return;
            }
            starting = true;
        }
        for (Runnable next = take(); next != null; next = take()) {
            next.run();
        }
    }

    private synchronized Runnable take() {
        starting = free > 0 && !waiting.isEmpty();
        if (!starting) {
            return null;
        }
        free--;
        return waiting.remove();
    }
}
