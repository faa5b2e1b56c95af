package io.braid.broker.fetch;

import io.braid.protocol.network.SharedBudget;

/**
 * What a fetch may take of this broker.
 *
 * @param maxResponseBytes records in one answer (fetch.max.bytes); a first batch larger than that still goes out
 * @param sessionSlots incremental sessions of all connections (max.incremental.fetch.session.cache.slots)
 * @param sessionHeap the heap of their partitions (fetch.session.heap.percent)
 * @param maxWaitMs longest wait for new data
 * @param maxHeldBytes records in memory that are not sent yet, of all connections (fetch.inflight.max.bytes); beyond it
 *     answers get small
 */
public record FetchLimits(
        int maxResponseBytes, SharedBudget sessionSlots, SharedBudget sessionHeap, int maxWaitMs, long maxHeldBytes) {}
