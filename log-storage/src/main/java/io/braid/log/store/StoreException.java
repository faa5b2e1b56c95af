package io.braid.log.store;

import java.io.IOException;

/** A failed request to an object store. It says nothing about the health of the local disks. */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** The cause of a failure. */
    public enum Kind {
        /** The store is down, slow or throttling. */
        UNAVAILABLE,
        /** The credentials are wrong, or the bucket or directory does not exist. */
        MISCONFIGURED,
        /** The store is reachable and does not have the object. */
        MISSING,
        /** The response has the wrong length or fails a checksum. */
        DAMAGED
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        this(kind, message, null);
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
