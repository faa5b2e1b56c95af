package io.braid.broker.archive.online;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.replication.PeerCalls;
import io.braid.controller.Command;
import io.braid.image.Restore;
import io.braid.log.disk.DurableFiles;
import io.braid.log.store.MeteredStore;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this broker's restores, one at a time. The running broker with the lowest id takes over those of a stopped
 * broker. Thread-safe.
 */
final class RestoreDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreDriver.class);

    /** Each attempt downloads the shards' state again. */
    private static final long RETRY_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long STOP_S = 5;

    private final RestoreNode node;
    private final RestoreWrites writes;
    private final PeerCalls peers;
    private final ExecutorService thread;

    /** The latest plan, which saves its first attempt a download of the metadata. */
    private final AtomicReference<RestorePlanner.Plan> planned = new AtomicReference<>();

    private long retryAtNs; // Owned by the thread.

    RestoreDriver(RestoreWrites writes, PeerCalls peers) {
        this.thread =
                NodeRuntime.discarding(writes.node().runtime().pool("braid-restore", 1, 30, new SynchronousQueue<>()));
        this.retryAtNs = writes.node().runtime().nowNs();
        this.node = writes.node();
        this.writes = writes;
        this.peers = peers;
    }

    /** Deletes the downloads that a crash has left. Call once, before the first restore. */
    void cleanUp() {
        for (Path directory : node.logs().paths()) {
            try {
                DurableFiles.deleteTree(directory.resolve(RestoreNode.SCRATCH_DIRECTORY));
            } catch (IOException e) {
                LOG.warn("event=restore_cleanup_failed reason=\"{}\"", e.toString());
            }
        }
    }

    /** Holds the point and stores the restore. Blocks. */
    void start(RestorePlanner.Plan plan) throws IOException {
        Restore restore = plan.restore();
        node.holdForStart(restore);
        planned.set(plan);
        try {
            node.submit(new Command.AlterRestore(restore, Command.AlterRestore.NEW));
        } catch (ApiException e) {
            planned.set(null);
            if (node.image().restores().get(restore.id()).isEmpty()) {
                node.release(restore); // If the command is applied after all, the attempt holds the point again.
            }
            throw e;
        }
        LOG.info(
                "event=restore_started restore={} point={} what=\"{}\"",
                restore.name(),
                restore.point(),
                restore.spec().describe());
    }

    /** Starts any due work. Does not block. */
    void poll() {
        if (node.image().restores().running().stream().anyMatch(this::isResponsible)) {
            thread.execute(this::runAll);
        }
    }

    private boolean isResponsible(Restore restore) {
        List<Integer> running = node.image().runningBrokerIds();
        return running.contains(restore.driver()) ? restore.driver() == node.id() : running.indexOf(node.id()) == 0;
    }

    private void runAll() {
        boolean retries = node.runtime().nowNs() - retryAtNs >= 0;
        for (Restore listed : node.image().restores().running()) {
            current(listed)
                    .filter(restore -> isResponsible(restore)
                            && (retries || restore.error().isEmpty()))
                    .ifPresent(this::run);
        }
    }

    private Optional<Restore> current(Restore restore) {
        return node.image().restores().get(restore.id()).filter(now -> now.isRunning() && !thread.isShutdown());
    }

    private void run(Restore stored) {
        Restore restore = stored.drivenBy(node.id());
        Optional<OpenPoint> point = Optional.ofNullable(planned.getAndSet(null))
                .filter(plan -> plan.restore().id() == restore.id())
                .map(RestorePlanner.Plan::point);
        try {
            node.submit(new Command.AlterRestore(restore, stored.driver()));
            if (restore.phase() == Restore.Phase.CANCELING) {
                cancel(restore);
                return;
            }
            new RestoreAttempt(
                            node,
                            restore,
                            () -> point.isPresent() ? point.get() : load(restore),
                            new RestoreSender(writes, peers, restore.id(), thread::isShutdown))
                    .run();
            LOG.info("event=restore_finished restore={}", restore.name());
        } catch (IOException | RuntimeException e) {
            onFailed(restore, e);
        }
    }

    private OpenPoint load(Restore restore) throws IOException {
        return OpenPoint.load(
                new MeteredStore(node.runtime(), node.store().orElseThrow()),
                new PointId(node.image().clusterId(), restore.point()),
                node.metadata());
    }

    /** Frees the partitions even while the store is down. */
    private void cancel(Restore restore) throws IOException {
        new RestoredTopics(node).delete(restore);
        String error = node.tryRelease(restore);
        node.submit(
                new Command.AlterRestore(restore.with(Restore.Phase.CANCELED, restore.progress(), error), node.id()));
        LOG.info("event=restore_canceled restore={}", restore.name());
    }

    private void onFailed(Restore attempted, Exception failure) {
        Restore now = current(attempted)
                .filter(restore -> restore.driver() == node.id())
                .orElse(null);
        if (now == null || (now.phase() == Restore.Phase.CANCELING && attempted.phase() != now.phase())) {
            return;
        }
        String reason = RestoreReport.shorten(RestoreNode.reason(failure));
        LOG.warn("event=restore_failed restore={} reason=\"{}\"", now.name(), reason);
        LOG.debug("the cause of the failed restore", failure);
        retryAtNs = node.runtime().nowNs() + RETRY_NS;
        try {
            node.submit(new Command.AlterRestore(now.with(now.phase(), now.progress(), reason), node.id()));
        } catch (IOException | ApiException e) {
            // The next poll repeats the attempt.
        }
    }

    @Override
    public void close() {
        Shutdown.drain(thread, STOP_S);
    }
}
