package io.braid.broker;

import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.shard.ColdPartitions;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.PartitionSnapshot;
import io.braid.broker.shard.Shards;
import io.braid.broker.view.ViewReader;
import io.braid.broker.view.ViewedLog;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.remote.RemoteWaits;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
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

    /** A partition and its index in the request. */
    private record Wanted(int index, TopicImage topic, int partition) {}

    /** A partition of a view and its index in the request. */
    private record View(int index, ViewedLog log, long shardHighWatermark) {}

    private final Supplier<ClusterImage> image;
    private final Shards shards;
    private final Executor readers;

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

    /** @param readers reads the state of partitions that are not cached */
    LedHighWatermarks(Supplier<ClusterImage> image, Shards shards, Executor readers) {
        this.readers = readers;
        this.image = image;
        this.shards = shards;
    }

    /** Returns this broker's high watermarks, regardless of {@code brokerId}. */
    @Override
    public CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions) {
        ClusterImage now = image.get();
        AtomicReferenceArray<PartitionEnd> found = new AtomicReferenceArray<>(partitions.size());
        PartitionReads<Wanted> reads = new PartitionReads<>();
        for (int i = 0; i < partitions.size(); i++) {
            found.set(i, PartitionEnd.UNKNOWN);
            int partition = partitions.get(i).partition();
            TopicImage topic = now.topic(partitions.get(i).topicId()).orElse(null);
            if (topic != null && partition < topic.partitionCount()) {
                reads.add(topic.shardOf(partition), new Wanted(i, topic, partition));
            }
        }
        Queue<View> views = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> captured = new CompletableFuture<>();
        reads.start(
                shards,
                false,
                (snapshots, one, cold) -> capture(snapshots, one, cold, snapshot -> {
                    if (snapshot.error() != Errors.NONE || !snapshot.settled()) {
                        return;
                    }
                    if (snapshot.view().orElse(null) instanceof ViewedLog log) {
                        views.add(new View(one.index(), log, snapshot.highWatermark()));
                    } else {
                        found.set(one.index(), PartitionEnd.at(snapshot.highWatermark()));
                    }
                }),
                () -> captured.complete(null));
        return captured.thenRunAsync(reads::loadCold, readers)
                .thenCompose(done -> measure(views, partitions, found))
                .thenApply(done -> IntStream.range(0, partitions.size())
                        .mapToObj(found::get)
                        .toList());
    }

    private void capture(
            Shards.Snapshots snapshots, Wanted one, ColdPartitions cold, Consumer<PartitionSnapshot> receiver) {
        if (one.topic().isView()) {
            receiver.accept(ViewReader.snapshot(shards, image, snapshots, one.topic(), -1));
        } else {
            snapshots.take(one.topic().id(), one.topic().storedAs(one.partition()), -1, false, null, cold, receiver);
        }
    }

    private CompletableFuture<Void> measure(
            Queue<View> views, List<Partition> partitions, AtomicReferenceArray<PartitionEnd> found) {
        if (views.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STORE_WAIT_MS);
        counter.execute(() -> {
            for (View view = views.poll(); view != null && !done.isDone(); view = views.poll()) {
                found.set(view.index(), measure(view, partitions.get(view.index()), deadlineNs));
            }
            done.complete(null);
        });
        return done.completeOnTimeout(null, VIEWS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static PartitionEnd measure(View view, Partition partition, long deadlineNs) {
        RemoteWaits waits = RemoteWaits.allow(() -> System.nanoTime() - deadlineNs >= 0);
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
