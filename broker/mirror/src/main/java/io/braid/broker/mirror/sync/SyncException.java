package io.braid.broker.mirror.sync;

/** A round could not complete. The message is meant for the operator and contains no secret. */
public final class SyncException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public SyncException(String message) {
        super(message);
    }

    public SyncException(String message, Throwable cause) {
        super(message, cause);
    }
}
