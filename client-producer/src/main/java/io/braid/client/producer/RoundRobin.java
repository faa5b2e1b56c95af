package io.braid.client.producer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Cycles through the partitions of each topic, with a limited number of counters. Thread-safe. */
final class RoundRobin implements Partitioner {
    /** At about 128 bytes each, this many counters use 3% of the heap. */
    private static final long MAX_COUNTERS = Runtime.getRuntime().maxMemory() / 4096;

    private final Map<String, AtomicInteger> counters = new ConcurrentHashMap<>();
    private final long maxCounters;
    private volatile boolean hasForgotten;

    RoundRobin() {
        this(MAX_COUNTERS);
    }

    RoundRobin(long maxCounters) {
        this.maxCounters = maxCounters;
    }

    @Override
    public int partition(String topic, byte[] key, int partitionCount) {
        AtomicInteger counter = counters.get(topic);
        if (counter == null) {
            if (counters.size() >= maxCounters) {
                hasForgotten = true;
                counters.clear();
            }
            // A forgotten topic that always restarted at 0 would never reach its other partitions.
            counter = counters.computeIfAbsent(
                    topic,
                    name -> new AtomicInteger(
                            hasForgotten ? ThreadLocalRandom.current().nextInt(partitionCount) : 0));
        }
        return Math.floorMod(counter.getAndIncrement(), partitionCount);
    }

    int size() {
        return counters.size();
    }
}
