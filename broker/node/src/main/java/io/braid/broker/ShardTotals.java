package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.shard.Shards;
import io.braid.log.SharedLog;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** Totals across all shards, computed periodically on the shard threads and exposed as gauges. Thread-safe. */
final class ShardTotals implements Component {
    private static final long INTERVAL_MS = 5000;

    private final Shards shards;
    private final NodeMetrics metrics;
    private final AtomicLong logBytes = new AtomicLong();
    private final AtomicLong partitions = new AtomicLong();
    private final AtomicLong tableBytes = new AtomicLong();
    private final AtomicLong openTransactions = new AtomicLong();
    private final AtomicLong heldBack = new AtomicLong();
    private final AtomicBoolean refreshing = new AtomicBoolean();

    ShardTotals(Shards shards, NodeMetrics metrics) {
        this.shards = shards;
        this.metrics = metrics;
    }

    @Override
    public void monitor(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this::refresh);
        metrics.bind(Metric.LOG_BYTES, logBytes::get);
        metrics.bind(Metric.PARTITIONS, partitions::get);
        metrics.bind(Metric.OPEN_TRANSACTIONS, openTransactions::get);
        metrics.bind(Metric.RECORDS_HELD_BACK, heldBack::get);
        metrics.bind(Metric.PARTITION_HEAP, () -> partitions.get() == 0 ? 0 : tableBytes.get() / partitions.get());
    }

    private static long heldBack(SharedLog log) {
        long[] most = {0};
        log.transactions()
                .forEachOpen((row, producerId, epoch, firstOffset) ->
                        most[0] = Math.max(most[0], log.partitions().nextOffset(row) - firstOffset));
        return most[0];
    }

    private void sum(ToLongFunction<SharedLog> value, AtomicLong total) {
        var unused = shards.fold(value, Long::sum).thenAccept(total::set);
    }

    /** Queries every shard. The totals are updated asynchronously. */
    private void refresh() {
        if (refreshing.getAndSet(true)) {
            return; // Queries must not accumulate for a stalled shard thread.
        }
        sum(log -> log.sizeBytes(), logBytes);
        sum(log -> log.partitions().size(), partitions);
        sum(log -> log.partitions().heapBytes() + log.producers().heapBytes(), tableBytes);
        sum(log -> log.transactions().openCount(), openTransactions);
        var unused = shards.fold(ShardTotals::heldBack, Math::max).thenAccept(most -> {
            heldBack.set(most);
            refreshing.set(false);
        });
    }
}
