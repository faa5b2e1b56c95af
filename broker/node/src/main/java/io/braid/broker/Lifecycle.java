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
    /** Tasks whose interval is a multiple of this run at common instants, so that they share their wake-ups. */
    private static final long GRID_MS = 250;

    private static final long MAX_ALIGNED_MS = 60_000;

    private final List<Component> components = new ArrayList<>();
    private final HandlerTable.Builder clientHandlers = HandlerTable.builder();
    private final PeerHandlers peerHandlers = new PeerHandlers();
    private final NodeRuntime runtime;
    private final ScheduledExecutorService timers;

    Lifecycle(NodeRuntime runtime) {
        this.runtime = runtime;
        timers = NodeRuntime.discarding(runtime.scheduler("braid-timers"));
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
            every(intervalMs, task);
        };
        var unused = timers.schedule(guarded, delayNs(intervalMs, runtime.nowNs()), TimeUnit.NANOSECONDS);
    }

    /** Returns the time until a task's next run, which differs from its interval by at most half of the grid. */
    static long delayNs(long intervalMs, long nowNs) {
        long gridNs = TimeUnit.MILLISECONDS.toNanos(GRID_MS);
        long pastGridNs = intervalMs % GRID_MS == 0 && intervalMs <= MAX_ALIGNED_MS
                ? Math.floorMod(nowNs + gridNs / 2, gridNs) - gridNs / 2
                : 0;
        return TimeUnit.MILLISECONDS.toNanos(intervalMs) - pastGridNs;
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
