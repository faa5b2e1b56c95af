package io.braid.broker.shard;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Location;
import io.braid.log.read.PartitionView;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;

/** Measures the incoming copies and leftovers of moves, whose records their partitions' homes also have. */
final class SpareCopies {
    /** A copy that is not its partition's home. */
    record Copy(Uuid topicId, Location location) {}

    private SpareCopies() {}

    /** Returns the sizes of the spare copies in the shards that a broker leads. Omits those that it cannot read. */
    static CompletableFuture<Map<Copy, Long>> sizes(
            int brokerId, ClusterImage image, Shards shards, Executor background) {
        PartitionReads<Copy> reads = new PartitionReads<>();
        for (TopicImage topic : image.relocatedTopics()) {
            if (topic.relocations().activeCount() > 0) {
                topic.relocations()
                        .forEach(moved -> moved.locations().stream()
                                .filter(at -> !at.equals(moved.home())
                                        && image.shard(at.shardId())
                                                        .orElseThrow()
                                                        .leader()
                                                == brokerId)
                                .forEach(at -> reads.add(at.shardId(), new Copy(topic.id(), at))));
            }
        }
        Map<Copy, Long> sizes = new ConcurrentHashMap<>();
        CompletableFuture<Void> captured = reads.capture(
                shards,
                (snapshots, copy, cold) ->
                        snapshots.takeCopy(copy.topicId(), copy.location().storedAs(), cold, now -> {
                            if (now.view().orElse(null) instanceof PartitionView view) {
                                sizes.put(copy, view.sizeBytes());
                            }
                        }));
        return captured.thenRunAsync(reads::loadCold, background).thenApply(done -> sizes);
    }
}
