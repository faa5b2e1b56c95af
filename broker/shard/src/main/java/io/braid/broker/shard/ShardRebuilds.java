package io.braid.broker.shard;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reopens the shards whose state on disk is corrupt, which rebuilds the state from their logs. A rebuild may replay an
 * entire log, so it runs on a separate thread, and the other shards continue to follow the metadata. Clients receive
 * retriable errors meanwhile. Thread-safe.
 */
final class ShardRebuilds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRebuilds.class);
    private static final long RETRY_S = 30;
    private static final long CLOSE_TIMEOUT_S = 30;

    private final OpenShards open;
    private final AssignedShards assigned;
    private final StateCounters counters;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService threads;

    ShardRebuilds(NodeRuntime runtime, OpenShards open, AssignedShards assigned, StateCounters counters) {
        this.threads = runtime.pool("braid-rebuild", Integer.MAX_VALUE, 1, new SynchronousQueue<>());
        this.open = open;
        this.assigned = assigned;
        this.counters = counters;
    }

    /** Starts the rebuilds that are due. Called about once per second. */
    synchronized void poll() {
        for (ShardHost host : open.all()) {
            if (host.awaitsRebuild() && !threads.isShutdown() && assigned.suspend(host)) {
                counters.rebuilds().increment();
                threads.execute(() -> rebuild(host));
            }
        }
    }

    private void rebuild(ShardHost corrupt) {
        try {
            while (!tryRebuild(corrupt) && !closed.await(RETRY_S, TimeUnit.SECONDS)) {}
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean tryRebuild(ShardHost corrupt) {
        int shardId = corrupt.shardId();
        LOG.warn("event=state_rebuild_started shard={}", shardId);
        try {
            open.retire(shardId);
            assigned.resume(open.open(shardId), corrupt);
            LOG.info("event=state_rebuilt shard={}", shardId);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.error("event=state_rebuild_failed shard={} retry_s={}", shardId, RETRY_S, e);
            return false;
        }
    }

    /** Waits for running rebuilds, because a log that is opened after the others were closed would stay open. */
    @Override
    public synchronized void close() {
        closed.countDown();
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn("event=state_rebuild_abandoned");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
