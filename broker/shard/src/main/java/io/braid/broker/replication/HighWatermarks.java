package io.braid.broker.replication;

import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.PartitionEnd;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Looks up the high watermarks of partitions on this or another broker. Thread-safe and non-blocking. */
@FunctionalInterface
public interface HighWatermarks {
    /**
     * Requests the high watermarks of partitions from the broker that leads them.
     *
     * @return one result per partition, in order, which may be {@link PartitionEnd#UNKNOWN}; fails with an
     *     IOException or a TimeoutException if the broker is unreachable
     */
    CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions);
}
