package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.LogMetrics;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.resource.Volume;
import io.braid.broker.shard.InSyncChangeBatches;
import io.braid.broker.shard.ShardServices;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.protocol.memory.Parallelism;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.QuorumNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers, maintains and closes the broker's shards. Owned by the thread that starts and stops the node. */
final class ShardRole implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRole.class);
    private static final long RECOVERY_TIMEOUT_S = 10;

    /**
     * The window for batching ISR changes. When a follower catches up, its shards all notice within a few milliseconds.
     */
    private static final long IN_SYNC_ROUND_MS = 20;

    private static final long CUT_OFF_INTERVAL_MS = 500;
    private static final long SPACE_INTERVAL_MS = 1000;

    private final BrokerContext node;
    private final QuorumNode.FatalListener fatal;
    private CompletableFuture<Void> recovered = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> warmedUp = CompletableFuture.completedFuture(null);

    ShardRole(BrokerContext node, QuorumNode.FatalListener fatal) {
        this.node = node;
        this.fatal = fatal;
    }

    /** Starts the shard threads, without opening any log. */
    static Shards startShards(NodeResources node) {
        NodeRuntime runtime = node.platform().runtime();
        NodeConfig config = node.config();
        SessionMetadata metadata = node.metadata();
        LogMetrics metrics = node.metrics().log();
        return new Shards(
                runtime,
                new ReplicaConfig(
                        config.node().nodeId(), node.logConfig().flush(), config.get(ReplicationKeys.LAG_TIME_MAX_MS)),
                node.logs(),
                config.get(NodeKeys.SHARD_THREADS),
                new InSyncChangeBatches(metadata::submit, runtime.delayed(IN_SYNC_ROUND_MS, TimeUnit.MILLISECONDS)),
                (batches, records, bytes) -> metrics.onAppended(batches, bytes, records));
    }

    /** Recovers the logs in the background. */
    CompletableFuture<Void> recover(ShardServices services) {
        recovered = inBackground("braid-recovery", () -> {
            try {
                node.shards().recover(services, recoveryThreads());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return recovered;
    }

    private int recoveryThreads() {
        return node.values().isSet(NodeKeys.RECOVERY_THREADS.name())
                ? node.config().get(NodeKeys.RECOVERY_THREADS)
                        * node.config().logDirectories().size()
                : Parallelism.ofProcess().threads();
    }

    /** Warms up the append path while the first client is still fetching metadata. */
    void warmUp() {
        warmedUp = inBackground("braid-rehearsal", node.logs()::rehearseAppend);
    }

    private CompletableFuture<Void> inBackground(String threadName, Runnable work) {
        return CompletableFuture.runAsync(
                work, task -> node.runtime().thread(threadName, task).start());
    }

    @Override
    public void monitor(Scheduler scheduler) {
        Shards shards = node.shards();
        NodeMetrics metrics = node.metrics();
        for (int i = 0; i < shards.threadCount(); i++) {
            int thread = i;
            metrics.bind(Metric.SHARD_QUEUE, () -> shards.queueDepth(thread), Integer.toString(i));
        }
        metrics.bind(Metric.SHARDS, () -> shards.ids().size());
        metrics.bind(Metric.SHARDS_RECOVERING, shards::recovering);
        for (Path directory : node.config().logDirectories()) {
            Volume volume = new Volume(directory);
            metrics.bind(Metric.DISK_FREE, volume::usableBytes, directory.toString());
            metrics.bind(Metric.DISK_SIZE, volume::totalBytes, directory.toString());
        }
        node.metrics().state().bind(node.logs().stateBudget(), shards.counters(), shards.transactionLimit());
        scheduler.every(SPACE_INTERVAL_MS, () -> {
            shards.pollDirectories();
            if (node.logs().allFailed()) {
                fatal.onFatal("all directories in log.dirs have failed", null);
            }
        });
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(CUT_OFF_INTERVAL_MS, () -> {
            if (!node.hasLiveSession()) {
                node.shards().onCutOff();
            }
        });
    }

    @Override
    public void close() {
        warmedUp.join();
        awaitRecovered();
        node.shards().close();
    }

    /**
     * Waits for recovery, because a log opened after the others were closed would stay open and look like an unclean
     * shutdown.
     */
    private void awaitRecovered() {
        try {
            recovered.get(RECOVERY_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("event=stopped_while_recovering reason=\"{}\"", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
