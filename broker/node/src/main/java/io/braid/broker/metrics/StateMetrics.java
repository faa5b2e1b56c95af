package io.braid.broker.metrics;

import io.braid.broker.keys.KeyIndexer;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.log.state.StateBudget;
import java.util.function.Supplier;

/** Metrics for the cache of the state on disk, and for the writes that its budget delays or rejects. */
public final class StateMetrics {
    private final Meters meters;

    StateMetrics(Meters meters) {

        this.meters = meters;
    }

    /** Registers the meters of a broker. Call once. */
    public void bind(StateBudget budget, StateCounters counters, OpenTransactionLimit transactions) {
        meters.gauge(Metric.STATE_BUDGET, budget::limitBytes);
        meters.gauge(Metric.STATE_USED, budget::usedBytes);
        meters.gauge(Metric.STATE_UNFLUSHED, budget::unflushedBytes);
        meters.counter(Metric.STATE_LOADS, budget::loads);
        meters.counter(Metric.STATE_PARKED, counters.parkedForLoad()::sum, "load");
        meters.counter(Metric.STATE_PARKED, counters.parkedForFlush()::sum, "flush");
        meters.counter(Metric.STATE_REJECTIONS, counters.rejectedForFlush()::sum, "flush");
        meters.counter(Metric.STATE_REJECTIONS, transactions::rejections, "transactions");
        meters.counter(Metric.STATE_DEFERRED_FETCHES, counters.deferredFetches()::sum);
        meters.counter(Metric.STATE_REBUILDS, counters.rebuilds()::sum);
        meters.counter(Metric.SHARD_DEFECTS, counters.defects()::sum);
        meters.gauge(Metric.OPEN_TRANSACTIONS_LIMIT, transactions::limit);
    }

    /** Registers the meters of a broker's key indexes. Call once. */
    public void bindKeyIndexes(Supplier<KeyIndexer.Totals> totals) {
        meters.gauge(Metric.KEY_INDEX_ENTRIES, () -> totals.get().entries());
        meters.gauge(Metric.KEY_INDEX_BYTES, () -> totals.get().sizeBytes());
        meters.gauge(Metric.KEY_INDEX_RUNS, () -> totals.get().runs());
        meters.gauge(Metric.KEY_INDEX_BUILDING, () -> totals.get().building());
        meters.gauge(Metric.KEY_INDEX_BUILD_PERCENT, () -> totals.get().buildPercent());
        meters.gauge(Metric.KEY_INDEX_FAILING, () -> totals.get().failing());
    }
}
