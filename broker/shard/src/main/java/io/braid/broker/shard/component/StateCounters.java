package io.braid.broker.shard.component;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts how often the state of partitions, which is on disk, has delayed or prevented writes. Thread-safe.
 *
 * @param parkedForLoad the batches that waited for a reader thread to load rows
 * @param parkedForFlush the batches that waited for a flush
 * @param rejectedForFlush the batches that were rejected after waiting too long for a flush
 * @param deferredFetches the leaders' responses whose entries a follower dropped to wait for a flush
 * @param rebuilds the times that a shard was reopened because its state was corrupt
 * @param defects the times that an unexpected exception took a shard offline
 */
public record StateCounters(
        LongAdder parkedForLoad,
        LongAdder parkedForFlush,
        LongAdder rejectedForFlush,
        LongAdder deferredFetches,
        LongAdder rebuilds,
        LongAdder defects) {

    public StateCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
