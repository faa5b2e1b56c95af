package io.braid.broker.queue;

import io.braid.broker.queue.core.TopicIo;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.RangeSnapshot;
import io.braid.image.TopicImage;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.TopicRanges;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.scan.RangeSet;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Reads the offsets of all partitions that a topic has in a shard, without caching their rows. Thread-safe. */
final class TopicSurveys {
    private static final long STORE_WAIT_MS = 5_000;

    /** Finds the start offset of a partition. May block. */
    interface Starts {
        long find(TopicImage topic, int partition, PartitionSnapshot snapshot) throws IOException;
    }

    private final QueueService.Node node;
    private final ConcurrencyLimiter limit;

    /** @param atATime the number of concurrent surveys, each of which holds a copy of its shard's open transactions */
    TopicSurveys(QueueService.Node node, int atATime) {
        this.node = node;
        limit = new ConcurrencyLimiter(atATime);
    }

    /** Surveys a topic from its log start offsets. Fails with NOT_LEADER_OR_FOLLOWER for any cause that a retry resolves. */
    CompletableFuture<TopicIo.Survey> survey(int shardId, Uuid topicId) {
        return survey(shardId, topicId, () -> {}, (topic, partition, snapshot) -> snapshot.logStartOffset());
    }

    /**
     * Surveys a topic with other start offsets. A survey that is canceled while it waits does not run.
     *
     * @param onSnapshot runs on the shard thread at the moment that the survey describes
     */
    CompletableFuture<TopicIo.Survey> survey(int shardId, Uuid topicId, Runnable onSnapshot, Starts starts) {
        return limit.submit(() -> start(shardId, topicId, onSnapshot, starts));
    }

    private CompletableFuture<TopicIo.Survey> start(int shardId, Uuid topicId, Runnable onSnapshot, Starts starts) {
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
                                onSnapshot.run();
                                // The topic may have grown since this image.
                                taken.complete(snapshots.range(
                                        new TopicRanges(topicId, RangeSet.range(0, PartitionKey.FIRST_MOVED))));
                            }
                        },
                        () -> failForNow(taken));
        return taken.thenCompose(snapshot -> {
            CompletableFuture<TopicIo.Survey> result = new CompletableFuture<>();
            try {
                node.readers().execute(() -> read(topic, snapshot, starts, result));
            } catch (RejectedExecutionException e) {
                failForNow(result);
            }
            return result;
        });
    }

    private void read(
            TopicImage topic, RangeSnapshot partitions, Starts starts, CompletableFuture<TopicIo.Survey> result) {
        try {
            TopicIo.Survey survey = new TopicIo.Survey();
            partitions.forEach((partition, snapshot) ->
                    survey.add(partition, starts.find(topic, partition, snapshot), snapshot.highWatermark()));
            result.complete(survey);
        } catch (NotCachedException e) {
            if (!node.shards().remoteScans().tryRun(STORE_WAIT_MS, () -> read(topic, partitions, starts, result))) {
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
