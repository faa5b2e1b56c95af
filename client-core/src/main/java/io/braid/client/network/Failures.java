package io.braid.client.network;

import java.util.concurrent.CompletionException;

/** Unwraps the exceptions of futures. Stateless. */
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
}
