package io.braid.broker.mirror.driver;

import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.mirror.fetch.Fetchers;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.UnsettledCopiesRequest;
import io.braid.broker.peer.UnsettledCopiesRequest.Shard;
import io.braid.broker.peer.UnsettledCopiesResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Asks the leaders which copies they are fetching or have an open transaction in, and serves such requests. Thread-safe. */
public record UnsettledCopies(
        int nodeId, MetadataSource metadata, Fetchers fetchers, MirrorShardAccess shards, PeerCalls peers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long IMAGE_WAIT_MS = 3_000;
    private static final int MAX_PARTITIONS = 30_000;

    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.UNSETTLED_COPIES, UnsettledCopiesRequest.class, this::serve);
    }

    /** Implements {@link PromotionCalls#unsettled}. */
    CompletableFuture<Optional<List<TopicPartition>>> gather(
            MirrorLink link, ClusterImage image, TopicScope scope, boolean confirm) {
        Set<Integer> ids = new TreeSet<>();
        image.forEachTopicShape(shape -> {
            if (link.mirrors(shape)) {
                ids.addAll(shape.shardIds());
            }
        });
        Map<Integer, List<Shard>> byLeader = new TreeMap<>();
        for (int id : ids) {
            ShardImage shard = image.shard(id).orElseThrow();
            byLeader.computeIfAbsent(shard.leader(), leader -> new ArrayList<>())
                    .add(new Shard(id, shard.leaderEpoch()));
        }
        if (byLeader.containsKey(ShardImage.NO_LEADER)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        List<CompletableFuture<UnsettledCopiesResponse>> responses = new ArrayList<>();
        byLeader.forEach((leader, led) -> responses.add(
                send(leader, new UnsettledCopiesRequest(link.id(), image.version(), scope, confirm, led))));
        return Futures.all(responses)
                .thenApply(all -> all.stream().allMatch(UnsettledCopiesResponse::known)
                        ? Optional.of(all.stream()
                                .flatMap(one -> one.partitions().stream())
                                .toList())
                        : Optional.empty());
    }

    private CompletableFuture<UnsettledCopiesResponse> send(int broker, UnsettledCopiesRequest request) {
        return broker == nodeId
                ? serve(request)
                : peers.send(broker, request.apiKey(), request, TIMEOUT).thenApply(UnsettledCopiesResponse.class::cast);
    }

    /** Queries the shards last, which proves that this broker still led them when its fetcher responded. */
    private CompletableFuture<UnsettledCopiesResponse> serve(UnsettledCopiesRequest request) {
        return metadata.runtime()
                .orTimeout(
                        metadata.awaitImage(image -> image.version() >= request.imageVersion(), IMAGE_WAIT_MS)
                                .thenCompose(current -> current
                                        ? fetchers.active(request)
                                        : CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception()))
                                .thenCompose(active -> Futures.concat(request.shards().stream()
                                                .map(shard -> withOpenTransactions(shard, request.scope()))
                                                .toList())
                                        .thenApply(open -> Stream.concat(active.stream(), open.stream())
                                                .toList()))
                                .thenApply(all -> all.size() > MAX_PARTITIONS
                                        ? new UnsettledCopiesResponse()
                                        : new UnsettledCopiesResponse(true, all)),
                        TIMEOUT)
                .exceptionally(failure -> new UnsettledCopiesResponse());
    }

    private CompletableFuture<List<TopicPartition>> withOpenTransactions(Shard shard, TopicScope scope) {
        ClusterImage image = metadata.image();
        return shards.openTransactions(
                        shard.id(),
                        shard.leaderEpoch(),
                        id -> image.topic(id)
                                .filter(topic -> scope.contains(topic.name()))
                                .isPresent())
                .thenApply(result -> {
                    result.error().maybeThrow();
                    return result.values().stream()
                            .map(open -> new TopicPartition(
                                    image.topic(open.topicId()).orElseThrow().name(), open.partition()))
                            .toList();
                });
    }
}
