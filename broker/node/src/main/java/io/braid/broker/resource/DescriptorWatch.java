package io.braid.broker.resource;

import io.braid.protocol.network.ConnectionQuota;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.DescriptorBudget.Priority;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the node's file descriptors for its {@link DescriptorBudget}, and closes idle connections when new files need
 * their descriptors. Thread-safe.
 */
public final class DescriptorWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorWatch.class);

    private static final long INTERVAL_MS = 1000;

    /** Lengthens the interval, so that counting takes about 1% of a processor. */
    private static final int DESCRIPTORS_PER_MS = 10;

    private static final Duration CLIENT_IDLE = Duration.ofSeconds(1);

    /** Longer than any heartbeat interval, because a controller treats a disconnect as the broker's death. */
    private static final Duration PEER_IDLE = Duration.ofSeconds(30);

    private final DescriptorTable table;
    private final DescriptorBudget budget = new DescriptorBudget();
    private final ConnectionQuota clients = new ConnectionQuota(ConnectionQuota.Limits.NONE, budget, Priority.CLIENT);
    private final ConnectionQuota peers = new ConnectionQuota(ConnectionQuota.Limits.NONE, budget, Priority.INTERNAL);
    private final ScheduledThreadPoolExecutor thread;
    private volatile Runnable listener = () -> {};

    public DescriptorWatch(NodeRuntime runtime, DescriptorTable table) {
        this.table = table;
        this.thread = NodeRuntime.discarding(runtime.scheduler("braid-descriptors"));
        if (table.limit().get().isPresent()) {
            sample();
        } else {
            LOG.info("event=descriptor_limit_unknown reason=\"only max.connections limits the connections\"");
        }
    }

    public DescriptorBudget budget() {
        return budget;
    }

    /** Returns the quota that the client listeners share. */
    ConnectionQuota clients() {
        return clients;
    }

    /** Returns the quota that the inter-broker and controller listeners share. */
    public ConnectionQuota peers() {
        return peers;
    }

    /** Sets the action to run after each update of the budget. */
    void onSample(Runnable action) {
        listener = action;
    }

    private void sample() {
        OptionalLong open = table.open().get();
        var unused =
                thread.schedule(this::sample, INTERVAL_MS + open.orElse(0) / DESCRIPTORS_PER_MS, TimeUnit.MILLISECONDS);
        int excess = budget.onSample(table.limit().get().orElse(budget.limit()), open);
        int closed = clients.closeIdle(excess, CLIENT_IDLE);
        closed += peers.closeIdle(excess - closed, PEER_IDLE);
        if (closed > 0) {
            LOG.warn(
                    "event=idle_connections_closed count={} descriptor_limit={} reason=\"the logs need their file"
                            + " descriptors; raise ulimit -n\"",
                    closed,
                    budget.limit());
        }
        listener.run();
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
