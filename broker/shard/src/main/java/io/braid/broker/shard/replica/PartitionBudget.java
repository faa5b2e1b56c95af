package io.braid.broker.shard.replica;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of partitions that hold data on this broker, because each uses heap. Only a client's first batch
 * for a partition is checked; recovery and replication never are. Thread-safe.
 */
public final class PartitionBudget {
    /**
     * The estimated heap usage of a partition: its entries in the partition table, in hash tables, and in the index of
     * the active segment.
     */
    private static final int PARTITION_BYTES = 100;

    private final AtomicLong partitions = new AtomicLong();
    private volatile long maxPartitions = Long.MAX_VALUE;

    public void limitTo(long bytes) {
        maxPartitions = bytes / PARTITION_BYTES;
    }

    public long usedBytes() {
        return partitions.get() * PARTITION_BYTES;
    }

    /** Replaces the running count, which misses replicated and deleted partitions, with a recount over all shards. */
    public void counted(long count) {
        partitions.set(count);
    }

    /** Counts one more partition, or returns false if there is no room for it. */
    boolean tryAdd() {
        return partitions.getAndUpdate(count -> count < maxPartitions ? count + 1 : count) < maxPartitions;
    }

    String rejection() {
        return "this broker has reached its limit of " + maxPartitions
                + " partitions with data (partition.state.max.heap.percent or"
                + " state.max.heap.percent); delete topics, add brokers, or increase the heap";
    }
}
