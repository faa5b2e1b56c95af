package io.braid.protocol.runtime;

import java.util.concurrent.TimeUnit;

/** The time source of a node. Thread-safe. */
public interface NodeClock {
    /** Returns the monotonic time in nanoseconds since an arbitrary origin. */
    long nowNs();

    /** Returns the wall-clock time in milliseconds since the Unix epoch. It may step in either direction. */
    long wallMs();

    /** Returns {@link #nowNs} in milliseconds. */
    default long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs());
    }
}
