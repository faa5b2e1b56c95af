package io.braid.broker.queue;

import io.braid.broker.queue.core.TopicIo;
import io.braid.broker.queue.read.QueueLog;
import io.braid.broker.shard.RangeSnapshot;
import io.braid.broker.shard.Shards;
import io.braid.image.TopicImage;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.PartitionKey;
import io.braid.log.read.TopicRanges;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.scan.RangeSet;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Reads the offsets of all partitions that a topic has in a shard, without caching their rows. Thread-safe. */
final class TopicSurveys {
    private static final long STORE_WAIT_MS = 5_000;

    /**
     * The number of surveys that hold a snapshot, and with it a copy of the shard's open transactions. It exceeds the number of reads,
     * because the snapshot determines where a queue with {@code latest} starts.
     */
    private static final int MAX_SNAPSHOTS = 8;

    private final QueueService.Node node;
    private final ConcurrencyLimiter reads;
    private final ConcurrencyLimiter held = new ConcurrencyLimiter(MAX_SNAPSHOTS);

    /** @param reads bounds the reads that run at the same time */
    TopicSurveys(QueueService.Node node, ConcurrencyLimiter reads) {
        this.node = node;
        this.reads = reads;
    }

    /**
     * Surveys a topic. Fails with NOT_LEADER_OR_FOLLOWER for any cause that a retry resolves.
     *
     * @param onSnapshot runs on the shard thread at the moment that the survey describes
     */
    CompletableFuture<TopicIo.Survey> survey(
            int shardId, Uuid topicId, long timestampMs, Consumer<Shards.Snapshots> onSnapshot) {
        return held.submit(() -> start(shardId, topicId, timestampMs, onSnapshot));
    }

    private CompletableFuture<TopicIo.Survey> start(
            int shardId, Uuid topicId, long timestampMs, Consumer<Shards.Snapshots> onSnapshot) {
        TopicImage topic = node.image().get().topic(topicId).orElse(null);
        if (topic == null) {
            return CompletableFuture.completedFuture(new TopicIo.Survey());
        }
        CompletableFuture<RangeSnapshot> taken = new CompletableFuture<>();
        node.shards()
                .read(
                        shardId,
                        (snapshots, removal) -> {
                            if (snapshots.committedLog(Long.MAX_VALUE, null).isPresent()) {
                                onSnapshot.accept(snapshots);
                                // The topic may have grown since this image.
                                taken.complete(snapshots.range(
                                        new TopicRanges(topicId, RangeSet.range(0, PartitionKey.FIRST_MOVED))));
                            }
                        },
                        () -> failForNow(taken));
        return taken.thenCompose(snapshot -> reads.submit(() -> {
            CompletableFuture<TopicIo.Survey> result = new CompletableFuture<>();
            try {
                node.readers().execute(() -> read(topic, snapshot, timestampMs, result));
            } catch (RejectedExecutionException e) {
                failForNow(result);
            }
            return result;
        }));
    }

    private void read(
            TopicImage topic, RangeSnapshot partitions, long timestampMs, CompletableFuture<TopicIo.Survey> result) {
        try {
            TopicIo.Survey survey = new TopicIo.Survey();
            partitions.forEach((partition, snapshot) -> survey.add(
                    partition,
                    QueueLog.of(topic, partition, snapshot, false).findOffset(timestampMs),
                    snapshot.highWatermark()));
            result.complete(survey);
        } catch (NotCachedException e) {
            if (!node.shards()
                    .remoteScans()
                    .tryRun(STORE_WAIT_MS, () -> read(topic, partitions, timestampMs, result))) {
                failForNow(result);
            }
        } catch (SegmentDeletedException | ClosedChannelException | StoreException e) {
            failForNow(result);
        } catch (IOException | RuntimeException | InternalError e) {
            result.completeExceptionally(e);
        }
    }

    private static void failForNow(CompletableFuture<?> result) {
        result.completeExceptionally(Errors.NOT_LEADER_OR_FOLLOWER.exception());
    }
}
