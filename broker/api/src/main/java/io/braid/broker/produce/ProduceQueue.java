package io.braid.broker.produce;

import io.braid.protocol.network.ConnectionState;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Keeps the produce requests of one connection in order. While a request waits in any stage, the later ones do not start,
 * so batches reach their shard in the order in which they were sent. A connection has no queue until a request waits.
 *
 * <p>Owned by the connection's event loop; the connection's limit on requests in flight bounds the queue.
 */
final class ProduceQueue {
    private final Executor eventLoop;
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();
    private boolean busy;
    private boolean paused;
    private boolean usedPool;

    ProduceQueue(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    static ProduceQueue of(ConnectionState connection) {
        ProduceQueue queue = connection.get(ProduceQueue.class).orElse(null);
        if (queue == null) {
            queue = new ProduceQueue(connection.eventLoop());
            connection.put(queue);
        }
        return queue;
    }

    /** Returns whether a new request must be passed to {@link #add} instead of starting immediately. */
    boolean isBusy() {
        return busy;
    }

    /** Starts a request after the earlier ones. */
    void add(Runnable start) {
        later.add(start);
    }

    /**
     * Makes the current request wait, and returns the action that ends the wait. Any thread may run that action, once. The
     * event loop then runs {@code next}, which may pause again, and otherwise starts the later requests.
     */
    Runnable pause(Runnable next) {
        busy = true;
        paused = true;
        return () -> {
            try {
                eventLoop.execute(() -> resume(next));
            } catch (RejectedExecutionException e) {
                // The event loop has stopped, and has closed the connection.
            }
        };
    }

    /** Stays busy until no request waits, because a response can make the connection read the next request. */
    private void resume(Runnable next) {
        paused = false;
        next.run();
        while (!paused && !later.isEmpty()) {
            later.remove().run();
        }
        busy = paused;
    }

    /** Pauses while a pool runs a check. Continues with {@code failed} if the check throws or the pool rejects it. */
    void runOnPool(Executor pool, Runnable check, Runnable next, Consumer<RuntimeException> failed) {
        usedPool = true;
        RuntimeException[] cause = {null};
        Runnable resume = pause(() -> {
            if (cause[0] == null) {
                next.run();
            } else {
                failed.accept(cause[0]);
            }
        });
        try {
            pool.execute(() -> {
                cause[0] = failureOf(check);
                resume.run();
            });
        } catch (RuntimeException e) {
            cause[0] = e;
            resume.run();
        }
    }

    boolean hasUsedPool() {
        return usedPool;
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
}
