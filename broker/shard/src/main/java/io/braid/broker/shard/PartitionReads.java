package io.braid.broker.shard;

import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.ShardSnapshots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Takes the snapshots of one request's partitions, on any number of shards. The shards handle the cached partitions,
 * and the caller then passes the rest to a reader thread ({@link #loadCold}). Used by one thread at a time.
 *
 * @param <T> the caller's object for one partition
 */
public final class PartitionReads<T> {
    /** Requests the snapshot of one partition. Runs with exclusive access to its shard. */
    @FunctionalInterface
    public interface Capture<T> {
        void capture(ShardSnapshots snapshots, T partition, ColdPartitions cold);
    }

    private record OfShard<T>(List<T> partitions, ColdPartitions cold) {}

    private final Map<Integer, OfShard<T>> byShard = new LinkedHashMap<>();

    public void add(int shardId, T partition) {
        byShard.computeIfAbsent(shardId, id -> new OfShard<>(new ArrayList<>(), new ColdPartitions()))
                .partitions()
                .add(partition);
    }

    public boolean isEmpty() {
        return byShard.isEmpty();
    }

    /**
     * Captures the partitions, except those whose shard is not on this broker or has a full queue.
     *
     * @param inline whether the work is small enough for the calling thread, in case a shard's thread is idle
     * @param onDone runs on any thread, and must lead to a call of {@link #loadCold} or {@link #discardCold} if {@link
     *     #hasCold} is true
     */
    public void start(ShardAccess shards, boolean inline, Capture<T> capture, Runnable onDone) {
        if (byShard.isEmpty()) {
            onDone.run();
            return;
        }
        AtomicInteger left = new AtomicInteger(byShard.size());
        Runnable onShardDone = () -> {
            if (left.decrementAndGet() == 0) {
                onDone.run();
            }
        };
        byShard.forEach((shardId, of) -> {
            if (inline) {
                shards.readInline(shardId, captureAll(of.partitions(), capture, of.cold()), onShardDone);
            } else {
                shards.readInSlices(
                        shardId, of.partitions(), slice -> captureAll(slice, capture, of.cold()), onShardDone);
            }
        });
    }

    /** Like {@link #start} on the shards' threads. The caller must continue with {@link #loadCold}. */
    public CompletableFuture<Void> capture(ShardAccess shards, Capture<T> capture) {
        CompletableFuture<Void> captured = new CompletableFuture<>();
        start(shards, false, capture, () -> captured.complete(null));
        return captured;
    }

    private static <T> Shards.ShardRead captureAll(List<T> partitions, Capture<T> capture, ColdPartitions cold) {
        return (snapshots, removal) -> {
            for (T partition : partitions) {
                capture.capture(snapshots, partition, cold);
            }
        };
    }

    /** Returns whether some snapshots must still be read from disk. */
    public boolean hasCold() {
        for (OfShard<T> of : byShard.values()) {
            if (!of.cold().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Completes the remaining snapshots. Blocks only if {@link #hasCold} is true. */
    public void loadCold() {
        for (OfShard<T> of : byShard.values()) {
            of.cold().load();
        }
    }

    public void discardCold() {
        byShard.values().forEach(of -> of.cold().discard());
    }
}
