package io.braid.perf.measure;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Polls conditions. An interrupt ends a wait with Kafka's {@link InterruptException}. Stateless; blocks. */
public final class Wait {
    @FunctionalInterface
    public interface Attempt<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    private Wait() {}

    /** Repeats an attempt until its result is accepted or the timeout expires, and returns the last result. */
    public static <T, E extends Exception> T forResult(
            Duration timeout, long pollMs, Attempt<T, E> attempt, Predicate<T> accepted) throws E {
        long startedNs = System.nanoTime();
        try {
            T result = attempt.run();
            while (!accepted.test(result) && System.nanoTime() - startedNs < timeout.toNanos()) {
                Thread.sleep(pollMs);
                result = attempt.run();
            }
            return result;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Checks the condition at least once, and returns false on timeout. */
    public static <E extends Exception> boolean until(Duration timeout, long pollMs, Attempt<Boolean, E> condition)
            throws E {
        return forResult(timeout, pollMs, condition, holds -> holds);
    }

    /** Like {@link #until}, but reports the problem as a {@link TimeoutException}. */
    public static <E extends Exception> void orFail(
            String problem, Duration timeout, long pollMs, Attempt<Boolean, E> condition) throws E {
        if (!until(timeout, pollMs, condition)) {
            throw new TimeoutException(problem + " after " + timeout.toSeconds() + " s");
        }
    }

    /** Repeats a request while it throws a {@link KafkaException}. Throws the last one on timeout. */
    public static void retry(Duration timeout, long pauseMs, Runnable request) {
        Optional<KafkaException> failure = forResult(timeout, pauseMs, () -> failureOf(request), Optional::isEmpty);
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static Optional<KafkaException> failureOf(Runnable request) {
        try {
            request.run();
            return Optional.empty();
        } catch (KafkaException e) {
            return Optional.of(e);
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
