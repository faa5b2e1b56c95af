package io.braid.client.network;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;

/** Passes results between application threads and the event loop. Stateless. */
public final class Futures {
    private Futures() {}

    /**
     * Runs a task on the event loop, and returns the future that the task completes.
     *
     * @param closedMessage the message of the IllegalStateException with which the future fails if the loop has stopped
     */
    public static <T> CompletableFuture<T> onLoop(
            Executor eventLoop, String closedMessage, Consumer<CompletableFuture<T>> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            eventLoop.execute(() -> task.accept(result));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new IllegalStateException(closedMessage, e));
        }
        return result;
    }

    /** Completes {@code to} with the outcome of {@code from}. The returned stage completes after that. */
    public static <T> CompletableFuture<T> forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        return from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(Failures.cause(failure));
            }
        });
    }

    /**
     * Blocks, and then returns the future's result or throws its {@linkplain Failures#unchecked failure}.
     *
     * @param late supplies the message of the TimeoutException
     */
    public static <T> T await(CompletableFuture<T> future, long timeoutNs, Supplier<String> late)
            throws InterruptedException {
        try {
            return future.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw Failures.unchecked(e.getCause());
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException(late.get(), e);
        }
    }
}
