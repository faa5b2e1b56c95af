package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Client;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the ETag of a partition's end. It has the leader epoch of the last record, so an election changes it only if other
 * records reuse the offsets. Thread-safe.
 */
public record PartitionEndTags(Client client, TopicImage topic, int partition, Supplier<ClusterImage> images) {
    private static final int EPOCH_VERSION = 4;

    /** An end offset and its ETag, without quotes. */
    public record End(long offset, String tag) {}

    /** Returns the end that a {@code read_committed} consumer sees. */
    public CompletableFuture<End> current() {
        int epoch = leaderEpoch();
        return new RecordSource(client, topic)
                .offsets(List.of(partition), RecordSource.LATEST)
                .thenCompose(ends -> at(new Position(ends.get(partition), epoch)))
                .thenCompose(end -> leaderEpoch() == epoch ? CompletableFuture.completedFuture(end) : current());
    }

    /**
     * Returns a known end with its ETag.
     *
     * @param seen an offset, and the epoch of the leader that reported it
     */
    public CompletableFuture<End> at(Position seen) {
        TopicTag tag = TopicTag.of(topic, images.get());
        if (!tag.withEpochs() || seen.epoch() <= 0) {
            return CompletableFuture.completedFuture(new End(seen.offset(), tag.text(partition, seen)));
        }
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(topic.name())
                        .setPartitions(List.of(new OffsetForLeaderPartition()
                                .setPartition(partition)
                                .setLeaderEpoch(seen.epoch() - 1))));
        return client.request(request, EPOCH_VERSION, OffsetForLeaderEpochResponseData.class)
                .thenApply(response -> {
                    var earlier =
                            response.topics().find(topic.name()).partitions().get(0);
                    RecordSource.check(topic, partition, Errors.forCode(earlier.errorCode()));
                    int epoch = earlier.endOffset() >= seen.offset() ? earlier.leaderEpoch() : seen.epoch();
                    return new End(seen.offset(), tag.text(partition, new Position(seen.offset(), epoch)));
                });
    }

    private int leaderEpoch() {
        return images.get()
                .shard(topic.shardOf(partition))
                .map(shard -> topic.leaderEpoch(partition, shard.leaderEpoch()))
                .orElse(Position.NO_EPOCH);
    }
}
