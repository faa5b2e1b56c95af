package io.braid.protocol.records;

import java.io.IOException;

/** Signals that a batch may be valid, but that reading it would need more memory or stack than this process allows. */
public final class DecompressionLimitException extends IOException {
    private static final long serialVersionUID = 1;

    public DecompressionLimitException(String message) {
        super(message);
    }
}
