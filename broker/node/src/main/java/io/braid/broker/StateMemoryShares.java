package io.braid.broker;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.Shards;
import io.braid.protocol.network.SharedBudget;

/** Reports the heap usage of each kind of state to {@link StateMemory}, and applies the resulting limits. */
record StateMemoryShares(
        StateMemory state, MetadataSource metadata, Shards shards, ShardTotals totals, NodeHandlers handlers) {
    private static final long INTERVAL_MS = 1000;

    void schedule(Scheduler scheduler) {
        shards.partitionBudget().limitTo(state.limit(StateMemory.Kind.PARTITIONS));
        scheduler.every(INTERVAL_MS, this::update);
    }

    private void update() {
        SharedBudget sessions = handlers.clients().sessionHeap();
        state.report(StateMemory.Kind.METADATA, metadata.image().footprint());
        state.report(StateMemory.Kind.PARTITIONS, shards.partitionBudget().usedBytes());
        state.report(StateMemory.Kind.PRODUCERS, totals.producerBytes());
        state.report(StateMemory.Kind.COORDINATORS, handlers.coordinatorMemory().usedBytes());
        state.report(StateMemory.Kind.FETCH_SESSIONS, sessions.used());
        shards.partitionBudget().limitTo(state.limit(StateMemory.Kind.PARTITIONS));
        handlers.coordinatorMemory().limitTo(state.limit(StateMemory.Kind.COORDINATORS));
        sessions.limitTo(state.limit(StateMemory.Kind.FETCH_SESSIONS));
    }
}
