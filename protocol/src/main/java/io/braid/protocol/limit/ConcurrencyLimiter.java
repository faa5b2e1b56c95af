package io.braid.protocol.limit;

import io.braid.protocol.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the number of concurrent tasks. Waiting users are served round-robin, so a user's next task waits for at most
 * one queued task of each other user. Callers must bound the queue. Thread-safe.
 */
public final class ConcurrencyLimiter {
    private final FairQueue<Principal, Runnable> waiting = new FairQueue<>(); // guarded by this
    private int free; // guarded by this

    /** Whether a thread is starting waiting tasks. Tasks that complete immediately would otherwise recurse. */
    private boolean starting; // guarded by this

    public ConcurrencyLimiter(int atATime) {
        this.free = atATime;
    }

    /** Runs a task when a slot is free, either on this thread or on the thread that completed the previous task. */
    public <T> CompletableFuture<T> submit(Principal user, Supplier<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable turn = () -> {
            if (result.isDone()) { // the caller has canceled the task
                next();
                return;
            }
            var unused = CompletableFuture.completedFuture(task)
                    .thenCompose(Supplier::get)
                    .whenComplete((value, failure) -> {
                        next();
                        if (failure == null) {
                            result.complete(value);
                        } else {
                            result.completeExceptionally(failure.getCause());
                        }
                    });
        };
        synchronized (this) {
            if (free == 0 || starting) {
                waiting.add(user, turn);
                return result;
            }
            free--;
        }
        turn.run();
        return result;
    }

    /** Runs the node's own tasks, in order. */
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> task) {
        return submit(Principal.ANONYMOUS, task);
    }

    private void next() {
        synchronized (this) {
            free++;
            if (starting) {
                return;
            }
            starting = true;
        }
        for (Runnable turn = take(); turn != null; turn = take()) {
            turn.run();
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
