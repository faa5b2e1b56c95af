package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import io.braid.client.network.Failures;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ResumePointsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads, stores and removes the resume points of this member's scans. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class ResumePoints {
    private static final Logger log = LoggerFactory.getLogger(ResumePoints.class);

    private static final long INTERVAL_NS = 1_000_000_000;

    /** Lengthens the interval, because a checkpoint visits every entry of the progress tables. */
    private static final long INTERVAL_NS_PER_ENTRY = 2_000;

    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final CommitOrder order;

    // Guarded by the fetcher's lock.
    private long takenNs = System.nanoTime();
    private CompletableFuture<Void> stored = CommitOrder.done();
    private List<ScanCheckpoint> inTransaction = List.of();

    ResumePoints(ConsumerParts parts, CommitOrder order) {
        this.parts = parts;
        this.shared = parts.shared;
        this.order = order;
    }

    private GroupMember member() {
        return parts.member.orElseThrow();
    }

    CompletableFuture<ResumePointsResponse> load(Scan scan) {
        return order.exclusively(() -> member().flushed()
                .thenCompose(nothing -> member().resumePoints(id(scan.topic), scan.partitions, false, List.of())));
    }

    private Uuid id(ScannedTopic topic) {
        return shared.get(fetcher -> topic.assigned.id);
    }

    /**
     * Stores the current progress after all earlier commits. The future always completes normally, because a resume point
     * only saves time.
     *
     * @param force whether to do so even if the last checkpoint is recent
     */
    CompletableFuture<Void> checkpoint(boolean force) {
        return shared.get(fetcher ->
                force || isDue(fetcher) ? store(take(fetcher), !inTransaction.isEmpty()) : CommitOrder.done());
    }

    /** Takes a checkpoint that a transaction will commit, and stores the previous one, whose transaction has ended. */
    void onTransaction() {
        shared.change(fetcher -> {
            if (inTransaction.isEmpty() || isDue(fetcher)) {
                store(inTransaction, true);
                inTransaction = take(fetcher);
            }
        });
    }

    private boolean isDue(Fetcher fetcher) {
        return stored.isDone()
                && System.nanoTime() - takenNs >= INTERVAL_NS + INTERVAL_NS_PER_ENTRY * fetcher.scans.progressEntries();
    }

    private List<ScanCheckpoint> take(Fetcher fetcher) {
        takenNs = System.nanoTime();
        return fetcher.scans.topics().stream()
                .filter(topic -> topic.exclusive && topic.used)
                .map(ScanCheckpoint::take)
                .toList();
    }

    /** @param verify whether a producer commits the offsets, so that only the coordinator knows the outcome */
    private CompletableFuture<Void> store(List<ScanCheckpoint> checkpoints, boolean verify) {
        for (ScanCheckpoint checkpoint : checkpoints) {
            stored = order.exclusively(() -> parts.commits
                            .scanned
                            .confirmed()
                            .thenCompose(nothing -> verify ? verify(checkpoint) : CommitOrder.done())
                            .thenCompose(nothing -> store(checkpoint)))
                    .exceptionally(failure -> {
                        log.debug(
                                "resume points were not stored topic={} cause={}",
                                checkpoint.topic.assigned.name,
                                failure.toString());
                        shared.change(fetcher -> checkpoint.topic.checkpoints.remove(checkpoint));
                        return null;
                    });
        }
        return stored;
    }

    private CompletableFuture<Void> verify(ScanCheckpoint checkpoint) {
        ScannedTopic topic = checkpoint.topic;
        return member().committed(shared.get(fetcher -> topic.named(checkpoint.unconfirmed())), false)
                .thenAccept(offsets -> shared.change(fetcher ->
                        offsets.forEach((name, at) -> topic.progress.confirm(topic.keyOf(name), at.offset()))));
    }

    private CompletableFuture<Void> store(ScanCheckpoint checkpoint) {
        List<ResumePoint> points = shared.get(fetcher -> checkpoint.complete());
        RangeSet covered = points.stream().map(ResumePoint::partitions).reduce(RangeSet.EMPTY, RangeSet::union);
        return replace(checkpoint.topic, covered, points);
    }

    private CompletableFuture<Void> replace(ScannedTopic topic, RangeSet partitions, List<ResumePoint> points) {
        return partitions.isEmpty()
                ? CommitOrder.done()
                : member().resumePoints(id(topic), partitions, true, points).thenRun(() -> {});
    }

    /** Removes the points that a commit is about to make untrue. Must run within an operation of the {@link CommitOrder}. */
    CompletableFuture<Void> removeRewound() {
        return removeRewound(System.nanoTime() + parts.config.apiTimeout().toNanos());
    }

    private CompletableFuture<Void> removeRewound(long deadlineNs) {
        ScannedTopic topic = shared.get(fetcher -> fetcher.scans.topics().stream()
                .filter(one -> one.rewound)
                .findAny()
                .orElse(null));
        if (topic == null) {
            return CommitOrder.done();
        }
        return replace(topic, shared.get(fetcher -> topic.partitions()), List.of())
                .thenRun(() -> shared.change(fetcher -> topic.rewound = false))
                .exceptionallyCompose(failure -> backOff(Failures.ofRequest(failure), deadlineNs))
                .thenCompose(nothing -> removeRewound(deadlineNs));
    }

    private CompletableFuture<Void> backOff(RuntimeException reason, long deadlineNs) {
        if (ScanErrors.concernsApplication(reason)) {
            throw reason;
        }
        if (System.nanoTime() - deadlineNs >= 0) {
            throw new TimeoutException("the coordinator did not accept the lower offsets in time", reason);
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        parts.cluster.schedule(parts.config.client().retryBackoffMax().toNanos() / 4, () -> waited.complete(null));
        return waited;
    }
}
