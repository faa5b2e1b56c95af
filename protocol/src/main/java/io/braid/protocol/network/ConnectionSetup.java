package io.braid.protocol.network;

/**
 * Tracks a connection's progress through the TLS handshake and authentication, and detects clients that are too slow.
 *
 * <p>The timeout runs only while the server is waiting for the client. It restarts whenever another connection from the
 * same address makes progress, because a client that opens thousands of connections is busy rather than unresponsive,
 * and would simply reconnect. Even so, no step may last longer than {@link #MAX_TIMEOUTS} times the timeout.
 *
 * <p>Owned by the connection's event loop; {@link #isLate} may be called on any thread.
 */
final class ConnectionSetup {
    private static final int MAX_TIMEOUTS = 20;

    /** The step that the connection is waiting for. */
    enum Step {
        HELLO("no TLS"),
        /** The connection is queued on the server behind earlier handshakes. */
        TURN(""),
        HANDSHAKE("no TLS handshake"),
        LOGIN("no authentication"),
        NOTHING("");

        private final String missing;

        Step(String missing) {
            this.missing = missing;
        }
    }

    private final ClientAddress address;
    private volatile Step step;
    private volatile long sinceNs;

    ConnectionSetup(ClientAddress address, Step first, long nowNs) {
        this.address = address;
        this.step = first;
        this.sinceNs = nowNs;
    }

    boolean awaits(Step one) {
        return step == one;
    }

    /** Moves on to the next step. */
    void await(Step next, long nowNs) {
        if (next != Step.HANDSHAKE) { // starting the handshake is progress by the server, not the client
            address.advance(nowNs);
        }
        sinceNs = nowNs;
        step = next;
    }

    boolean isLate(long limitNs, long nowNs) {
        if (step == Step.TURN || step == Step.NOTHING) {
            return false;
        }
        long takenNs = nowNs - sinceNs;
        return takenNs > limitNs && (nowNs - address.advancedNs() > limitNs || takenNs > MAX_TIMEOUTS * limitNs);
    }

    /** Describes what the client has failed to do, for the log. */
    String missing() {
        return step.missing;
    }
}
