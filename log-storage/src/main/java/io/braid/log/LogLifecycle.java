package io.braid.log;

import io.braid.log.files.LogContext;
import java.io.IOException;

/** Tracks whether a log is open, failed or closed. A log never reopens. Owned by the shard thread. */
final class LogLifecycle {
    private final LogContext context;
    private boolean closed;
    private IOException failure;

    LogLifecycle(LogContext context) {
        this.context = context;
    }

    /** Returns whether the log has neither failed nor been closed. */
    boolean isOpen() {
        return !closed && failure == null;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** @throws IOException if the log has failed or is closed */
    void checkOpen() throws IOException {
        if (failure != null) {
            throw new IOException("the log of shard " + context.shard() + " failed: " + failure.getMessage(), failure);
        }
        if (closed) {
            throw new IOException("the log of shard " + context.shard() + " is closed");
        }
    }

    /** Marks the log as failed, notifies the directory, and returns the exception for the caller to throw. */
    IOException fail(Throwable cause) {
        failure = cause instanceof IOException io
                ? io
                : new IOException("the log of shard " + context.shard() + " failed", cause);
        context.directory().onFailed(failure);
        return failure;
    }

    /** Returns false if the log was already closed. */
    boolean close() {
        boolean first = !closed;
        closed = true;
        return first;
    }
}
