package io.braid.broker.erase;

import io.braid.broker.component.Component;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.ErasableShards;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.placement.ShardImage;
import io.braid.log.erase.ErasedRecords;
import io.braid.log.erase.ErasurePolicy;
import io.braid.log.erase.ErasureProgress;
import io.braid.log.erase.LogErasure;
import io.braid.log.remote.RemoteWaits;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the {@link LogErasure} of each shard in turn, runs its searches, and publishes the results. Without a pending erasure,
 * it only deletes abandoned copies of logs. Thread-safe.
 */
public final class LocalErasures implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(LocalErasures.class);
    private static final long INTERVAL_MS = 250;
    private static final long IDLE_INTERVAL_MS = 600_000;
    private static final long STOP_TIMEOUT_S = 30;
    private static final long IDLE_THREAD_S = 10;

    /** Lets a small log finish several steps in one round. */
    private static final int MAX_STEPS = 4;

    private static final long MAX_TURN_MS = 100;

    private final int brokerId;
    private final NodeRuntime runtime;
    private final Supplier<ClusterImage> images;
    private final ErasableShards shards;
    private final boolean hasStore;
    private final ErasureSchedule schedule;
    private final ExecutorService thread;

    /** Used instead of an interrupt, which would close the file that is being read. */
    private final CountDownLatch stop = new CountDownLatch(1);

    /** Completed by the next round that starts. */
    private final AtomicReference<CompletableFuture<Report>> nextReport = new AtomicReference<>();

    private volatile boolean running;
    private volatile long idleUntilMs = Long.MIN_VALUE;

    // Owned by the erasure thread.
    private NavigableSet<Long> ids = new TreeSet<>();
    private volatile long rewriteAllMs;

    /**
     * The state of one shard on this broker.
     *
     * @param obstacle applies to all erasures, or is empty
     * @param reportsArchive whether this broker leads the shard, or nobody does
     */
    record Shard(int id, List<LogErasure.Status> passes, String obstacle, boolean reportsArchive) {
        ShardErasure of(long version, boolean archive) {
            ErasureProgress progress = passes.stream()
                    .filter(pass -> obstacle.isEmpty() && pass.covers(version))
                    .map(pass -> archive ? pass.archive() : pass.replica())
                    .findFirst()
                    .orElse(ErasureProgress.waiting(obstacle));
            return new ShardErasure(id, archive, progress.completedMs(), progress.obstacle(), progress.bytesLeft());
        }
    }

    /**
     * The results of one round. Immutable.
     *
     * @param neededMs the time that the started erasures still need at {@code log.rewrite.bytes.per.second}
     */
    public record Report(List<Shard> shards, long neededMs) {
        /** Returns the state of an erasure, by its {@link Erasure#version}, in every location that this broker is responsible for. */
        public List<ShardErasure> of(long version) {
            return Stream.concat(
                            shards.stream().map(shard -> shard.of(version, false)),
                            shards.stream().filter(Shard::reportsArchive).map(shard -> shard.of(version, true)))
                    .toList();
        }
    }

    private record Policy(NavigableSet<Long> ids, long dueId, ErasureIndex index, Supplier<ClusterImage> images)
            implements ErasurePolicy {
        @Override
        public ErasedRecords records(long afterId, long throughId) {
            return index.records(afterId, throughId);
        }

        @Override
        public boolean dependsOnHeaders(Uuid topic) {
            return index.erasesLettersOf(topic);
        }

        @Override
        public boolean hasTopic(Uuid topic) {
            return images.get().hasTopic(topic);
        }
    }

    public LocalErasures(
            int brokerId,
            NodeRuntime runtime,
            Supplier<ClusterImage> images,
            ErasableShards shards,
            RemoteStorageSettings store) {
        this.brokerId = brokerId;
        this.runtime = runtime;
        this.images = images;
        this.shards = shards;
        this.hasStore = store.enabled();
        this.schedule = new ErasureSchedule(hasStore ? store.backupRetentionMs() + 2 * store.deleteGraceMs() : 0);
        this.thread = runtime.pool("braid-erasure", 1, IDLE_THREAD_S, new LinkedBlockingQueue<>());
        shards.index().follow(images);
    }

    /** Returns the results of a round that starts after this call. While large logs are being searched, that takes minutes. */
    public CompletableFuture<Report> report() {
        return nextReport
                .updateAndGet(next -> next == null ? new CompletableFuture<>() : next)
                .copy();
    }

    /** Returns the time that an erasure would need if it affected all of this broker's logs, as of the last round. */
    public long worstCaseMs() {
        return ErasureSchedule.PASSES * rewriteAllMs;
    }

    @Override
    public void beforeImage(ClusterImage image) {
        shards.index().refresh();
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, () -> {
            List<Erasure> pending = images.get().erasures().pending();
            long nowMs = runtime.wallMs();
            // A round can take minutes, which an urgent erasure must not wait for.
            shards.pace(pending.stream()
                    .allMatch(one -> nowMs < schedule.fullRateMs(one.requestedMs(), one.deadlineMs(), rewriteAllMs)));
            boolean due = nextReport.get() != null || runtime.monotonicMs() >= idleUntilMs || !pending.isEmpty();
            if (due && !running && !isStopping()) {
                running = true;
                thread.execute(this::run);
            }
        });
    }

    private void run() {
        CompletableFuture<Report> report =
                Objects.requireNonNullElseGet(nextReport.getAndSet(null), CompletableFuture::new);
        try {
            report.complete(RemoteWaits.during(this::isStopping, () -> round(images.get())));
        } catch (IOException | RuntimeException e) {
            report.completeExceptionally(e);
            if (!isStopping()) {
                LOG.warn("event=erasure_round_failed", e);
            }
        } finally {
            // One more round after the last erasure lets the logs forget it.
            idleUntilMs = runtime.monotonicMs() + (ids.isEmpty() ? IDLE_INTERVAL_MS : 0);
            running = false;
        }
    }

    private Report round(ClusterImage image) throws IOException {
        Policy policy = policy(image.erasures().pending());
        Set<Integer> moveTargets = shards.moveTargets(image);
        List<Shard> results = new ArrayList<>();
        Map<Integer, Long> sizes = new HashMap<>();
        Map<Integer, Long> bytesLeft = new HashMap<>();
        for (Map.Entry<Integer, Boolean> local : shards.discardAbandoned(image).entrySet()) {
            int id = local.getKey();
            Optional<ShardImage> assigned =
                    image.shard(id).filter(shard -> shard.replicas().contains(brokerId));
            if (assigned.isEmpty()) {
                results.add(new Shard(
                        id, List.of(), "the shard has left this broker, but its files are not deleted yet", false));
                continue;
            }
            Optional<ErasableShards.Polled> polled = advance(id, policy, behind(assigned.get(), moveTargets));
            List<LogErasure.Status> passes =
                    polled.map(log -> log.step().passes()).orElse(List.of());
            String obstacle = polled.isEmpty()
                    ? "the replica is offline"
                    : local.getValue() ? "the replica is copying the leader's files" : "";
            int leader = assigned.get().leader();
            results.add(new Shard(
                    id, passes, obstacle, hasStore && (leader == brokerId || leader == ShardImage.NO_LEADER)));
            sizes.put(id, polled.map(ErasableShards.Polled::sizeBytes).orElse(0L));
            bytesLeft.put(
                    id,
                    passes.stream()
                            .mapToLong(pass -> pass.replica().bytesLeft())
                            .max()
                            .orElse(0));
        }
        policy.ids().descendingSet().stream()
                .filter(version -> results.stream()
                        .allMatch(shard -> shard.of(version, false).isComplete()))
                .findFirst()
                .ifPresent(shards::onErased);
        rewriteAllMs = shards.rewriteMs(sizes);
        return new Report(results, shards.rewriteMs(bytesLeft));
    }

    private Policy policy(List<Erasure> pending) {
        NavigableSet<Long> current =
                pending.stream().map(Erasure::version).collect(Collectors.toCollection(TreeSet::new));
        ids = current.equals(ids) ? ids : current;
        long nowMs = runtime.wallMs();
        long dueId = pending.stream()
                .filter(erasure -> schedule.startMs(erasure.requestedMs(), erasure.deadlineMs(), rewriteAllMs) <= nowMs)
                .mapToLong(Erasure::version)
                .max()
                .orElse(0);
        return new Policy(ids, dueId, shards.index(), images);
    }

    /** Erasures remove only committed records, so an ISR member has all of them, unless a move is still delivering some. */
    private Optional<String> behind(ShardImage shard, Set<Integer> moveTargets) {
        if (!shard.isr().contains(brokerId)) {
            return Optional.of("the replica is not in the ISR");
        }
        return moveTargets.contains(shard.id()) ? Optional.of("an affected partition is moving") : Optional.empty();
    }

    private Optional<ErasableShards.Polled> advance(int shard, Policy policy, Optional<String> behind)
            throws IOException {
        long endMs = runtime.monotonicMs() + MAX_TURN_MS;
        for (int step = 1; ; step++) {
            Optional<ErasableShards.Polled> polled = await(shards.poll(shard, policy, behind, runtime.wallMs()));

            if (polled.isEmpty()
                    || !polled.get().step().work().run(this::pause)
                    || step == MAX_STEPS
                    || runtime.monotonicMs() >= endMs) {
                return polled;
            }
        }
    }

    /** Waits until the result arrives, or this component is closed. */
    private static <T> T await(CompletableFuture<T> result) throws IOException {
        RemoteWaits.await(CompletableFuture.allOf(result));
        return result.join();
    }

    @SuppressWarnings("ThreadPriorityCheck") // only the latency of requests depends on the yield
    private void pause(long nanos) throws InterruptedIOException {
        Thread.yield();
        try {
            if (!stop.await(nanos, TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new InterruptedIOException("the broker is stopping");
    }

    private boolean isStopping() {
        return stop.getCount() == 0;
    }

    /** Ends the running search. Call this before closing the shards. */
    @Override
    public void close() {
        stop.countDown();
        if (!Shutdown.drain(thread, STOP_TIMEOUT_S)) {
            LOG.warn("event=erasure_search_abandoned");
        }
    }
}
