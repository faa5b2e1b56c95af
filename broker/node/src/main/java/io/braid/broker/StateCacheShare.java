package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.Metric;
import io.braid.broker.resource.HeapShares;

/** Resizes the state cache to the heap that the other kinds of state leave. */
record StateCacheShare(BrokerContext node) implements Component {
    private static final long INTERVAL_MS = 250;

    @Override
    public void monitor(Scheduler scheduler) {
        node.metrics().bind(Metric.HEAP_POOL_USED, node.heap()::usedBytes);
        node.metrics().bind(Metric.HEAP_POOL_LIMIT, node.heap()::poolBytes);
        node.heap().track(HeapShares.Kind.CACHE, node.shards().transactionLimit()::requiredBudgetBytes);
        node.heap().trackCached(node.logs().stateBudget()::usedBytes);
        resize();
        scheduler.every(INTERVAL_MS, this::resize);
    }

    private void resize() {
        node.logs().stateBudget().limitTo(node.heap().limit(HeapShares.Kind.CACHE));
        node.shards().transactionLimit().onBudget(node.heap().pinnedCacheLimit());
    }
}
