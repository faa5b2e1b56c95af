package io.braid.broker;

import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.log.state.StateBudget;

/** Resizes the state cache to the heap that the other kinds of state leave. */
record StateCacheShare(HeapShares heap, StateBudget cache, OpenTransactionLimit transactions) {
    private static final long INTERVAL_MS = 250;

    void schedule(Scheduler scheduler) {
        heap.track(HeapShares.Kind.CACHE, transactions::requiredBudgetBytes);
        heap.trackCached(cache::usedBytes);
        resize();
        scheduler.every(INTERVAL_MS, this::resize);
    }

    private void resize() {
        cache.limitTo(heap.limit(HeapShares.Kind.CACHE));
        transactions.onBudget(heap.pinnedCacheLimit());
    }
}
