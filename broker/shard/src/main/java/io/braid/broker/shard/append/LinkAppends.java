package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.retention.FollowedDeletions;
import io.braid.log.retention.LogStartAdvance;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds a mirror link's append that deletes records until {@link FollowedDeletions} has marked them. Later appends of
 * links keep their order. Owned by the shard thread.
 */
public final class LinkAppends extends ShardComponent<AppendHost> implements AppendStage {
    /** Copying continues with marks at the log end while a lookup takes longer, as when the object store hangs. */
    public static final long MAX_WAIT_MS = 5_000;

    private final FollowedDeletions deletions;
    private final ArrayDeque<AppendTask> waiting = new ArrayDeque<>(0);

    /** The first waiting task if its marks are requested, or null. */
    private AppendTask marking;

    private CompletableFuture<Void> lookup = CompletableFuture.completedFuture(null);
    private long deadlineMs;

    /** Whether {@link #marking} no longer waits for the lookup. */
    private boolean timedOut;

    LinkAppends(AppendHost host, FollowedDeletions deletions) {
        super(host);
        this.deletions = deletions;
    }

    @Override
    public boolean holds(AppendTask task, long nowMs) {
        if (host.offline() || task.appends().isEmpty() || !task.appends().get(0).isFromLink()) {
            return false;
        }
        waiting.add(task);
        tick(nowMs);
        return true;
    }

    @Override
    public void tick(long nowMs) {
        while (!waiting.isEmpty() && (marking == null || (!timedOut && isOverdue(nowMs)))) {
            AppendTask task = waiting.element();
            List<LogStartAdvance> starts =
                    host.leaderEpoch() < 0 ? List.of() : host.staging().deletionsOf(task.appends());
            if (starts.isEmpty()) {
                marking = null;
                host.appends().resumeAfter(this, waiting.remove(), nowMs);
            } else {
                marking = task;
                var unused = mark(starts, nowMs)
                        .whenComplete(
                                (ignored, failure) -> host.submit(laterMs -> onMarked(task, failure == null, laterMs)));
            }
        }
    }

    private boolean isOverdue(long nowMs) {
        return !lookup.isDone() && nowMs >= deadlineMs;
    }

    private CompletableFuture<Void> mark(List<LogStartAdvance> starts, long nowMs) {
        timedOut = isOverdue(nowMs);
        if (timedOut) {
            return deletions.markLogEnd(starts, "the lookup timed out");
        }
        deadlineMs = nowMs + MAX_WAIT_MS;
        lookup = deletions.mark(starts);
        return lookup;
    }

    @SuppressWarnings("ReferenceEquality") // The task may have timed out or been rejected.
    private void onMarked(AppendTask task, boolean marked, long nowMs) {
        if (marking == task) {
            marking = null;
            if (marked) {
                host.appends().resumeAfter(this, waiting.remove(), nowMs);
            } else {
                rejectAll(Errors.KAFKA_STORAGE_ERROR);
            }
        }
        tick(nowMs);
    }

    @Override
    public void rejectAll(Errors error) {
        marking = null;
        while (!waiting.isEmpty()) {
            AppendTask task = waiting.remove();
            task.fail(error, null);
            task.onDone().run();
        }
    }
}
