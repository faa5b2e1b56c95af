package io.braid.simulation.scale;

import java.util.Map;

/** A strategy for delivering the active controller's committed changes to the brokers. */
interface Dissemination {
    /** The name in result lines. */
    String name();

    /** Called when the active controller's state machine has applied a change. */
    void onCommitted(Change change);

    /** Adds strategy-specific fields to a result line. */
    void describe(Map<String, Object> into);
}
