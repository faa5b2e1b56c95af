package io.braid.broker.gateway;

import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.TimeUnit;

/**
 * Stops a client that is far over its quota from pipelining through a gateway. A leader delays such a client's requests
 * but cannot mute its socket, so they would pile up in the memory of both brokers. Owned by the connection's event
 * loop.
 */
final class QuotaBackpressure {
    /** A shorter mute means that the client is barely over its quota, and it needs pipelining to use all of it. */
    private static final int LONG_MUTE_MS = 500;

    private static final int STEP_MS = 100;

    private final ConnectionState connection;
    private RequestContext latest; // gives access to the socket; null while no request is in flight
    private int inFlight;
    private boolean overQuota;
    private boolean scheduled;

    QuotaBackpressure(ConnectionState connection) {
        this.connection = connection;
    }

    void onSent(RequestContext request) {
        inFlight++;
        latest = request;
        mute();
    }

    /** @param muteMs how long the serving broker asked to mute the client */
    void onServed(int muteMs) {
        overQuota = muteMs >= LONG_MUTE_MS;
        if (--inFlight == 0) {
            latest = null;
        }
        mute();
    }

    private void mute() {
        if (!overQuota || inFlight == 0 || connection.closed()) {
            return;
        }
        latest.muteNow(2 * STEP_MS);
        if (!scheduled) {
            scheduled = true;
            var unused = connection.eventLoop().schedule(this::onTimer, STEP_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void onTimer() {
        scheduled = false;
        mute();
    }
}
