package io.braid.protocol.network;

import io.braid.protocol.Api;

/** Receives a server's connection events, for metrics. Called on event loops, so it must be fast and must not throw. */
public interface NetworkListener {
    NetworkListener NONE = new NetworkListener() {};

    default void connectionOpened(ConnectionState connection) {}

    default void connectionClosed(ConnectionState connection) {}

    /** Called when a connection is rejected because a limit was reached. */
    default void connectionRejected(String listener) {}

    /** Called when a request has been decoded, before it is handled. */
    default void requestReceived(ConnectionState connection, Api api, short version, int sizeBytes) {}

    /**
     * Called when a response has been written to the socket, or with 0 bytes when a request without a response
     * completes.
     *
     * @param handlerNs the time from receiving the frame to the call of reply
     * @param totalNs the time from receiving the frame to the write, including the wait for earlier responses
     */
    default void requestCompleted(
            ConnectionState connection, Api api, short version, long responseBytes, long handlerNs, long totalNs) {}

    /** Called when the server closes a connection because the peer violated the protocol or timed out. */
    default void protocolViolation(ConnectionState connection, String reason) {}

    /** Called when reading is paused or resumed because of a limit on in-flight bytes or requests. */
    default void readingPaused(ConnectionState connection, boolean paused) {}
}
