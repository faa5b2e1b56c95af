package io.braid.protocol.keys;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** The failure of a read by key, with the broker's error code and explanation. */
public final class KeyReadException extends ApiException {
    /** The error for a topic without {@code key.index}. */
    public static final Errors NO_INDEX = Errors.INVALID_CONFIG;

    /** The error for a position of another topic, such as an earlier one with the same name. */
    public static final Errors FOREIGN_POSITION = Errors.INCONSISTENT_TOPIC_ID;

    /** The retriable error for an index that is being built, and for other data that is not ready. */
    public static final Errors NOT_READY = Errors.OFFSET_NOT_AVAILABLE;

    private static final long serialVersionUID = 1;

    private final Errors error;
    private final int buildPercent;

    public KeyReadException(Errors error, String message) {
        this(error, message, -1);
    }

    public KeyReadException(Errors error, String message, int buildPercent) {
        super(message.isEmpty() ? error.message() : message);
        this.error = error;
        this.buildPercent = buildPercent;
    }

    public Errors error() {
        return error;
    }

    public boolean isBuilding() {
        return buildPercent >= 0;
    }

    /** Returns the lowest progress that a shard reported for its index, or -1 unless it {@link #isBuilding}. */
    public int buildPercent() {
        return buildPercent;
    }
}
