package io.braid.broker.scan;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Wakes a connection's waiting scan once the shards have committed enough bytes. Thread-safe. */
final class ScanSignal {
    private final Executor eventLoop;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicReference<Runnable> waiter = new AtomicReference<>();
    private volatile long wantedBytes;

    ScanSignal(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Forgets the waiter and all signals. Call it before examining the metadata and the shards. */
    void reset() {
        waiter.set(null);
        bytes.set(0);
    }

    /** Runs an action on the event loop once this many bytes have been signaled since the reset. */
    void await(int wanted, Runnable action) {
        wantedBytes = wanted;
        waiter.set(action);
        add(0);
    }

    boolean isAwaited() {
        return waiter.get() != null;
    }

    void wake() {
        add(Integer.MAX_VALUE);
    }

    void add(int more) {
        Runnable action = bytes.addAndGet(more) >= wantedBytes ? waiter.getAndSet(null) : null;
        if (action != null) {
            try {
                eventLoop.execute(action);
            } catch (RejectedExecutionException e) {
                // The node is stopping, and has closed the connection.
            }
        }
    }
}
