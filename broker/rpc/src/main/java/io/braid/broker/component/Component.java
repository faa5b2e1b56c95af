package io.braid.broker.component;

import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.PeerHandlers;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import java.util.Optional;

/**
 * A part of a broker that has handlers, follows the metadata, runs periodic tasks or owns threads. The broker keeps its
 * components in one list. It calls the methods in the order below, each for one component after another, except that
 * it closes them in reverse, and that images keep arriving until then.
 */
public interface Component {
    /** Adds the handlers of client requests. The table already has the handlers of earlier components. */
    default void addTo(HandlerTable.Builder table) {}

    /** Adds the handlers of requests from other brokers. */
    default void addTo(PeerHandlers handlers) {}

    /** Binds metrics, and starts the periodic tasks that must also run while the logs recover. */
    default void monitor(Scheduler scheduler) {}

    /** Receives an image on the image thread, before the shards do. */
    default void beforeImage(ClusterImage image) {}

    /**
     * Receives an image on the image thread, after the shards.
     *
     * @param changes empty at startup, when anything may have changed
     */
    default void onImage(ClusterImage image, Optional<ImageChanges> changes) {}

    /** Starts background work, once the broker has accepted leadership and before it admits client requests. */
    default void schedule(Scheduler scheduler) {}

    /** Stops the component. After a failed start, the other methods may not have been called. */
    default void close() {}

    /** Returns a component that only needs to be closed. */
    static Component closing(Runnable action) {
        return new Component() {
            @Override
            public void close() {
                action.run();
            }
        };
    }
}
