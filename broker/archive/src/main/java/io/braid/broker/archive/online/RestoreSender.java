package io.braid.broker.archive.online;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.RestoreWriteRequest;
import io.braid.broker.peer.RestoreWriteRequest.Chunk;
import io.braid.broker.peer.RestoreWriteRequest.GroupOffset;
import io.braid.broker.peer.RestoreWriteRequest.Read;
import io.braid.broker.peer.RestoreWriteResponse;
import io.braid.broker.peer.RestoreWriteResponse.Position;
import io.braid.broker.replication.PeerCalls;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/** Sends a restore's writes to their brokers concurrently, and repeats them during a failover. Owned by the driver's thread; blocks. */
final class RestoreSender {
    private static final Duration RETRY_TIME = Duration.ofSeconds(45);
    private static final long BACKOFF_MS = 200;

    private final RestoreNode node;
    private final RestoreWrites local;
    private final PeerCalls peers;
    private final long restoreId;
    private final BooleanSupplier stopping;

    /** The leader epoch of each shard at its first write. */
    private final Map<Integer, Integer> epochs = new HashMap<>();

    RestoreSender(RestoreWrites local, PeerCalls peers, long restoreId, BooleanSupplier stopping) {
        this.node = local.node();
        this.local = local;
        this.peers = peers;
        this.restoreId = restoreId;
        this.stopping = stopping;
    }

    /** Returns whether the restore was canceled or has another driver, or this broker is stopping. */
    boolean isSuperseded() {
        return stopping.getAsBoolean()
                || node.image()
                        .restores()
                        .get(restoreId)
                        .filter(restore ->
                                restore.driver() == node.id() && restore.phase().compareTo(Restore.Phase.DONE) < 0)
                        .isEmpty();
    }

    boolean sawElection() {
        return epochs.entrySet().stream()
                .anyMatch(first -> node.image()
                        .shard(first.getKey())
                        .filter(shard -> shard.leaderEpoch() != first.getValue())
                        .isPresent());
    }

    /** Returns the position of each chunk's partition afterward, in order. */
    List<Position> append(List<Chunk> chunks) throws IOException {
        IdentityHashMap<Chunk, Position> positions = new IdentityHashMap<>();
        send(
                chunks,
                (image, chunk) -> leader(image, chunk.topicId(), chunk.partition()),
                some -> request(some, List.of(), List.of()),
                (some, response) -> {
                    for (int i = 0; i < some.size(); i++) {
                        positions.put(some.get(i), response.positions().get(i));
                    }
                });
        return chunks.stream().map(positions::get).toList();
    }

    void commit(List<GroupOffset> offsets, Consumer<String> omissions) throws IOException {
        send(
                offsets,
                (image, offset) -> image.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                        .map(topic -> leader(image, topic, CoordinatorTopic.partitionOf(offset.groupId(), topic)))
                        .orElse(node.id()),
                some -> request(List.of(), some, List.of()),
                (some, response) -> response.omissions().forEach(omissions));
    }

    /** Reads partitions of one shard. Returns their batches in order, of which at least the first are not empty. */
    List<ByteBuffer> read(List<Read> reads) throws IOException {
        List<ByteBuffer> batches = new ArrayList<>();
        Read first = reads.get(0);
        send(
                reads,
                (image, read) -> leader(image, first.topicId(), first.partition()),
                some -> request(List.of(), List.of(), some),
                (some, response) -> response.batches().forEach(bytes -> batches.add(ByteBuffer.wrap(bytes))));
        return batches;
    }

    private int leader(ClusterImage image, Uuid topicId, int partition) {
        return image.topic(topicId)
                .map(topic -> leader(image, topic, partition))
                .orElse(node.id());
    }

    private int leader(ClusterImage image, TopicImage topic, int partition) {
        ShardImage shard = image.shardOf(topic, partition);
        epochs.putIfAbsent(shard.id(), shard.leaderEpoch());
        return shard.leader();
    }

    private RestoreWriteRequest request(List<Chunk> chunks, List<GroupOffset> offsets, List<Read> reads) {
        return new RestoreWriteRequest(
                node.image().clusterId(), restoreId, node.image().version(), chunks, offsets, reads);
    }

    private <T> void send(
            List<T> items,
            ToIntBiFunction<ClusterImage, T> brokerOf,
            Function<List<T>, RestoreWriteRequest> requestOf,
            BiConsumer<List<T>, RestoreWriteResponse> onApplied)
            throws IOException {
        long startedNs = node.runtime().nowNs();
        List<T> left = new ArrayList<>(items);
        while (!left.isEmpty()) {
            if (isSuperseded()) {
                throw new IOException("this broker no longer drives the restore");
            }
            ClusterImage image = node.image();
            Map<Integer, List<T>> parts =
                    left.stream().collect(Collectors.groupingBy(item -> brokerOf.applyAsInt(image, item)));
            Map<Integer, CompletableFuture<RestoreWriteResponse>> sent = new HashMap<>();
            parts.forEach((broker, part) -> sent.put(broker, send(broker, requestOf.apply(part))));
            left.clear();
            for (var part : parts.entrySet()) {
                RestoreWriteResponse response = RestoreNode.await(sent.get(part.getKey()));
                if (response.error().isEmpty()) {
                    onApplied.accept(part.getValue(), response);
                } else if (node.runtime().nowNs() - startedNs > RETRY_TIME.toNanos()) {
                    throw new IOException(response.error());
                } else {
                    left.addAll(part.getValue());
                    Utils.sleep(BACKOFF_MS);
                }
            }
        }
    }

    private CompletableFuture<RestoreWriteResponse> send(int broker, RestoreWriteRequest request) {
        if (broker == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(
                    RestoreWrites.failed(new IOException("a shard has no leader; see braid health")));
        }
        return broker == node.id()
                ? local.apply(request)
                : peers.send(broker, ReplicationApis.RESTORE_WRITE, request, RestoreWrites.TIMEOUT)
                        .thenApply(RestoreWriteResponse.class::cast)
                        .exceptionally(RestoreWrites::failed);
    }
}
