package io.braid.protocol.network;

import java.io.IOException;

/** A response arrived, but is malformed or too large. The same request would probably fail in the same way. */
public final class UnreadableResponseException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableResponseException(String message) {
        super(message);
    }
}
