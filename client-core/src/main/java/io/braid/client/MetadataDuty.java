package io.braid.client;

import io.braid.client.network.BrokerLink;

/** A strategy for keeping the routing table current over an established connection. Owned by the event loop. */
interface MetadataDuty {
    /** Sends the requests that are due, on every wakeup. Returns the nanoseconds until the next call is due. */
    long poll(BrokerLink link, long nowNs);

    /** Takes over from another strategy, so all topics in use must be requested again. */
    void takeOver();

    /** Called for a new connection, on which nothing is in flight. */
    void begin();

    /** Called when the routing table is known to be stale. */
    void refresh();

    /** Reports the metadata version that a broker included in a response. */
    void seen(BrokerLink from, long version, long nowNs);
}
