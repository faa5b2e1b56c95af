package io.braid.broker.config.value;

/** Indicates a value that is well-formed but invalid. The message is shown to the user. */
public final class InvalidValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    InvalidValueException(String message) {
        super(message);
    }
}
