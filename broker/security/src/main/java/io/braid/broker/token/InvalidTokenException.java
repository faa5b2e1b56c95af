package io.braid.broker.token;

/** Rejects a token. The message is meant for its holder, and never contains the token. */
public final class InvalidTokenException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidTokenException(String message) {
        super(message, null, false, false);
    }
}
