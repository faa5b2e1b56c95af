package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.NodeGauges;
import io.braid.broker.shard.Shards;
import io.braid.log.SharedLog;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Totals across all shards, computed periodically on the shard threads and exposed as gauges. Thread-safe. */
final class ShardTotals implements Component {
    private static final long INTERVAL_MS = 5000;

    private final Shards shards;
    private final NodeGauges gauges;
    private final AtomicLong logBytes = new AtomicLong();
    private final AtomicLong partitions = new AtomicLong();
    private final AtomicLong tableBytes = new AtomicLong();
    private final AtomicLong openTransactions = new AtomicLong();
    private final AtomicLong heldBack = new AtomicLong();
    private final AtomicBoolean refreshing = new AtomicBoolean();

    ShardTotals(Shards shards, NodeGauges gauges) {
        this.shards = shards;
        this.gauges = gauges;
    }

    @Override
    public void monitor(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this::refresh);
        gauges.bind(NodeGauges.Level.LOG_BYTES, logBytes::get);
        gauges.bind(NodeGauges.Level.PARTITIONS, partitions::get);
        gauges.bind(NodeGauges.Level.OPEN_TRANSACTIONS, openTransactions::get);
        gauges.bind(NodeGauges.Level.RECORDS_HELD_BACK, heldBack::get);
        gauges.bind(
                NodeGauges.Level.PARTITION_HEAP_BYTES,
                () -> partitions.get() == 0 ? 0 : tableBytes.get() / partitions.get());
    }

    private static long heldBack(SharedLog log) {
        long[] most = {0};
        log.transactions()
                .forEachOpen((row, producerId, epoch, firstOffset) ->
                        most[0] = Math.max(most[0], log.partitions().nextOffset(row) - firstOffset));
        return most[0];
    }

    /** Queries every shard. The totals are updated asynchronously. */
    private void refresh() {
        if (refreshing.getAndSet(true)) {
            return; // Queries must not accumulate for a stalled shard thread.
        }
        shards.total(log -> log.sizeBytes(), logBytes::set);
        shards.total(log -> log.partitions().size(), partitions::set);
        shards.total(log -> log.partitions().heapBytes() + log.producers().heapBytes(), tableBytes::set);
        shards.total(log -> log.transactions().openCount(), openTransactions::set);
        shards.fold(ShardTotals::heldBack, Math::max, most -> {
            heldBack.set(most);
            refreshing.set(false);
        });
    }
}
