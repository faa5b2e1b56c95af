package io.braid.protocol.network;

/** The state shared by the connections from one address. Thread-safe; {@link ConnectionQuota} counts them. */
final class ClientAddress {
    int connections; // guarded by the quota

    private volatile long advancedNs;

    ClientAddress(long nowNs) {
        advancedNs = nowNs;
    }

    /** Records that one of the connections has completed a setup step. */
    void advance(long nowNs) {
        advancedNs = nowNs;
    }

    /** Returns the time of the last completed step, or else of the first connection. */
    long advancedNs() {
        return advancedNs;
    }
}
