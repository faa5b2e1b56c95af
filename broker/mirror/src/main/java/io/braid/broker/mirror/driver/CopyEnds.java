package io.braid.broker.mirror.driver;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.sync.Scatter;
import io.braid.broker.peer.CopyEndsRequest;
import io.braid.broker.peer.CopyEndsResponse;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.PeerCalls;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Reads the ends of mirrored partitions from their leaders, and serves such requests for this broker. Thread-safe. */
public record CopyEnds(int nodeId, MetadataSource metadata, Leader shards, PeerCalls peers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long IMAGE_WAIT_MS = 3_000;

    /** Reads the copies in a shard that this broker leads. */
    @FunctionalInterface
    public interface Leader {
        /** Fails unless this broker leads in the shard's epoch. With {@code abort}, first aborts open transactions. */
        CompletableFuture<List<CopyEnd>> read(ShardImage shard, List<Partition> partitions, boolean abort);
    }

    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.COPY_ENDS, CopyEndsRequest.class, this::serve);
    }

    /** Implements {@link PromotionCalls#copyEnds}. */
    CompletableFuture<List<CopyEnd>> read(Uuid linkId, ClusterImage image, List<Partition> partitions, boolean abort) {
        return Scatter.inOrder(
                partitions,
                partition -> image.shardOf(partition.topic(), partition.index()).leader(),
                (leader, some) -> leader == ShardImage.NO_LEADER
                        ? failed(some.get(0).label() + " has no leader here; run braid health")
                        : send(
                                leader,
                                new CopyEndsRequest(
                                        linkId,
                                        image.version(),
                                        abort,
                                        some.stream()
                                                .map(one -> new CopyEndsRequest.Partition(
                                                        one.topic().id(), one.index()))
                                                .toList())));
    }

    /** Implements {@link io.braid.broker.mirror.sync.CopyContents.Ends}. */
    public CompletableFuture<List<CopyEnd>> readByIds(
            Uuid linkId, ClusterImage image, List<OffsetRangesRequest.Partition> partitions) {
        return read(
                linkId,
                image,
                partitions.stream()
                        .map(one -> new Partition(image.topic(one.topicId()).orElseThrow(), one.partition()))
                        .toList(),
                false);
    }

    /** Implements {@link PromotionCalls#announce} with requests that name no partitions. */
    CompletableFuture<Void> announce(Uuid linkId, ClusterImage image) {
        return CompletableFuture.allOf(image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(broker -> send(broker.id(), new CopyEndsRequest(linkId, image.version(), false, List.of())))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<List<CopyEnd>> send(int broker, CopyEndsRequest request) {
        CompletableFuture<CopyEndsResponse> response = broker == nodeId
                ? serve(request)
                : peers.send(broker, request.apiKey(), request, TIMEOUT.multipliedBy(2))
                        .thenApply(CopyEndsResponse.class::cast)
                        .exceptionally(CopyEnds::failure);
        return response.thenCompose(done -> done.error().isEmpty()
                ? CompletableFuture.completedFuture(done.ends())
                : failed("broker " + broker + " could not report its copies: " + done.error()));
    }

    private CompletableFuture<CopyEndsResponse> serve(CopyEndsRequest request) {
        return metadata.runtime()
                .orTimeout(
                        metadata.awaitImage(image -> image.version() >= request.imageVersion(), IMAGE_WAIT_MS)
                                .thenCompose(current ->
                                        current ? serve(request, metadata.image()) : failed("its metadata is behind"))
                                .thenApply(ends -> new CopyEndsResponse("", ends)),
                        TIMEOUT)
                .exceptionally(CopyEnds::failure);
    }

    private CompletableFuture<List<CopyEnd>> serve(CopyEndsRequest request, ClusterImage image) {
        Optional<MirrorLink> link = image.mirrorLink(request.linkId());
        List<Partition> partitions = new ArrayList<>();
        for (CopyEndsRequest.Partition one : request.partitions()) {
            Optional<TopicImage> topic = image.topic(one.topicId())
                    .filter(found -> link.isPresent() && link.get().mirrors(found))
                    .filter(found -> one.partition() >= 0 && one.partition() < found.partitionCount())
                    .filter(found -> !request.abort() || !found.acceptsCopies());
            if (topic.isEmpty()) {
                return failed("a topic has changed");
            }
            partitions.add(new Partition(topic.get(), one.partition()));
        }
        return Scatter.inOrder(
                partitions,
                partition -> partition.topic().shardOf(partition.index()),
                (shardId, some) -> shards.read(image.shard(shardId).orElseThrow(), some, request.abort()));
    }

    private static CompletableFuture<List<CopyEnd>> failed(String message) {
        return CompletableFuture.failedFuture(new IllegalStateException(message));
    }

    private static CopyEndsResponse failure(Throwable cause) {
        return new CopyEndsResponse(SourceConnector.describe(cause), List.of());
    }
}
