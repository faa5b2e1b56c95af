package io.braid.protocol.runtime;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;

/**
 * The clock and randomness of a node, which a simulation replaces to make runs repeatable. Thread-safe.
 *
 * @param random unpredictable to clients in production, and too slow for use per request
 */
public record NodeRuntime(NodeClock clock, RandomGenerator random) {
    /** The runtime of a real node. */
    public static final NodeRuntime SYSTEM = new NodeRuntime(new SystemClock(), new SecureRandom());

    /** Like {@link Uuid#randomUuid}, returns a version 4 id whose string does not look like a command-line option. */
    public Uuid randomUuid() {
        while (true) {
            Uuid id = new Uuid((random.nextLong() & ~0xf000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE);
            if (!id.toString().startsWith("-")) {
                return id;
            }
        }
    }

    private static final class SystemClock implements NodeClock {
        @Override
        public long nowNs() {
            return System.nanoTime();
        }

        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }
    }
}
