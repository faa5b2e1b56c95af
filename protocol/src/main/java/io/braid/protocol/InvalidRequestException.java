package io.braid.protocol;

/**
 * Signals a frame to which no response is possible, so its connection must be closed. The exception's message is the
 * reason to log.
 */
public final class InvalidRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidRequestException(String message) {
        super(message, null, false, false); // no stack trace, so that invalid input is cheap to reject
    }
}
