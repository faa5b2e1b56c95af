package io.braid.broker.queue;

import io.braid.broker.queue.read.BatchWindows;
import io.braid.broker.queue.read.QueueLog;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.share.QueueId;
import io.braid.broker.view.TopicNames;
import io.braid.broker.view.ViewReader;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/** Takes snapshots of the queues' logs on their shard threads, and runs reads on them. Thread-safe. */
record QueueReads(
        Shards shards, Supplier<ClusterImage> image, TopicNames names, Executor readers, BatchWindows windows) {
    /** A read of one snapshot. It runs again from the start if it needs records from the object store. */
    @FunctionalInterface
    interface Read<T> {
        /** Reads the log. {@code mayBlock} is false on the shard thread. */
        T run(QueueLog log, boolean mayBlock) throws IOException;
    }

    /**
     * The snapshot that a read needs.
     *
     * @param quick whether the read takes only microseconds if its records are in memory, so that it needs no other thread
     * @param watch registered and armed together with the snapshot, or null
     */
    record Request(QueueId id, long fromOffset, boolean committed, boolean quick, LogWatch watch) {
        static Request of(QueueId id, long fromOffset, boolean quick) {
            return new Request(id, fromOffset, false, quick, null);
        }
    }

    /** The time for which a read waits for archived records. */
    private static final long STORE_WAIT_MS = 5_000;

    /** Runs a read. It fails with NOT_LEADER_OR_FOLLOWER for any cause that a retry or a metadata update resolves. */
    <T> CompletableFuture<T> read(Request request, Read<T> read) {
        TopicImage topic = image.get().topic(request.id().topicId()).orElse(null);
        if (topic == null || request.id().partition() < 0) {
            return CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception());
        }
        Attempt<T> attempt = new Attempt<>(request, topic, read);
        shards.read(attempt.shardId(), (snapshots, removal) -> attempt.take(snapshots), attempt::dispatch);
        return attempt.result;
    }

    private final class Attempt<T> extends ResolvedPartition {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final ColdPartitions cold = new ColdPartitions();
        private final Request request;
        private final TopicImage topic;
        private final Read<T> read;
        /** Null if the snapshot is not loaded yet or has failed. */
        private QueueLog log;

        Attempt(Request request, TopicImage topic, Read<T> read) {
            super(topic, request.id().partition());
            this.request = request;
            this.topic = topic;
            this.read = read;
        }

        void take(ShardSnapshots snapshots) {
            if (request.watch() != null) {
                request.watch().arm();
            }
            if (topic.isView()) {
                ViewReader reader = new ViewReader(
                        shards.runtime(), shards, image, names, new ViewImage(topic), request.committed());
                onSnapshot(snapshots.sharedLog(topicId(), -1, request.fromOffset(), reader::at, request.watch()));
            } else {
                takeVisible(snapshots, -1, false, request.watch(), cold, this::onSnapshot);
            }
        }

        /** Until a leader has settled, its high watermark may hide records that the queue has already read. */
        private void onSnapshot(PartitionSnapshot snapshot) {
            if (snapshot.error() == Errors.NONE && snapshot.settled()) {
                log = QueueLog.of(topic, request.id().partition(), snapshot, request.committed());
            }
        }

        void dispatch() {
            if (cold.isEmpty() && (log == null || (request.quick() && log.isHot(request.fromOffset())))) {
                run(false);
                return;
            }
            try {
                readers.execute(() -> run(true));
            } catch (RejectedExecutionException e) {
                cold.discard();
                failForNow();
            }
        }

        private void run(boolean mayBlock) {
            try {
                if (log == null && !cold.isEmpty()) {
                    cold.load();
                }
                if (log == null) {
                    failForNow();
                } else {
                    result.complete(read.run(log, mayBlock));
                }
            } catch (NotCachedException e) {
                if (!shards.remoteScans().tryRun(STORE_WAIT_MS, () -> run(true))) {
                    failForNow(e);
                }
            } catch (SegmentDeletedException | ClosedChannelException | StoreException e) {
                failForNow(e);
            } catch (IOException | RuntimeException | OutOfMemoryError | InternalError e) {
                // The errors mean exhausted direct memory and an unreadable mapped page.
                result.completeExceptionally(e);
            }
        }

        private void failForNow(IOException cause) {
            result.completeExceptionally(new NotLeaderOrFollowerException(cause.getMessage(), cause));
        }

        private void failForNow() {
            result.completeExceptionally(Errors.NOT_LEADER_OR_FOLLOWER.exception());
        }
    }
}
