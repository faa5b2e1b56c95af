package io.braid.protocol;

/** Signals a frame that cannot get a response, so its connection must be closed. The message is the reason to log. */
public final class InvalidRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidRequestException(String message) {
        super(message, null, false, false); // no stack trace, so that invalid input is cheap to reject
    }
}
