package io.braid.broker;

import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.shard.Shards;
import io.braid.broker.view.LeaderSnapshots;
import io.braid.broker.view.ViewedLog;
import io.braid.image.ClusterImage;
import io.braid.log.remote.RemoteWaits;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the high watermarks of the partitions that this broker leads. The high watermark of
 * a view topic can only be found by reading the log, so a dedicated thread measures those. Thread-safe.
 */
final class LedHighWatermarks implements HighWatermarks {
    private static final Logger LOG = LoggerFactory.getLogger(LedHighWatermarks.class);

    /**
     * A view that is not measured within this time is reported as unknown, so that the peer's request does not time
     * out.
     */
    private static final long VIEWS_TIMEOUT_MS = 4000;

    /** Leaves time for the views whose records are local. */
    private static final long STORE_WAIT_MS = VIEWS_TIMEOUT_MS / 2;

    private static final int MAX_QUEUED_REQUESTS = 256;

    /** A partition of a view and its index in the request. */
    private record View(int index, ViewedLog log, long shardHighWatermark) {}

    private final Supplier<ClusterImage> image;
    private final Shards shards;
    private final Executor readers;

    /**
     * Measures views. Its thread exits when idle, so it needs no shutdown. If the queue is full, the task is discarded
     * and its views are reported as unknown after the timeout.
     */
    private final Executor counter;

    /** @param readers reads the state of partitions that are not cached */
    LedHighWatermarks(Supplier<ClusterImage> image, Shards shards, Executor readers) {
        this.readers = readers;
        this.image = image;
        this.shards = shards;
        this.counter = NodeRuntime.discarding(
                shards.runtime().pool("braid-view-lag", 1, 1, new LinkedBlockingQueue<>(MAX_QUEUED_REQUESTS)));
    }

    /** Returns this broker's high watermarks, regardless of {@code brokerId}. */
    @Override
    public CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions) {
        AtomicReferenceArray<PartitionEnd> found = new AtomicReferenceArray<>(partitions.size());
        LeaderSnapshots.Batch reads = new LeaderSnapshots(shards, image).batch();
        for (int i = 0; i < partitions.size(); i++) {
            found.set(i, PartitionEnd.UNKNOWN);
            reads.add(i, partitions.get(i).topicId(), partitions.get(i).partition());
        }
        Queue<View> views = new ConcurrentLinkedQueue<>();
        return reads.forEachSettled(readers, (snapshot, index) -> {
                    if (snapshot.view().orElse(null) instanceof ViewedLog log) {
                        views.add(new View(index, log, snapshot.highWatermark()));
                    } else {
                        found.set(index, PartitionEnd.at(snapshot.highWatermark()));
                    }
                })
                .thenCompose(done -> measure(views, partitions, found))
                .thenApply(done -> IntStream.range(0, partitions.size())
                        .mapToObj(found::get)
                        .toList());
    }

    private CompletableFuture<Void> measure(
            Queue<View> views, List<Partition> partitions, AtomicReferenceArray<PartitionEnd> found) {
        if (views.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        long deadlineNs = shards.runtime().nowNs() + TimeUnit.MILLISECONDS.toNanos(STORE_WAIT_MS);
        counter.execute(() -> {
            for (View view = views.poll(); view != null && !done.isDone(); view = views.poll()) {
                found.set(view.index(), measure(view, partitions.get(view.index()), deadlineNs));
            }
            done.complete(null);
        });
        return shards.runtime().completeOnTimeout(done, null, VIEWS_TIMEOUT_MS);
    }

    private PartitionEnd measure(View view, Partition partition, long deadlineNs) {
        RemoteWaits waits = RemoteWaits.allow(() -> shards.runtime().nowNs() - deadlineNs >= 0);
        try (waits) {
            long end = view.log().highWatermark(view.shardHighWatermark());
            return partition.committed() < 0
                    ? PartitionEnd.at(end)
                    : new PartitionEnd(end, view.log().count(partition.committed(), end));
        } catch (IOException e) {
            LOG.debug("event=view_lag_unknown topic={} partition={}", partition.topicId(), partition.partition(), e);
            return PartitionEnd.UNKNOWN;
        }
    }
}
