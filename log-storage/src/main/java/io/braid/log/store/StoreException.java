package io.braid.log.store;

import io.braid.log.disk.IoTask;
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

    public static StoreException missing(String key, ObjectStore store) {
        return new StoreException(Kind.MISSING, "object " + key + " does not exist in " + store);
    }

    public static StoreException tooShort(String key, long expectedBytes) {
        return new StoreException(Kind.DAMAGED, "object " + key + " is shorter than " + expectedBytes + " bytes");
    }

    public static StoreException tooLarge(String key, long maxBytes) {
        return new StoreException(Kind.DAMAGED, "object " + key + " is larger than " + maxBytes + " bytes");
    }

    /** Returns whether requests for other objects may still succeed. */
    public boolean concernsOneObject() {
        return kind == Kind.DAMAGED || kind == Kind.MISSING;
    }

    /** Throws this exception unless it {@linkplain #concernsOneObject concerns only one object}. */
    public void rethrowOutage() throws StoreException {
        if (!concernsOneObject()) {
            throw this;
        }
    }

    /**
     * Runs requests for one object, and returns false if that object is missing or damaged.
     *
     * @throws StoreException if a request fails for another reason
     */
    public static boolean succeeds(IoTask requests) throws IOException {
        try {
            requests.run();
            return true;
        } catch (StoreException e) {
            e.rethrowOutage();
            return false;
        }
    }

    public Kind kind() {
        return kind;
    }
}
