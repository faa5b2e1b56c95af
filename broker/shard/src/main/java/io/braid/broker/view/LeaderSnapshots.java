package io.braid.broker.view;

import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Takes the leader's snapshot of a client's partition, whether its topic stores records or is a view. Thread-safe. */
public record LeaderSnapshots(Shards shards, Supplier<ClusterImage> image) {
    /**
     * Passes the snapshot for a one-off read to a receiver, now or when {@code cold} is loaded. Must be called on the thread
     * of the partition's shard.
     *
     * @param clientLeaderEpoch the client's leader epoch, or -1 if it sent none
     */
    public void take(
            ShardSnapshots shard,
            TopicImage topic,
            ResolvedPartition partition,
            int clientLeaderEpoch,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        Optional<ViewImage> view = topic.asView();
        if (view.isPresent()) {
            ViewReader reader = new ViewReader(shards.runtime(), shards, image, new TopicNames(0), view.get(), false);
            receiver.accept(shard.sharedLog(partition.topicId(), clientLeaderEpoch, 0, reader::at, null));
        } else {
            partition.takeStored(shard, clientLeaderEpoch, false, null, cold, receiver);
        }
    }

    /** Starts an empty batch of lookups. */
    public Batch batch() {
        return new Batch(this);
    }

    /** A partition and its index in the request. */
    private static final class Wanted extends ResolvedPartition {
        final int index;
        final TopicImage topic;

        Wanted(int index, TopicImage topic, Uuid topicId, int partition) {
            super(partition);
            resolve(topic, topicId);
            this.index = index;
            this.topic = topic;
        }
    }

    /** The lookups of one request. Used once. */
    public static final class Batch {
        private final LeaderSnapshots leader;
        private final ClusterImage image;
        private final PartitionReads<Wanted> reads = new PartitionReads<>();

        private Batch(LeaderSnapshots leader) {
            this.leader = leader;
            this.image = leader.image.get();
        }

        /** Adds a partition, unless it does not exist. */
        public void add(int index, Uuid topicId, int partition) {
            TopicImage topic = image.topic(topicId).orElse(null);
            if (topic != null && partition < topic.partitionCount()) {
                Wanted wanted = new Wanted(index, topic, topicId, partition);
                reads.add(wanted.shardId(), wanted);
            }
        }

        /**
         * Passes the snapshot and index of each partition whose settled leader is this broker to a receiver, on any thread.
         *
         * @param readers reads the state of partitions that are not cached
         */
        public CompletableFuture<Void> forEachSettled(Executor readers, ObjIntConsumer<PartitionSnapshot> receiver) {
            CompletableFuture<Void> captured = reads.capture(
                    leader.shards,
                    (shard, one, cold) -> leader.take(shard, one.topic, one, -1, cold, snapshot -> {
                        if (snapshot.error() == Errors.NONE && snapshot.settled()) {
                            receiver.accept(snapshot, one.index);
                        }
                    }));
            return captured.thenRunAsync(reads::loadCold, readers);
        }
    }
}
