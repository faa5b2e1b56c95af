package io.braid.protocol.runtime;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The clock of shard threads and coordinators: milliseconds since 1970 that never go backward and never stop.
 * Thread-safe.
 *
 * <p>It follows the wall clock. When the wall clock is set back, this clock runs at 90% speed until the wall clock
 * catches up, so pending timeouts still fire. It is ahead of the wall clock during that time: do not use it to judge
 * the age of records.
 */
public final class SteadyClock {

    /** Real nanoseconds per millisecond at 90% speed. */
    private static final long SLOW_MS_IN_NS = 1_111_111;

    private final LongSupplier wallMs;
    private final LongSupplier monotonicNs;
    /** The greatest difference observed between the wall clock and the slowed monotonic clock. */
    private final AtomicLong offsetMs = new AtomicLong(Long.MIN_VALUE);

    public SteadyClock(LongSupplier wallMs, LongSupplier monotonicNs) {
        this.wallMs = wallMs;
        this.monotonicNs = monotonicNs;
    }

    public long nowMs() {
        // Read the wall clock first: a pause between the two reads then cannot inflate the offset.
        long wall = wallMs.getAsLong();
        long slow = Math.floorDiv(monotonicNs.getAsLong(), SLOW_MS_IN_NS);
        long offset = offsetMs.get();
        if (wall - slow > offset) {
            offset = offsetMs.accumulateAndGet(wall - slow, Math::max);
        }
        return slow + offset;
    }
}
