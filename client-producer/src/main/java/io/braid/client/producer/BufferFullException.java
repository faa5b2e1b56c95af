package io.braid.client.producer;

import org.apache.kafka.common.errors.RetriableException;

/**
 * Indicates that the producer's buffer stayed full for as long as a send may block. Nothing was sent, so it is safe to
 * retry.
 */
public final class BufferFullException extends RetriableException {
    private static final long serialVersionUID = 1L;

    public BufferFullException(String message) {
        super(message);
    }
}
