package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the group's assignment changes to the fetcher. A revocation first suspends reading from the partitions. Once
 * no thread is reading any of their chunks, an application thread commits their positions and calls the listener. The
 * group is then notified that the partitions are released. The group calls this class on the event loop; any thread may
 * call {@link #checkIdle}.
 */
final class Rebalances implements GroupMember.Listener {
    private static final Logger log = LoggerFactory.getLogger(Rebalances.class);

    private final SharedFetcher shared;
    private final Commits commits;
    private final AppTasks tasks;
    private final ConsumerMetrics metrics;
    private final BooleanSupplier autoCommit;
    private final Duration limit;
    private final Consumer<PartitionSet> onAdded;
    private final Consumer<PartitionSet> onRemoved;
    private final List<Revocation> waiting = new ArrayList<>(); // guarded by itself
    private final AtomicInteger losses = new AtomicInteger();
    private volatile RebalanceListener listener = new RebalanceListener() {};
    private volatile boolean listened;
    private volatile KafkaException failure; // null unless membership has failed
    private final AtomicBoolean failureReported = new AtomicBoolean();

    /**
     * Partitions that are being revoked.
     *
     * @param losses the number of times the assignment had been lost before; another loss makes this revocation
     *     obsolete, even if the same partitions are reassigned
     */
    private record Revocation(
            PartitionSet set, List<AssignedPartition> partitions, int losses, CompletableFuture<Void> done) {}

    /**
     * @param autoCommit whether to commit the positions of revoked partitions
     * @param limit the timeout for that commit
     * @param onAdded starts tracking the topics and wakes the fetch loop
     * @param onRemoved stops tracking the topics and wakes the fetch loop, because memory was freed
     */
    Rebalances(
            SharedFetcher shared,
            Commits commits,
            AppTasks tasks,
            ConsumerMetrics metrics,
            BooleanSupplier autoCommit,
            Duration limit,
            Consumer<PartitionSet> onAdded,
            Consumer<PartitionSet> onRemoved) {
        this.shared = shared;
        this.commits = commits;
        this.tasks = tasks;
        this.metrics = metrics;
        this.autoCommit = autoCommit;
        this.limit = limit;
        this.onAdded = onAdded;
        this.onRemoved = onRemoved;
    }

    void listener(RebalanceListener told) {
        listener = told;
        listened = true;
    }

    /** Returns the error that ended membership permanently, or null. */
    KafkaException failure() {
        return failure;
    }

    /** Like {@link #failure}, but returns the error only once. */
    KafkaException takeFailure() {
        return failure != null && failureReported.compareAndSet(false, true) ? failure : null;
    }

    @Override
    public CompletableFuture<Void> onRevoke(PartitionSet revoked) {
        metrics.onRebalance();
        int lossesBefore = losses.get();
        if (!scans()) {
            return suspend(revoked, lossesBefore);
        }
        // Delivery continues until the next owner can find out where each partition started.
        return commits.scanned
                .finishStarts()
                .exceptionally(logged -> null)
                .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(nothing -> suspend(revoked, lossesBefore));
    }

    private boolean scans() {
        return shared.get(fetcher -> !fetcher.scans.topics().isEmpty());
    }

    /** Returns the partitions, or none if the assignment has been lost since. Requires the fetcher's lock. */
    private PartitionSet unlessLost(PartitionSet partitions, int lossesBefore) {
        return lossesBefore == losses.get() ? partitions : PartitionSet.EMPTY;
    }

    private CompletableFuture<Void> suspend(PartitionSet revoked, int lossesBefore) {
        List<AssignedPartition> partitions = shared.get(fetcher -> fetcher.hold(
                unlessLost(revoked, lossesBefore), AssignedPartition.HELD_BY_GROUP, true, System.nanoTime()));
        Revocation revocation = new Revocation(revoked, partitions, lossesBefore, new CompletableFuture<>());
        synchronized (waiting) {
            waiting.add(revocation);
        }
        checkIdle();
        return revocation.done();
    }

    /** Continues the revocations whose partitions are no longer being read. */
    void checkIdle() {
        List<Revocation> idle = new ArrayList<>();
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                return;
            }
            waiting.removeIf(revocation -> {
                boolean free = shared.get(
                        fetcher -> revocation.partitions().stream().allMatch(partition -> partition.taken == null));
                if (free) {
                    idle.add(revocation);
                }
                return free;
            });
        }
        idle.forEach(revocation -> tasks.add(() -> revoke(revocation)));
    }

    private void revoke(Revocation revocation) {
        if (revocation.losses() != losses.get()) {
            revocation.done().complete(null);
            return;
        }
        try {
            if (autoCommit.getAsBoolean()) {
                await(commits.commitRead(revocation.set()));
            }
            listener.onRevoked(revocation.set());
            if (scans()) {
                await(commits.scanned.handOver());
            }
        } finally {
            shared.change(
                    fetcher -> fetcher.remove(unlessLost(revocation.set(), revocation.losses()), System.nanoTime()));
            revocation.done().complete(null);
            onRemoved.accept(revocation.set());
        }
    }

    private void await(CompletableFuture<Void> commit) {
        try {
            commit.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException | TimeoutException e) {
            log.warn("commit before revocation failed, records may be consumed again cause={}", e.toString());
        }
    }

    @Override
    public void onAssign(PartitionSet added, PartitionSet whole) {
        if (added.isEmpty()) {
            return;
        }
        metrics.onRebalance();
        long nowNs = System.nanoTime();
        boolean notifies = listened;
        int lossesBefore = losses.get();
        shared.change(fetcher -> fetcher.add(added, notifies, nowNs));
        onAdded.accept(added);
        if (notifies) {
            tasks.add(() -> notifyAssigned(added, lossesBefore));
        }
    }

    private void notifyAssigned(PartitionSet added, int lossesBefore) {
        try {
            listener.onAssigned(added);
        } finally {
            long nowNs = System.nanoTime();
            shared.change(fetcher ->
                    fetcher.hold(unlessLost(added, lossesBefore), AssignedPartition.HELD_UNTIL_NOTIFIED, false, nowNs));
            onAdded.accept(PartitionSet.EMPTY); // wakes the scans that were held
            shared.signal();
        }
    }

    @Override
    public void onLost(PartitionSet lost) {
        metrics.onRebalance();
        losses.incrementAndGet();
        shared.change(fetcher -> fetcher.remove(lost, System.nanoTime()));
        onRemoved.accept(lost);
        tasks.add(() -> listener.onLost(lost));
    }

    @Override
    public void onFailed(KafkaException fatal) {
        log.warn("membership ended cause={}", fatal.toString());
        failure = fatal;
        shared.signal();
    }
}
