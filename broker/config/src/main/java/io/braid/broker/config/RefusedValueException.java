package io.braid.broker.config;

/** A value that is written as it should be and cannot be all the same. The message says why, to people. */
public final class RefusedValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    RefusedValueException(String message) {
        super(message);
    }
}
