package io.braid.broker.http.record;

import io.braid.protocol.Principal;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the number of concurrent tasks. Waiting users are served round-robin, so a user's next task waits for at most
 * one queued task of each other user. Callers must bound the queue. Thread-safe.
 */
final class ConcurrencyLimiter {
    private final Map<Principal, ArrayDeque<Runnable>> waiting = new LinkedHashMap<>(); // guarded by this
    private int free; // guarded by this

    ConcurrencyLimiter(int atATime) {
        this.free = atATime;
    }

    /** Runs a task when a slot is free, either on this thread or on the thread that completed the previous task. */
    <T> CompletableFuture<T> submit(Principal user, Supplier<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable turn = () -> {
            if (result.isDone()) { // the caller has canceled the task
                next();
                return;
            }
            var unused = start(task).whenComplete((value, failure) -> {
                next();
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        };
        synchronized (this) {
            if (free == 0) {
                waiting.computeIfAbsent(user, key -> new ArrayDeque<>()).add(turn);
                return result;
            }
            free--;
        }
        turn.run();
        return result;
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> task) {
        try {
            return task.get();
        } catch (RuntimeException | StackOverflowError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Removes the first task of the first waiting user, and moves that user to the end of the queue. */
    private Runnable poll() {
        Principal user = waiting.keySet().iterator().next();
        ArrayDeque<Runnable> tasks = waiting.remove(user);
        Runnable first = tasks.remove();
        if (!tasks.isEmpty()) {
            waiting.put(user, tasks);
        }
        return first;
    }

    private void next() {
        Runnable turn;
        synchronized (this) {
            turn = waiting.isEmpty() ? null : poll();
            free += turn == null ? 1 : 0;
        }
        if (turn != null) {
            turn.run();
        }
    }
}
