package io.braid.broker;

import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.shard.PartitionSnapshot;
import io.braid.broker.shard.Shards;
import io.braid.broker.view.ViewReader;
import io.braid.broker.view.ViewedLog;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the high watermarks of the partitions that this broker leads, on the shards' threads. The high watermark of
 * a view topic can only be found by reading the log, so a dedicated thread measures those. Thread-safe.
 */
final class LedHighWatermarks implements HighWatermarks {
    private static final Logger LOG = LoggerFactory.getLogger(LedHighWatermarks.class);

    /**
     * A view that is not measured within this time is reported as unknown, so that the peer's request does not time
     * out.
     */
    private static final long VIEWS_TIMEOUT_MS = 4000;

    private static final int MAX_QUEUED_REQUESTS = 256;

    /** A partition of a view and its index in the request. */
    private record View(int index, ViewedLog log, long shardHighWatermark) {}

    private final Supplier<ClusterImage> image;
    private final Shards shards;

    /**
     * Measures views. Its thread exits when idle, so it needs no shutdown. If the queue is full, the task is discarded
     * and its views are reported as unknown after the timeout.
     */
    private final Executor counter = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED_REQUESTS),
            task -> {
                Thread thread = new Thread(task, "braid-view-lag");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    LedHighWatermarks(Supplier<ClusterImage> image, Shards shards) {
        this.image = image;
        this.shards = shards;
    }

    /** Returns this broker's high watermarks, regardless of {@code brokerId}. */
    @Override
    public CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions) {
        ClusterImage now = image.get();
        AtomicReferenceArray<PartitionEnd> found = new AtomicReferenceArray<>(partitions.size());
        Map<Integer, List<Integer>> byShard = new HashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            found.set(i, PartitionEnd.UNKNOWN);
            int partition = partitions.get(i).partition();
            Optional<TopicImage> topic =
                    now.topic(partitions.get(i).topicId()).filter(known -> partition < known.partitionCount());
            if (topic.isPresent()) {
                byShard.computeIfAbsent(topic.get().shardOf(partition), id -> new ArrayList<>())
                        .add(i);
            }
        }
        Queue<View> views = new ConcurrentLinkedQueue<>();
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        byShard.forEach((shardId, indices) -> reads.add(readShard(shardId, indices, partitions, found, views)));
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenCompose(done -> measure(views, partitions, found))
                .thenApply(done -> IntStream.range(0, partitions.size())
                        .mapToObj(found::get)
                        .toList());
    }

    private CompletableFuture<Void> readShard(
            int shardId,
            List<Integer> indices,
            List<Partition> partitions,
            AtomicReferenceArray<PartitionEnd> found,
            Queue<View> views) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        shards.read(
                shardId,
                (snapshots, removal) -> {
                    for (int i : indices) {
                        Partition of = partitions.get(i);
                        TopicImage topic = image.get().topic(of.topicId()).orElse(null);
                        if (topic == null) {
                            continue;
                        }
                        PartitionSnapshot now =
                                ViewReader.snapshot(shards, image, snapshots, topic, of.partition(), -1);
                        if (now.error() != Errors.NONE || !now.settled()) {
                            continue;
                        }
                        if (now.view().orElse(null) instanceof ViewedLog log) {
                            views.add(new View(i, log, now.highWatermark()));
                        } else {
                            found.set(i, PartitionEnd.at(now.highWatermark()));
                        }
                    }
                },
                () -> done.complete(null));
        return done;
    }

    private CompletableFuture<Void> measure(
            Queue<View> views, List<Partition> partitions, AtomicReferenceArray<PartitionEnd> found) {
        if (views.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        counter.execute(() -> {
            for (View view = views.poll(); view != null && !done.isDone(); view = views.poll()) {
                found.set(view.index(), measure(view, partitions.get(view.index())));
            }
            done.complete(null);
        });
        return done.completeOnTimeout(null, VIEWS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static PartitionEnd measure(View view, Partition partition) {
        try {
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
