package io.braid.broker.fetch;

import io.braid.protocol.network.SharedBudget;

/**
 * The broker's limits for fetches.
 *
 * @param maxResponseBytes the maximum size of the records in a response (fetch.max.bytes); a larger first batch is
 *     still returned
 * @param sessionSlots limits the number of incremental sessions across all connections
 *     (max.incremental.fetch.session.cache.slots)
 * @param sessionHeap limits the heap usage of the sessions' partitions (fetch.session.heap.percent)
 * @param maxWaitMs the longest wait for new data
 * @param maxHeldBytes limits the size of unsent records in memory across all connections
 *     (fetch.inflight.max.bytes); above this limit, responses become small
 */
public record FetchLimits(
        int maxResponseBytes, SharedBudget sessionSlots, SharedBudget sessionHeap, int maxWaitMs, long maxHeldBytes) {}
