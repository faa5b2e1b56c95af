package io.braid.broker.mirror.sync;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Waits for the results of Kafka's admin client, whose own timeouts bound the wait. */
public final class SourceCalls {
    private SourceCalls() {}

    /**
     * Returns the result of a call.
     *
     * @param action the purpose of the call for messages, such as "list the topics"
     * @throws SyncException if the call fails
     */
    public static <T> T await(String action, Future<T> call) {
        return awaitUnless(action, call, error -> false).orElseThrow();
    }

    /** Like {@link #await}, but returns empty for an error that {@code expected} accepts. */
    public static <T> Optional<T> awaitUnless(String action, Future<T> call, Predicate<Throwable> expected) {
        try {
            return Optional.of(call.get());
        } catch (ExecutionException e) {
            if (expected.test(e.getCause())) {
                return Optional.empty();
            }
            throw failure(action, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SyncException("the link is stopping", e);
        }
    }

    static SyncException failure(String action, Throwable cause) {
        String reason = cause instanceof org.apache.kafka.common.errors.TimeoutException
                ? "it did not respond in time"
                : Objects.requireNonNullElse(
                        cause.getMessage(), cause.getClass().getSimpleName());
        return new SyncException("cannot " + action + " at the source: " + reason, cause);
    }
}
