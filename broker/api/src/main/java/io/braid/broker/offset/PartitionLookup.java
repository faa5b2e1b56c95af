package io.braid.broker.offset;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.view.LeaderSnapshots;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Resolves partitions by topic name, snapshots their state on their shards' threads, and continues on a reader thread,
 * which may block on disk I/O. Thread-safe.
 *
 * @param readers the threads that may read from the disk
 */
public record PartitionLookup(Shards shards, MetadataSource metadata, Authorizer authorizer, Executor readers) {
    /** One partition of a request. Owned by the request and filled in by the lookup. */
    static final class RequestedPartition<T> extends ResolvedPartition {
        final String topic;
        final int currentLeaderEpoch;
        /** The API-specific request data for the partition. */
        final T request;

        Errors error = Errors.NONE;
        long archivedLsn = -1;
        /** Null unless {@link #error} is NONE. */
        TopicImage found;
        /** Null unless {@link #error} is NONE. */
        PartitionSnapshot snapshot;

        RequestedPartition(String topic, int partition, int currentLeaderEpoch, T request) {
            super(partition);
            this.topic = topic;
            this.currentLeaderEpoch = currentLeaderEpoch;
            this.request = request;
        }
    }

    /** Sets each partition's shard or error, and returns the image that it used. Callable from any thread. */
    <T> ClusterImage locate(List<RequestedPartition<T>> requested, Caller caller, AclOperation operation) {
        ClusterImage now = metadata.image();
        for (RequestedPartition<T> a : requested) {
            Optional<TopicImage> topic = now.topic(a.topic);
            if (!authorizer.allowsOnTopic(caller, operation, a.topic)) {
                a.error = Errors.TOPIC_AUTHORIZATION_FAILED;
            } else if (topic.isEmpty()
                    || a.partition() < 0
                    || a.partition() >= topic.get().partitionCount()) {
                a.error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            } else if (now.restores().blocks(topic.get(), a.partition())) {
                a.error = Errors.OFFSET_NOT_AVAILABLE;
            } else {
                a.found = topic.get();
                a.resolve(a.found, a.found.id());
            }
        }
        return now;
    }

    /**
     * Locates the partitions, takes their snapshots as the leader, and runs {@code then} on a reader thread. Callable
     * from any thread.
     */
    <T> void snapshot(List<RequestedPartition<T>> requested, Caller caller, AclOperation operation, Runnable then) {
        snapshot(requested, caller, operation, this::captureAsLeader, then);
    }

    private <T> void captureAsLeader(ShardSnapshots snapshots, RequestedPartition<T> a, ColdPartitions cold) {
        a.archivedLsn = a.found.isView() ? -1 : snapshots.archivedLsn();
        LeaderSnapshots leader = new LeaderSnapshots(shards, metadata::image);
        leader.take(snapshots, a.found, a, a.currentLeaderEpoch, cold, now -> a.snapshot = now);
    }

    /** Like the other overload, but {@code taking} captures the state, which must include the snapshot. */
    <T> void snapshot(
            List<RequestedPartition<T>> requested,
            Caller caller,
            AclOperation operation,
            PartitionReads.Capture<RequestedPartition<T>> taking,
            Runnable then) {
        ClusterImage located = locate(requested, caller, operation);
        if (isAhead(requested, located)) {
            var unused = metadata.awaitImage(image -> !isAhead(requested, image), LeaderEpochs.MAX_WAIT_MS)
                    .thenRun(() -> {
                        locate(requested, caller, operation); // the newer epoch may be due to a move
                        takeSnapshots(requested, taking, then);
                    });
        } else {
            takeSnapshots(requested, taking, then);
        }
    }

    private static boolean isAhead(List<? extends RequestedPartition<?>> requested, ClusterImage image) {
        return requested.stream()
                .anyMatch(a -> a.error == Errors.NONE
                        && LeaderEpochs.isAhead(a.currentLeaderEpoch, image, a.topicId(), a.partition()));
    }

    private <T> void takeSnapshots(
            List<RequestedPartition<T>> requested,
            PartitionReads.Capture<RequestedPartition<T>> taking,
            Runnable then) {
        PartitionReads<RequestedPartition<T>> reads = new PartitionReads<>();
        for (RequestedPartition<T> a : requested) {
            if (a.error == Errors.NONE) {
                reads.add(a.shardId(), a);
            }
        }
        if (reads.isEmpty()) {
            then.run();
            return;
        }
        reads.start(
                shards,
                false,
                taking,
                () -> readers.execute(() -> {
                    reads.loadCold();
                    requested.forEach(PartitionLookup::settle);
                    then.run();
                }));
    }

    /**
     * Applies a lookup to each partition, and returns the results in the order of the request. The lookups run in key
     * order, so that consecutive ones share index pages.
     */
    static <T, R> List<R> map(List<RequestedPartition<T>> requested, Function<RequestedPartition<T>, R> lookup) {
        Integer[] order = IntStream.range(0, requested.size()).boxed().toArray(Integer[]::new);
        Arrays.sort(order, (one, other) -> ResolvedPartition.compareByKey(requested.get(one), requested.get(other)));
        List<R> results = new ArrayList<>(Collections.nCopies(order.length, null));
        for (int i : order) {
            results.set(i, lookup.apply(requested.get(i)));
        }
        return results;
    }

    private static void settle(RequestedPartition<?> a) {
        if (a.error == Errors.NONE) {
            a.error = a.snapshot == null ? Errors.NOT_LEADER_OR_FOLLOWER : a.snapshot.error();
        }
    }
}
