package io.braid.broker.shard.retention;

import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.image.ClusterImage;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.PartitionRetention;
import io.braid.log.table.RowPrefetch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the {@link ExpiryMarks} for deletions other than retention: DeleteRecords, mirrored partitions, and the
 * leftovers of moves. The marks precede the deletion in the log, so a failover cannot keep the deletion without them.
 * Owned by the shard thread.
 */
public final class FollowedDeletions extends ShardComponent<ComponentHost> {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedDeletions.class);

    /** A lookup fails if a merge replaces its files. */
    private static final int MAX_ATTEMPTS = 4;

    private record Request(List<LogStartAdvance> deletions, int leaderEpoch, CompletableFuture<Void> done) {}

    /** The request that {@link #markOne} can still extend, or null. */
    private Request collecting;

    private CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);

    private final ExpiryKeys expiryKeys;

    public FollowedDeletions(ComponentHost host, ExpiryKeys expiryKeys) {
        super(host);
        this.expiryKeys = expiryKeys;
    }

    /**
     * Appends the marks for deletions that the caller appends next. The result completes on the shard thread, and fails if
     * the log accepts no entries in this leader epoch.
     */
    public CompletableFuture<Void> mark(List<LogStartAdvance> deletions) {
        Request request = new Request(deletions, host.leaderEpoch(), new CompletableFuture<>());
        host.submit(nowMs -> lookUp(request, 1, nowMs));
        return request.done;
    }

    /** Returns whether a view or scan reads the last record of a deletion. */
    boolean needsMark(Uuid topicId, int partition, long newLogStart) {
        ClusterImage image = context.image();
        return !expiryKeys
                .in(image)
                .including(topicId, partition, newLogStart - 1)
                .isEmpty();
    }

    /** Like {@link #mark}. The deletions that arrive during one lookup share the next. */
    CompletableFuture<Void> markOne(LogStartAdvance deletion) {
        if (collecting == null) {
            Request request = new Request(new ArrayList<>(), host.leaderEpoch(), new CompletableFuture<>());
            collecting = request;
            var unused = previous.whenComplete((done, failure) -> host.submit(nowMs -> {
                collecting = null;
                lookUp(request, 1, nowMs);
            }));
            previous = request.done;
        }
        collecting.deletions.add(deletion);
        return collecting.done;
    }

    private void lookUp(Request request, int attempt, long nowMs) {
        if (!prepare(request, nowMs)) {
            return;
        }
        ClusterImage image = context.image();
        PartitionRetention.View view = log.retentionView();
        context.moveReaders().execute(() -> {
            try {
                List<LogStartAdvance> marks = ExpiryMarks.of(request.deletions, view, expiryKeys.in(image));
                host.submit(laterMs -> load(request, marks, laterMs));
            } catch (IOException | RuntimeException e) {
                host.submit(
                        attempt < MAX_ATTEMPTS
                                ? laterMs -> lookUp(request, attempt + 1, laterMs)
                                : laterMs -> giveUp(request, e.toString(), laterMs));
            }
        });
    }

    /** Like {@link #mark}, but does not locate the records. */
    public CompletableFuture<Void> markLogEnd(List<LogStartAdvance> deletions, String reason) {
        Request request = new Request(deletions, host.leaderEpoch(), new CompletableFuture<>());
        host.submit(nowMs -> giveUp(request, reason, nowMs));
        return request.done;
    }

    /**
     * Marks the end of the log, because unreadable records must expire too. Every reader that lags is then notified, even
     * if it has passed the deleted records.
     */
    private void giveUp(Request request, String reason, long nowMs) {
        if (!prepare(request, nowMs)) {
            return;
        }
        LOG.warn("event=expiry_mark_skipped shard={} reason=\"{}; marking the log end\"", host.shardId(), reason);
        ExpiryMarks.Selections selections = expiryKeys.in(context.image());
        long end = log.entries().offsets().of(log.nextLsn());
        load(request, ExpiryMarks.at(end, request.deletions, selections), nowMs);
    }

    private void load(Request request, List<LogStartAdvance> marks, long nowMs) {
        if (marks.isEmpty()) {
            request.done.complete(null);
        } else if (prepare(request, nowMs)) {
            RowPrefetch rows = prefetch(marks);
            if (rows.isEmpty()) {
                append(request, marks, rows, nowMs);
            } else {
                host.readRows(rows, laterMs -> append(request, marks, rows, laterMs));
            }
        }
    }

    private void append(Request request, List<LogStartAdvance> marks, RowPrefetch rows, long nowMs) {
        if (!prepare(request, nowMs)) {
            return;
        }
        Optional<Exception> failure = host.appendControl(() -> {
            rows.install();
            replica.appendLogStarts(marks, false, nowMs);
        });
        failure.ifPresentOrElse(request.done::completeExceptionally, () -> request.done.complete(null));
    }

    /** Appends the waiting batches. Ends the request and returns false if its leader epoch has ended. */
    private boolean prepare(Request request, long nowMs) {
        host.appendPending(nowMs);
        if (request.leaderEpoch < 0 || host.leaderEpoch() != request.leaderEpoch) {
            request.done.completeExceptionally(new IOException("the shard's leader has changed"));
        }
        return !request.done.isDone();
    }
}
