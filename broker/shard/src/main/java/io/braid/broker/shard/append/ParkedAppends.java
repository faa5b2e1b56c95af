package io.braid.broker.shard.append;

import io.braid.broker.shard.component.LoadQueue;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.log.table.RowPrefetch;
import java.util.ArrayDeque;
import org.agrona.collections.Int2IntCounterMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * Parks the appends of clients until the shard can apply them without blocking or exceeding the state budget. An append
 * first waits while the shard's flushes are behind, and then while a reader thread loads its partitions and producers.
 * An append whose rows are cached overtakes those that are loading, unless they share a partition.
 *
 * <p>Owned by the shard thread.
 */
final class ParkedAppends extends ShardComponent<AppendHost> implements AppendStage {
    /** The maximum wait for a flush. Clients wait 30 s for a response by default. */
    static final long MAX_FLUSH_WAIT_MS = 10_000;

    private static final String FLUSH_BEHIND = "the broker cannot write the state of partitions to disk as fast as it"
            + " changes; retry, and if this persists, check the disk and the followers, or raise state.cache.heap.percent";

    /** An empty map with more slots than this is reallocated. */
    private static final int KEPT_SLOTS = 1024;

    private record Throttled(AppendTask task, long untilMs) {}

    private final ArrayDeque<Throttled> throttled = new ArrayDeque<>();
    private final LoadQueue<AppendTask> loading;

    /** The number of batches in {@link #loading}, by the hash of their partition. */
    private Int2IntCounterMap loadingPartitions = new Int2IntCounterMap(0);

    ParkedAppends(AppendHost host) {
        super(host);
        this.loading = new LoadQueue<>(host::readRows, this::onLoaded);
    }

    @Override
    public boolean holds(AppendTask task, long nowMs) {
        if (host.offline()) {
            return false;
        }
        if (throttled.isEmpty() && !mustWaitForFlush()) {
            return awaitRows(task, nowMs);
        }
        throttled.add(new Throttled(task, Math.min(task.deadlineMs(), nowMs + MAX_FLUSH_WAIT_MS)));
        context.counters().parkedForFlush().add(task.appends().size());
        return true;
    }

    private boolean mustWaitForFlush() {
        return replica.leads() && log.isFlushBehind();
    }

    /** Returns false if the task may proceed now. */
    private boolean awaitRows(AppendTask task, long nowMs) {
        RowPrefetch rows = log.prefetch();
        if (replica.leads() || replica.electable()) {
            for (PartitionAppend append : task.appends()) {
                rows.add(
                        append.topicId().getMostSignificantBits(),
                        append.topicId().getLeastSignificantBits(),
                        append.partition(),
                        append.producerId());
            }
        }
        rows.tryLoad();
        if (rows.isEmpty() && (loading.isEmpty() || !sharesPartition(task))) {
            return false;
        }
        for (PartitionAppend append : task.appends()) {
            loadingPartitions.incrementAndGet(hash(append));
        }
        context.counters().parkedForLoad().add(task.appends().size());
        loading.add(task, rows, nowMs);
        return true;
    }

    private boolean sharesPartition(AppendTask task) {
        return task.appends().stream().anyMatch(append -> loadingPartitions.containsKey(hash(append)));
    }

    /** A collision only makes an append wait unnecessarily. */
    private static int hash(PartitionAppend append) {
        return append.topicId().hashCode() + append.partition() * 0x9E3779B9;
    }

    private void onLoaded(AppendTask task, long nowMs) {
        forget(task);
        host.appends().resumeAfter(this, task, nowMs);
    }

    private void forget(AppendTask task) {
        for (PartitionAppend append : task.appends()) {
            loadingPartitions.decrementAndGet(hash(append));
        }
        if (loadingPartitions.isEmpty() && loadingPartitions.capacity() > KEPT_SLOTS) {
            loadingPartitions = new Int2IntCounterMap(0);
        }
    }

    /** Releases the appends that wait for a flush if it has caught up. Called after the log's maintenance. */
    void resume(long nowMs) {
        if (!throttled.isEmpty() && !mustWaitForFlush()) {
            while (!throttled.isEmpty()) {
                AppendTask task = throttled.remove().task();
                if (!awaitRows(task, nowMs)) {
                    host.appends().resumeAfter(this, task, nowMs);
                }
            }
        }
    }

    /** Rejects the appends that have waited too long for a flush. */
    @Override
    public void tick(long nowMs) {
        for (int left = throttled.size(); left > 0; left--) {
            Throttled next = throttled.remove();
            if (next.untilMs() > nowMs) {
                throttled.add(next);
            } else {
                context.counters().rejectedForFlush().add(next.task().appends().size());
                next.task().reject(replica, Errors.REQUEST_TIMED_OUT, FLUSH_BEHIND);
            }
        }
    }

    @Override
    public void rejectAll(Errors error) {
        loading.cancel(task -> {
            forget(task);
            task.reject(replica, error, null);
        });
        while (!throttled.isEmpty()) {
            throttled.remove().task().reject(replica, error, null);
        }
    }
}
