package io.braid.broker.handler;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Applies the timeouts that clients set on their requests. */
public final class Deadline {

    private Deadline() {}

    /**
     * Returns a future with the same result that fails with {@link TimeoutException} after {@code timeoutMs}. A
     * non-positive timeout is ignored, and the quorum's own timeout applies.
     */
    public static <T> CompletableFuture<T> within(NodeRuntime runtime, int timeoutMs, CompletableFuture<T> result) {
        return timeoutMs > 0 && !result.isDone() ? runtime.orTimeout(result.copy(), timeoutMs) : result;
    }
}
