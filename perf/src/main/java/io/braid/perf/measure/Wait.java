package io.braid.perf.measure;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Polls conditions. An interrupt ends a wait with Kafka's {@link InterruptException}. Stateless; blocks. */
public final class Wait {
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    private Wait() {}

    /** Checks the condition at least once, and returns false on timeout. */
    public static <E extends Exception> boolean until(Duration timeout, long pollMs, Condition<E> condition) throws E {
        long startedNs = System.nanoTime();
        try {
            while (!condition.holds()) {
                if (System.nanoTime() - startedNs >= timeout.toNanos()) {
                    return false;
                }
                Thread.sleep(pollMs);
            }
            return true;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Like {@link #until}, but reports the problem as a {@link TimeoutException}. */
    public static <E extends Exception> void orFail(
            String problem, Duration timeout, long pollMs, Condition<E> condition) throws E {
        if (!until(timeout, pollMs, condition)) {
            throw new TimeoutException(problem + " after " + timeout.toSeconds() + " s");
        }
    }

    /**
     * Waits until a count is at most zero, and returns it. Each new minimum restarts the timeout.
     *
     * @param problem follows the count in the error message
     */
    public static long forNone(String problem, Duration timeout, long pollMs, LongSupplier remaining) {
        long[] least = {Long.MAX_VALUE};
        long[] fellNs = {0};
        until(Driver.FOREVER, pollMs, () -> {
            long left = remaining.getAsLong();
            if (left < least[0]) {
                least[0] = left;
                fellNs[0] = System.nanoTime();
            } else if (System.nanoTime() - fellNs[0] > timeout.toNanos()) {
                throw new TimeoutException(
                        left + " " + problem + " after " + timeout.toSeconds() + " s without progress");
            }
            return left <= 0;
        });
        return least[0];
    }
}
