package io.braid.protocol.network;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The queue of TLS handshakes that an event loop has yet to start, oldest first.
 *
 * <p>A handshake costs as much as dozens of requests, and thousands of clients reconnect after a node restarts. Each
 * iteration of the loop therefore starts at most one, and handshakes together may use half of the loop's time. The
 * other half serves established connections.
 *
 * <p>Owned by the event loop, except for {@link #size}.
 */
final class HandshakeQueue {
    /** Handshakes may use 1/SHARE of the loop's time. */
    private static final int SHARE = 2;

    /** How far handshakes may exceed their share of the time. Netty's loops cannot sleep for less than half of this. */
    private static final long AHEAD_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Schedules a task on the event loop after a delay, and never twice in one iteration. */
    @FunctionalInterface
    interface Passes {
        void call(Runnable task, long delayNs);
    }

    private final Passes passes;
    private final LongSupplier clockNs;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean turnComes;
    private long paidUntilNs; // the time at which handshakes are back within their share
    private volatile int size;

    /** @param clockNs a clock like {@link System#nanoTime} */
    HandshakeQueue(Passes passes, LongSupplier clockNs) {
        this.passes = passes;
        this.clockNs = clockNs;
        this.paidUntilNs = clockNs.getAsLong();
    }

    /** Returns the number of waiting handshakes. May be called on any thread. */
    int size() {
        return size;
    }

    /** Queues a handshake to run after all earlier ones, and never within this call. */
    void join(Runnable handshake) {
        waiting.add(handshake);
        size = waiting.size();
        if (!turnComes) {
            turnComes = true;
            passes.call(this::turn, 0);
        }
    }

    /** Removes a handshake from the queue, if it is there. */
    void leave(Runnable handshake) {
        waiting.remove(handshake);
        size = waiting.size();
    }

    /** Runs part of a handshake and accounts for its time. */
    void work(Runnable part) {
        long startNs = clockNs.getAsLong();
        try {
            part.run();
        } finally {
            long workedNs = clockNs.getAsLong() - startNs;
            paidUntilNs = startNs + Math.max(0, paidUntilNs - startNs) + SHARE * workedNs;
        }
    }

    private void turn() {
        long aheadNs = paidUntilNs - clockNs.getAsLong();
        if (aheadNs > AHEAD_NS) {
            passes.call(this::turn, aheadNs);
            return;
        }
        Iterator<Runnable> line = waiting.iterator();
        if (line.hasNext()) {
            Runnable oldest = line.next();
            line.remove();
            size = waiting.size();
            try {
                work(oldest);
            } finally {
                turnComes = !waiting.isEmpty();
                if (turnComes) {
                    passes.call(this::turn, 0);
                }
            }
        } else {
            turnComes = false;
        }
    }
}
