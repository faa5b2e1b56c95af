package io.braid.broker.coordinator;

import org.apache.kafka.common.protocol.Errors;

/**
 * The destination of one request's response. A core holds it while the client waits, but never calls it. The core
 * returns it with the response, and the runtime calls exactly one of its methods, once, after the records that the
 * response depends on are committed.
 *
 * @param <R> the response type
 */
public interface Reply<R> {
    void send(R response);

    /** Fails the entire request with {@code error}. */
    void fail(Errors error);
}
