package io.braid.protocol.network;

/** The events that {@link TlsTurns} fires to a connection's handlers before TLS is established. */
public enum HandshakeTurn {
    /** The client has sent its ClientHello and is waiting for the server. */
    QUEUED,
    /** The handshake has started, so the server is now waiting for the client. */
    STARTED
}
