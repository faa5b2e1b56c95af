package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.peer.PeerHandlers;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an ordered list of components through the phases of {@link Component}, and runs their periodic tasks. Owned by
 * the thread that starts and stops the node; the image thread only reads the completed list.
 */
final class Lifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private final List<Component> components = new ArrayList<>();
    private final HandlerTable.Builder clientHandlers = HandlerTable.builder();
    private final PeerHandlers peerHandlers = new PeerHandlers();
    private final ScheduledExecutorService timers;

    Lifecycle(NodeRuntime runtime) {
        timers = runtime.scheduler("braid-timers");
    }

    /** Appends a component and registers its handlers. From now on, {@link #close} closes it. */
    <C extends Component> C add(C component) {
        components.add(component);
        component.addTo(clientHandlers);
        component.addTo(peerHandlers);
        return component;
    }

    HandlerTable clientHandlers(HandlerTable.Guard guard) {
        return clientHandlers.build(guard);
    }

    PeerHandlers peerHandlers() {
        return peerHandlers;
    }

    void monitor() {
        components.forEach(component -> component.monitor(this::every));
    }

    void beforeImage(ClusterImage image) {
        components.forEach(component -> component.beforeImage(image));
    }

    void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        components.forEach(component -> component.onImage(image, changes));
    }

    void schedule() {
        components.forEach(component -> component.schedule(this::every));
    }

    private void every(long intervalMs, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("event=timer_failed", e);
            }
        };
        var unused = timers.scheduleWithFixedDelay(guarded, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Cancels the periodic tasks, and closes all components in reverse order, even if one fails. A running task is not
     * interrupted, because an interrupted write to a log directory's reserve file would mark that directory as failed.
     */
    @Override
    public void close() {
        timers.shutdown();
        for (int i = components.size() - 1; i >= 0; i--) {
            try {
                components.get(i).close();
            } catch (RuntimeException e) {
                LOG.warn("event=close_failed", e);
            }
        }
    }
}
