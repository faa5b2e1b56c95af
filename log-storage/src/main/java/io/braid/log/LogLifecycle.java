package io.braid.log;

import io.braid.log.files.LogContext;
import io.braid.log.store.StoreException;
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

    boolean failedOnStore() {
        return failure instanceof StoreException;
    }

    /** Fails the log and, unless the object store is the cause, its directory. Returns the exception to throw. */
    IOException fail(Throwable cause) {
        failure = cause instanceof IOException io
                ? io
                : new IOException("the log of shard " + context.shard() + " failed", cause);
        if (!failedOnStore()) {
            context.directory().onFailed(failure);
        }
        return failure;
    }

    /** Fails the log but not its directory, because the cause is in memory. */
    void distrust(RuntimeException cause) {
        if (failure == null) {
            failure = new IOException("its state in memory may be inconsistent", cause);
        }
    }

    /** Returns false if the log was already closed. */
    boolean close() {
        boolean first = !closed;
        closed = true;
        return first;
    }
}
