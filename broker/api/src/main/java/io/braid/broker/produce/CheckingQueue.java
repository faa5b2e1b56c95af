package io.braid.broker.produce;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps the produce requests of one connection in order although some are validated on another thread.
 *
 * <p>An idempotent producer's batches must reach their shard in the order in which they were sent, but a compressed
 * batch takes longer to validate than an uncompressed one. Owned by the connection's event loop.
 */
final class CheckingQueue {
    private final Executor eventLoop;
    private final Executor pool;
    private final ArrayDeque<Job> waiting = new ArrayDeque<>();
    private boolean busy;
    private boolean paused;

    private record Job(BooleanSupplier quick, Runnable check, Runnable then, Consumer<RuntimeException> failed) {}

    CheckingQueue(Executor eventLoop, Executor pool) {
        this.eventLoop = eventLoop;
        this.pool = pool;
    }

    /** Returns whether no earlier request is pending, so that a new one may proceed immediately. */
    boolean idle() {
        return !busy;
    }

    /**
     * Runs {@code check} on the pool and then {@code then} on the event loop, after all earlier requests.
     *
     * @param quick called if the request had to wait for its turn, and returns whether the event loop may run the check
     * @param failed called on the event loop if the check throws or the pool rejects it
     */
    void check(BooleanSupplier quick, Runnable check, Runnable then, Consumer<RuntimeException> failed) {
        Job job = new Job(quick, check, then, failed);
        if (busy) {
            waiting.add(job);
        } else {
            busy = true;
            startOnPool(job);
        }
    }

    /**
     * Checks the current request again once {@code ready} completes, while all later requests wait. Call this only while
     * the queue is idle, or from that request's {@code then}.
     */
    void checkAgain(CompletableFuture<?> ready, Runnable check, Runnable then, Consumer<RuntimeException> failed) {
        busy = true;
        paused = true;
        var unused = ready.whenCompleteAsync(
                (result, failure) -> {
                    paused = false;
                    startOnPool(new Job(() -> false, check, then, failed));
                },
                eventLoop);
    }

    private void startOnPool(Job job) {
        try {
            pool.execute(() -> {
                RuntimeException cause = failureOf(job.check());
                eventLoop.execute(() -> onChecked(job, cause));
            });
        } catch (RuntimeException e) {
            onChecked(job, e);
        }
    }

    /** Stays busy until no request waits, because a response can make the connection read the next request. */
    private void onChecked(Job job, RuntimeException cause) {
        finish(job, cause);
        while (!paused && !waiting.isEmpty()) {
            Job next = waiting.remove();
            if (!next.quick().getAsBoolean()) {
                startOnPool(next);
                return;
            }
            finish(next, failureOf(next.check()));
        }
        busy = paused;
    }

    /** Returns null if the check succeeds. */
    private static RuntimeException failureOf(Runnable check) {
        try {
            check.run();
            return null;
        } catch (RuntimeException e) {
            return e;
        } catch (StackOverflowError | OutOfMemoryError e) { // OutOfMemoryError only for direct memory
            return new IllegalStateException(e);
        }
    }

    private static void finish(Job job, RuntimeException cause) {
        if (cause == null) {
            job.then().run();
        } else {
            job.failed().accept(cause);
        }
    }
}
