package io.braid.protocol.network;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total size of the requests that are being received or are waiting for a response, across all connections
 * that share it. Thread-safe and non-blocking.
 *
 * <p>At the limit, no connection starts a new frame until a quarter of the limit is free. Partially received frames
 * could then deadlock, so they are treated like {@linkplain LargeFrames large frames}: they continue one after another,
 * each with enough memory to complete. Large frames may use three quarters of the limit regardless of other usage; see
 * {@link #maxBytes}.
 */
public final class InFlightBytes {
    private final long capBytes;
    private final LargeFrames large;
    /** The bytes in use, excluding large frames. */
    private final AtomicLong used = new AtomicLong();

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    public InFlightBytes(long capBytes) {
        this(capBytes, new LargeFrames(largeBytes(capBytes)));
    }

    InFlightBytes(long capBytes, LargeFrames large) {
        if (capBytes <= 0) {
            throw new IllegalArgumentException("cap must be positive: " + capBytes);
        }
        this.capBytes = capBytes;
        this.large = large;
    }

    public long capBytes() {
        return capBytes;
    }

    /** Returns the most bytes that can be in use under a limit, unless one frame exceeds three quarters of it. */
    public static long maxBytes(long capBytes) {
        return capBytes + largeBytes(capBytes);
    }

    private static long largeBytes(long capBytes) {
        return capBytes - capBytes / 4;
    }

    /** Returns the bytes currently in use. */
    public long usedBytes() {
        return used.get() + large.usedBytes();
    }

    boolean full() {
        return used.get() >= leftByLarge();
    }

    private long leftByLarge() {
        return capBytes - large.countedBytes();
    }

    LargeFrames large() {
        return large;
    }

    /** Charges a new frame. The caller must have checked that the limit was not {@linkplain #full reached}. */
    void add(long bytes) {
        used.addAndGet(bytes);
    }

    /**
     * Charges more bytes for a partially received frame. Returns false, without charging, if that would exceed the
     * limit.
     */
    boolean tryGrow(long bytes) {
        if (used.addAndGet(bytes) <= capBytes) {
            return true;
        }
        release(bytes);
        return false;
    }

    /** Releases the charge of a frame. */
    void release(long bytes) {
        if (bytes > LargeFrames.ABOVE_BYTES) {
            large.release(bytes);
        } else {
            used.addAndGet(-bytes);
        }
        long left = leftByLarge();
        if (!waiting.isEmpty() && used.get() <= left - left / 4) {
            wakeAll();
        }
    }

    /** Charges a request that did not arrive in its own frame. Returns false, without charging, if there is no room. */
    public boolean tryHold(int bytes) {
        if (full()) {
            return false;
        }
        add(bytes);
        return true;
    }

    /** Releases a charge from {@link #tryHold}. */
    public void releaseHold(int bytes) {
        for (int left = bytes;
                left > 0;
                left -= LargeFrames.ABOVE_BYTES) { // a larger amount would be treated as a large frame
            release(Math.min(left, LargeFrames.ABOVE_BYTES));
        }
    }

    /** Runs the action once when there is room, on the thread that frees the memory or on this thread. */
    void whenFree(Runnable action) {
        waiting.add(action);
        if (!full()) {
            wakeAll();
        }
    }

    private void wakeAll() {
        for (int left = waiting.size(); left > 0; left--) {
            Runnable action = waiting.poll();
            if (action == null) {
                return;
            }
            action.run();
        }
    }
}
