package io.braid.client.network;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;

/** Unwraps the exceptions of futures, and converts them to the exceptions that applications see. Stateless. */
public final class Failures {
    private Failures() {}

    /** Returns the failure without its CompletionException wrappers. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns the unwrapped failure, as the cause of an ApiException if it is a checked exception. */
    public static RuntimeException unchecked(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof RuntimeException known ? known : new ApiException(cause);
    }

    /** Like {@link #unchecked}, but converts a late response or a lost connection to Kafka's retriable exception. */
    public static RuntimeException ofRequest(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof java.util.concurrent.TimeoutException) {
            return new TimeoutException(cause.getMessage(), cause);
        }
        return cause instanceof IOException ? new DisconnectException(cause.getMessage(), cause) : unchecked(cause);
    }
}
