package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.Holds;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.component.Component;
import io.braid.broker.config.PointRetention;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.BackupResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.peer.BackupStepRequest;
import io.braid.broker.peer.BackupStepResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.Shards;
import io.braid.controller.Command;
import io.braid.controller.state.RestoredMetadata;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up the backups of one broker. Any broker creates a restore point on request, and the running broker with the
 * lowest id creates the periodic points and expires old ones. Thread-safe.
 */
public final class Backups implements Component {
    static final String NO_STORE = "backups require an object store; set " + RemoteStorageKeys.URL + " on all brokers";

    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final long TICK_MS = 500;
    private static final int MAX_WAITING_REQUESTS = 4;

    /** The time for which failed attempts are retried, which covers a failover. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    /** The time for which a damaged log is retried, which covers a repair that has just started. */
    private static final Duration REPAIR_TIME = Duration.ofSeconds(5);

    private static final long MIN_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 4000;

    /** The dependencies that the node provides. */
    public record Node(
            int nodeId,
            RemoteStorageSettings settings,
            long checkIntervalMs,
            Optional<ObjectStore> store,
            MetadataSource metadata,
            Shards shards,
            PeerCalls peers) {
        NodeRuntime runtime() {
            return metadata.runtime();
        }
    }

    private final Node node;
    private final BackupParticipant participant;
    private final BackupSchedule schedule;
    private final RemovedArchives removed = new RemovedArchives();
    private final ExecutorService writer;
    private final ExecutorService lister;
    private final ExecutorService verifier;
    private final AtomicBoolean maintaining = new AtomicBoolean();
    private final PointChecks checks = new PointChecks();
    private final AtomicBoolean checking = new AtomicBoolean();

    public Backups(Node node) {
        this.node = node;
        this.writer = thread("braid-backup");
        this.lister = thread("braid-backup-list");
        this.verifier = thread("braid-backup-verify");
        this.participant = new BackupParticipant(
                node, () -> CompletableFuture.completedFuture(null).thenRunAsync(this::refresh, lister));
        this.schedule = new BackupSchedule(
                node.settings().backupIntervalMs(),
                node.settings().pointRetention().allMs(),
                node.runtime().wallMs());
    }

    /** Registers the operator APIs. A verification downloads the entire archive, so DESCRIBE does not suffice for it. */
    @Override
    public void addTo(HandlerTable.Builder table) {
        table.vendor(
                OperatorApis.api(OperatorApis.CREATE_BACKUP),
                new BackupHandler(node, writer, request -> List.of(create().summary())));
        table.vendor(
                OperatorApis.api(OperatorApis.LIST_BACKUPS),
                new BackupHandler(node, lister, request -> points().list()));
        table.vendor(OperatorApis.api(OperatorApis.VERIFY_BACKUP), new BackupHandler(node, verifier, this::verify));
        table.vendor(OperatorApis.api(OperatorApis.HOLD_BACKUP), new BackupHandler(node, lister, this::hold));
    }

    private List<BackupResponse.Point> verify(BackupRequest request) throws IOException, InterruptedException {
        RestorePoint point = points().find(request.pointId());
        Damage damage = point.verify(node.runtime(), store(), node.metadata().image());
        if (!damage.isEmpty() || points().index().has(point.id().damagedKey())) {
            damage.save();
            onChanged();
        }
        damage.requireNone();
        return List.of(point.summary());
    }

    private List<BackupResponse.Point> hold(BackupRequest request) throws IOException, InterruptedException {
        List<BackupResponse.Point> point = points().hold(request);
        onChanged();
        return point;
    }

    /** Updates the status here and on the scheduling broker, which reports it for the cluster. */
    private void onChanged() throws InterruptedException {
        refresh();
        ClusterImage image = node.metadata().image();
        int scheduler = schedulingBroker(image);
        if (scheduler >= 0 && scheduler != node.nodeId()) {
            String anyPoint =
                    PointId.create(node.runtime(), image.clusterId(), 0).name();
            try {
                send(
                                scheduler,
                                new BackupStepRequest(
                                        image.clusterId(), anyPoint, BackupStepRequest.Step.REFRESH, List.of()),
                                PointLeaders.STEP_TIMEOUT)
                        .get();
            } catch (ExecutionException e) {
                // That broker lists the points during its next expiry.
            }
        }
    }

    /** Synchronized, so that an older listing cannot replace a newer one. */
    private synchronized void refresh() {
        try {
            schedule.onListed(points().index(), node.runtime().wallMs());
        } catch (StoreException e) {
            schedule.onExpiryFailed(reason(e), node.runtime().wallMs());
        }
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.BACKUP_STEP, BackupStepRequest.class, participant::handle);
    }

    /** Starts the periodic work. Call once the broker is serving. */
    @Override
    public void schedule(Scheduler scheduler) {
        if (node.store().isPresent()) {
            scheduler.every(TICK_MS, this::tick);
            scheduler.every(node.checkIntervalMs(), () -> startOnce(checking, verifier, this::checkPoints));
        }
    }

    public BackupStatus status() {
        return schedule.status(isScheduling());
    }

    private boolean isScheduling() {
        ClusterImage image = node.metadata().image();
        return node.store().isPresent() && schedulingBroker(image) == node.nodeId();
    }

    private static int schedulingBroker(ClusterImage image) {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .mapToInt(BrokerImage::id)
                .min()
                .orElse(-1);
    }

    private static long leaderEpochs(ClusterImage image) {
        return image.shards().stream().mapToLong(ShardImage::leaderEpoch).sum();
    }

    private void tick() {
        participant.discardAbandoned();
        long nowMs = node.runtime().wallMs();
        boolean due = schedule.isExpiryDue(leaderEpochs(node.metadata().image()), nowMs) || schedule.isPointDue(nowMs);
        if (due) {
            startOnce(maintaining, writer, this::maintain);
        }
    }

    /** Starts a task on the scheduling broker, unless it is still running. */
    private void startOnce(AtomicBoolean running, ExecutorService thread, Runnable task) {
        if (isScheduling() && running.compareAndSet(false, true)) {
            try {
                thread.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        running.set(false);
                    }
                });
            } catch (RejectedExecutionException e) {
                running.set(false);
            }
        }
    }

    private void checkPoints() {
        try {
            if (checks.run(node.runtime(), store(), node.metadata().image())) {
                refresh();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=backup_check_failed reason=\"{}\"", reason(e));
        }
    }

    private void maintain() {
        try {
            expire();
            if (schedule.isPointDue(node.runtime().wallMs())) {
                create();
            }
        } catch (IOException e) {
            // The failure is logged, and the schedule has planned a retry.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void expire() throws InterruptedException {
        PointLeaders leaders = new PointLeaders(node.metadata(), this::send);
        ClusterImage image = leaders.image();
        long nowMs = node.runtime().wallMs();
        long intervalMs = node.settings().backupIntervalMs();
        PointRetention retention = node.settings().pointRetention();
        try {
            boolean compared = compareLogs(leaders);
            // If a newer point should exist by now, then backups are failing, and the last one is needed most.
            boolean keepsNewest = !compared || (intervalMs >= 0 && intervalMs <= retention.allMs());
            List<Integer> shardIds = new ArrayList<>(removed.sweep(store(), image, nowMs));
            image.shards().forEach(shard -> shardIds.add(shard.id()));
            new Holds(store(), image.clusterId()).releaseEnded(image.restores().all());
            new BackupExpiry(store(), image.clusterId(), new ExpiryRules(retention, keepsNewest)).run(shardIds, nowMs);
            for (Command removal : new ArrivalMarks(image).removals()) {
                var unused = node.metadata().submit(removal); // The next expiry retries a failure.
            }
            schedule.onExpired(nowMs);
            refresh();
            // Unlike a new cluster, a restored one starts with data.
            if (compared && RestoredMetadata.firstProducerId(image) > 0) {
                schedule.hastenFirstPoint();
            }
        } catch (StoreException | RuntimeException e) {
            LOG.warn("event=backup_expiry_failed reason=\"{}\"", reason(e));
            schedule.onExpiryFailed(reason(e), nowMs);
        }
    }

    /** Returns whether all logs could be compared with the newest point. Otherwise it may be their only copy. */
    private boolean compareLogs(PointLeaders leaders) throws StoreException, InterruptedException {
        try {
            LostRecords.hold(node.metadata(), store(), points().index(), leaders);
        } catch (StoreException e) {
            throw e;
        } catch (IOException e) {
            return false;
        }
        schedule.onCompared(leaderEpochs(leaders.image()));
        return leaders.leaderless().isEmpty();
    }

    private RestorePoint create() throws IOException, InterruptedException {
        BackupAttempt.Created created = attemptRepeatedly();
        onChanged();
        if (!created.damage().isEmpty()) {
            LOG.warn("event=backup_damaged reason=\"{}\"", created.damage().describe());
            throw new IOException(created.damage().describe()
                    + "; braid storage status shows whether the replicas can repair the store");
        }
        return created.point();
    }

    private BackupAttempt.Created attemptRepeatedly() throws IOException, InterruptedException {
        long startedNs = node.runtime().nowNs();
        RetryDelay backoff = new RetryDelay(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
        while (true) {
            try {
                BackupAttempt.Created created = new BackupAttempt(
                                node.nodeId(), node.metadata(), store(), new PointLeaders(node.metadata(), this::send))
                        .run();
                RestorePoint point = created.point();
                schedule.onCreated(point.id());
                LOG.info(
                        "event=backup_created point={} bytes={} ms={}",
                        point.id().name(),
                        point.summary().bytes(),
                        TimeUnit.NANOSECONDS.toMillis(node.runtime().nowNs() - startedNs));
                return created;
            } catch (IOException | RuntimeException e) {
                Duration limit = reason(e).contains(BackupParticipant.DAMAGED) ? REPAIR_TIME : RETRY_TIME;
                // The store has already retried its request.
                if (e instanceof StoreException || node.runtime().nowNs() - startedNs > limit.toNanos()) {
                    LOG.warn("event=backup_failed reason=\"{}\"", reason(e));
                    schedule.onCreateFailed(reason(e), node.runtime().wallMs());
                    throw new IOException("no restore point was created: " + reason(e), e);
                }
                LOG.info("event=backup_retried reason=\"{}\"", reason(e));
                Thread.sleep(backoff.next(node.runtime().fastRandom()));
            }
        }
    }

    private CompletableFuture<BackupStepResponse> send(int broker, BackupStepRequest request, Duration timeout) {
        return broker == node.nodeId()
                ? node.runtime().orTimeout(participant.handle(request), timeout)
                : node.peers()
                        .send(broker, ReplicationApis.BACKUP_STEP, request, timeout)
                        .thenApply(BackupStepResponse.class::cast);
    }

    private ObjectStore store() {
        return node.store().orElseThrow();
    }

    /** Compares the shards' logs with the newest point now, and returns the index with the resulting markers. Blocks. */
    public PointIndex findLosses() throws IOException {
        try {
            LostRecords.hold(node.metadata(), store(), points().index(), new PointLeaders(node.metadata(), this::send));
            return points().index();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is stopping", e);
        }
    }

    private RestorePoints points() {
        return new RestorePoints(
                node.runtime(), store(), node.metadata().image().clusterId());
    }

    /** Returns a non-empty description of a failure. */
    static String reason(Throwable failure) {
        boolean wrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        if (wrapper && failure.getCause() != null) {
            return reason(failure.getCause());
        }
        if (failure instanceof TimeoutException) {
            return "the request timed out";
        }
        String message = failure instanceof IOException ? failure.getMessage() : null;
        return message == null || message.isEmpty() ? failure.toString() : message;
    }

    private ExecutorService thread(String name) {
        return node.runtime().pool(name, 1, 30, new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS));
    }

    @Override
    public void close() {
        List.of(writer, lister, verifier).forEach(ExecutorService::shutdownNow);
        participant.close();
    }
}
