package io.braid.protocol.invariant;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Checks that stay enabled in production. A check that passes costs one comparison and allocates nothing. Write a more
 * expensive check as an {@code assert} statement, which only the tests and the simulation enable. Thread-safe.
 */
public final class Invariants {
    private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

    private Invariants() {}

    /** Throws {@link BrokenInvariantException} unless the invariant holds. On a shard thread, that reopens the shard. */
    public static void check(boolean holds, String invariant) {
        if (!holds) {
            throw new BrokenInvariantException(invariant);
        }
    }

    /** Like {@link #check}, for {@code low <= high}. */
    public static void checkOrder(long low, long high, String invariant) {
        if (low > high) {
            throw new BrokenInvariantException(invariant + ", but " + low + " > " + high);
        }
    }

    /**
     * Logs a broken invariant and continues. Use this where an exception would do more harm than the broken state, such
     * as in the release of a buffer or in a command that every controller applies. Each invariant is logged once.
     *
     * @param invariant a constant
     */
    public static void expect(boolean holds, String invariant) {
        if (!holds && LOGGED.add(invariant)) {
            LoggerFactory.getLogger(Invariants.class)
                    .error("event=invariant_broken", new BrokenInvariantException(invariant));
        }
    }
}
