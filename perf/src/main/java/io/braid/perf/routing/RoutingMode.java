package io.braid.perf.routing;

import io.braid.perf.measure.Named;

/** How a client finds partition leaders. */
enum RoutingMode implements Named {
    /** As Kafka clients do: refreshes metadata after an error, and otherwise every five minutes. */
    ERROR,
    /** Like {@link #ERROR}, but also refreshes metadata at a short interval. */
    PERIODIC,
    /** Receives leader changes from the brokers through the metadata watch. */
    WATCH,
    /** Sends every request to one gateway, which forwards it to the leader. */
    GATEWAY;

    /** Returns the name that {@code braid perf routing strategies} uses. */
    String strategy() {
        return this == ERROR ? "direct" : text();
    }
}
