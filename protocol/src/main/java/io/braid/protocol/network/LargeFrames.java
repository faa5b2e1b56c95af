package io.braid.protocol.network;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory for frames larger than {@link #ABOVE_BYTES}. Each frame reserves its full size before more of it is
 * received, and reservations are granted first come, first served, so frames cannot deadlock. A single frame may exceed
 * the limit if it is the only one. Thread-safe and non-blocking.
 */
public final class LargeFrames {
    /** The threshold for a large frame. The buffers of smaller frames grow as their data arrives. */
    static final int ABOVE_BYTES = 4 << 20;

    private final long capBytes;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private volatile long used; // written under the lock

    private record Waiting(long bytes, Runnable granted) {}

    public LargeFrames(long capBytes) {
        this.capBytes = capBytes;
    }

    /**
     * Reserves memory. If this returns false, {@code granted} runs once the memory has been reserved, on the thread
     * that freed it.
     */
    synchronized boolean reserve(long bytes, Runnable granted) {
        if (waiting.isEmpty() && take(bytes)) {
            return true;
        }
        waiting.add(new Waiting(bytes, granted));
        return false;
    }

    void release(long bytes) {
        List<Runnable> granted = new ArrayList<>();
        synchronized (this) {
            take(-bytes);
            while (!waiting.isEmpty() && take(waiting.peek().bytes())) {
                granted.add(waiting.poll().granted());
            }
        }
        granted.forEach(Runnable::run);
    }

    private boolean take(long bytes) {
        boolean fits = bytes < 0 || used == 0 || used + bytes <= capBytes;
        used = fits ? used + bytes : used;
        return fits;
    }

    /** Returns the bytes currently in use. */
    public long usedBytes() {
        return used;
    }

    /** Returns the bytes that count against the {@link InFlightBytes} limit, capped at this object's own limit. */
    long countedBytes() {
        return Math.min(used, capBytes);
    }
}
