package io.braid.broker.shard;

import io.braid.log.retention.LogStartAdvance;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a mirror link's append that deletes records until {@link FollowedDeletions} has marked them. Later appends of
 * links keep their order. Owned by the shard thread.
 */
final class LinkAppends extends ShardComponent implements AppendStage {
    private static final Logger LOG = LoggerFactory.getLogger(LinkAppends.class);

    /** Copying continues without marks while a lookup takes longer, as when the object store hangs. */
    static final long MAX_WAIT_MS = 5_000;

    private final FollowedDeletions deletions;
    private final ArrayDeque<AppendTask> waiting = new ArrayDeque<>(0);
    private boolean marking;
    private long deadlineMs;

    LinkAppends(ShardHost host, FollowedDeletions deletions) {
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
        while (!waiting.isEmpty() && (!marking || nowMs >= deadlineMs)) {
            AppendTask task = waiting.element();
            List<LogStartAdvance> starts =
                    host.leaderEpoch() < 0 ? List.of() : host.copies().staging().deletionsOf(task.appends());
            if (starts.isEmpty()) {
                host.appends().resumeAfter(this, waiting.remove(), nowMs);
            } else if (marking) {
                LOG.warn("event=expiry_mark_skipped shard={} reason=\"the lookup timed out\"", host.shardId());
                host.appends().resumeAfter(this, waiting.remove(), nowMs);
            } else {
                marking = true;
                deadlineMs = nowMs + MAX_WAIT_MS;
                var unused = deletions
                        .mark(starts)
                        .whenComplete(
                                (ignored, failure) -> host.submit(laterMs -> onMarked(task, failure == null, laterMs)));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // The task may have timed out or been rejected.
    private void onMarked(AppendTask task, boolean marked, long nowMs) {
        marking = false;
        if (waiting.peek() == task) {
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
        while (!waiting.isEmpty()) {
            AppendTask task = waiting.remove();
            task.fail(error, null);
            task.onDone().run();
        }
    }
}
