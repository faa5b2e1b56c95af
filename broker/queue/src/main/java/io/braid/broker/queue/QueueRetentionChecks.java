package io.braid.broker.queue;

import io.braid.broker.queue.core.QueueCore;
import io.braid.broker.queue.core.RetentionCheck;
import io.braid.broker.queue.read.RetentionReader;
import io.braid.broker.share.QueueId;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the queues that may have unfinished records with their logs, because no event announces a deletion. Thread-safe. */
final class QueueRetentionChecks {
    static final long INTERVAL_MS = 2000;

    /** A round is followed by a pause of this many times its duration, which bounds its share of the threads. */
    private static final int PAUSE_FACTOR = 10;

    private static final long MAX_PAUSE_MS = 300_000;
    private static final int QUEUES_PER_STEP = 16;
    private static final Logger LOG = LoggerFactory.getLogger(QueueRetentionChecks.class);

    /** Runs operations on the shards' threads. */
    interface Cores {
        <T> CompletableFuture<T> call(int shardId, Function<QueueCore, T> operation);
    }

    private final QueueService.Node node;
    private final QueueReads reads;
    private final Cores cores;
    private final AtomicLong round = new AtomicLong();

    /** The maximum while a round is running. */
    private volatile long nextRoundMs;

    QueueRetentionChecks(QueueService.Node node, QueueReads reads, Cores cores) {
        this.node = node;
        this.reads = reads;
        this.cores = cores;
    }

    /** Starts a round over some shards if one is due. Called by one thread. */
    void poll(Supplier<List<Integer>> shardIds) {
        long startMs = node.nowMs();
        if (startMs < nextRoundMs) {
            return;
        }
        nextRoundMs = Long.MAX_VALUE;
        round.incrementAndGet();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (int shardId : shardIds.get()) {
            done = done.thenCompose(any -> check(shardId, QueueCore::mayLoseRecords, false))
                    .exceptionally(QueueRetentionChecks::skip);
        }
        var unused = done.thenRun(() -> {
            long nowMs = node.nowMs();
            nextRoundMs = nowMs + Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (nowMs - startMs));
        });
    }

    /** Makes a group's queues forget the dead letters whose records are deleted, so that a redrive does not count them. */
    CompletableFuture<Void> beforeRedrive(int shardId, String group, Set<Uuid> topics) {
        return check(shardId, core -> core.withDeadLetters(group, topics), true);
    }

    /** Shows the queues of views which records were already deleted at their reset, so that they count all later deletions. */
    CompletableFuture<Void> afterReset(int shardId, Set<QueueId> ids) {
        List<QueueId> ofViews = ids.stream()
                .filter(id -> node.image()
                        .get()
                        .topic(id.topicId())
                        .filter(TopicImage::isView)
                        .isPresent())
                .toList();
        return ofViews.isEmpty() ? CompletableFuture.completedFuture(null) : check(shardId, core -> ofViews, false);
    }

    private CompletableFuture<Void> check(int shardId, Function<QueueCore, List<QueueId>> selection, boolean redrive) {
        return cores.call(shardId, selection).thenCompose(ids -> {
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (int from = 0; from < ids.size(); from += QUEUES_PER_STEP) {
                List<QueueId> some = ids.subList(from, Math.min(ids.size(), from + QUEUES_PER_STEP));
                done = done.thenCompose(
                                any -> cores.call(shardId, core -> core.retentionChecks(some, round.get(), redrive)))
                        .thenCompose(checks -> run(shardId, checks, redrive));
            }
            return done;
        });
    }

    private CompletableFuture<Void> run(int shardId, List<RetentionCheck> checks, boolean redrive) {
        List<Consumer<QueueCore>> updates = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (RetentionCheck check : checks) {
            done = done.thenCompose(any -> reads.read(
                            QueueReads.Request.of(check.id(), check.lowestOffset(), false),
                            (log, mayBlock) -> new RetentionReader(log, check, node::retentionOf).run(node.nowMs())))
                    .thenAccept(result -> updates.add(core -> core.onChecked(check, result, redrive)));
            done = redrive ? done : done.exceptionally(QueueRetentionChecks::skip);
        }
        return done.thenCompose(any -> cores.call(shardId, core -> {
                    updates.forEach(update -> update.accept(core));
                    return updates.size();
                }))
                .thenAccept(count -> {});
    }

    /** The next round repeats a failed check, and the queue's own reads report an unreadable log. */
    private static Void skip(Throwable failure) {
        LOG.debug("event=queue_retention_check_failed", failure);
        return null;
    }
}
