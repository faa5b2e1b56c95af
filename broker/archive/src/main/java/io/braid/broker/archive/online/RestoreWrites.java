package io.braid.broker.archive.online;

import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.Futures;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.broker.peer.RestoreWriteRequest;
import io.braid.broker.peer.RestoreWriteRequest.Chunk;
import io.braid.broker.peer.RestoreWriteRequest.GroupOffset;
import io.braid.broker.peer.RestoreWriteResponse;
import io.braid.broker.peer.RestoreWriteResponse.Position;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.CopyRejection;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Applies a restore's batches, offsets and reads on their leader or coordinator. Thread-safe, and never blocks. */
record RestoreWrites(RestoreNode node, MirrorShardAccess shards, GroupCoordinator groups, StagedReads staged) {
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long IMAGE_TIMEOUT_MS = 5_000;

    /** The future does not fail. */
    CompletableFuture<RestoreWriteResponse> apply(RestoreWriteRequest request) {
        return node.runtime()
                .orTimeout(
                        node.metadata()
                                .awaitImage(image -> image.version() >= request.imageVersion(), IMAGE_TIMEOUT_MS)
                                .thenCompose(current -> {
                                    ClusterImage image = node.image();
                                    Restore restore = image.restores()
                                            .get(request.restoreId())
                                            .filter(found -> current
                                                    && found.isRunning()
                                                    && image.clusterId().equals(request.clusterId()))
                                            .orElseThrow(() -> new InvalidRequestException(
                                                    "the restore is not running on broker " + node.id()));
                                    return apply(image, restore, request);
                                }),
                        TIMEOUT)
                .exceptionally(RestoreWrites::failed);
    }

    private CompletableFuture<RestoreWriteResponse> apply(
            ClusterImage image, Restore restore, RestoreWriteRequest request) {
        if (!request.reads().isEmpty()) {
            return staged.read(image, restore, request.reads())
                    .thenApply(batches -> new RestoreWriteResponse("", List.of(), List.of(), batches));
        }
        return append(image, restore, request.chunks())
                .thenCombine(
                        commit(request.offsets()),
                        (positions, omissions) -> new RestoreWriteResponse("", positions, omissions, List.of()));
    }

    static RestoreWriteResponse failed(Throwable failure) {
        return new RestoreWriteResponse(RestoreNode.reason(failure), List.of(), List.of(), List.of());
    }

    private CompletableFuture<List<Position>> append(ClusterImage image, Restore restore, List<Chunk> chunks) {
        List<Optional<PartitionCopy>> copies = new ArrayList<>();
        Map<Integer, List<PartitionCopy>> byShard = new HashMap<>();
        for (Chunk chunk : chunks) {
            Optional<TopicImage> topic =
                    image.topic(chunk.topicId()).filter(found -> restore.covers(found, chunk.partition()));
            Optional<PartitionCopy> copy =
                    topic.map(found -> copyOf(image, found, chunk).restored(restore.id(), chunk.leaderEpoch()));
            copy.ifPresent(
                    one -> byShard.computeIfAbsent(topic.get().shardOf(chunk.partition()), id -> new ArrayList<>())
                            .add(one));
            copies.add(copy);
        }
        List<CompletableFuture<Void>> appends = new ArrayList<>();
        byShard.forEach((shardId, some) -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            appends.add(done);
            shards.append(shardId, MetadataFence.of(image, shardId, node::image), some, () -> done.complete(null));
        });
        return Futures.all(appends)
                .thenApply(done -> copies.stream()
                        .map(copy -> copy.map(RestoreWrites::positionAfter).orElse(Position.GONE))
                        .toList());
    }

    private PartitionCopy copyOf(ClusterImage image, TopicImage topic, Chunk chunk) {
        // An append overwrites the leader epochs, and a local retry passes the same chunk again.
        CopiedBatches batches = CopiedBatches.of(ByteBuffer.wrap(Utils.toArray(chunk.batches())), chunk.fromOffset());
        if (batches.defect().isPresent()) {
            throw new InvalidRequestException(
                    topic.name() + "-" + chunk.partition() + " has an invalid batch at offset " + batches.endOffset()
                            + ": " + batches.defect().get());
        }
        return new ResolvedPartition(topic, chunk.partition())
                .newCopy(batches, node.settings().of(image, topic).acksAll())
                .logStart(chunk.logStartOffset())
                .skipTo(chunk.minEndOffset());
    }

    private static Position positionAfter(PartitionCopy copy) {
        if (copy.error() != Errors.NONE) {
            throw copy.error().exception(copy.message());
        }
        Optional<CopyRejection> rejection = copy.rejection()
                .filter(one -> one != CopyRejection.WRONG_OFFSET && one != CopyRejection.HAS_OWN_BATCHES);
        if (rejection.isPresent()) {
            throw new InvalidRequestException("a leader rejects the batches: " + rejection.get());
        }
        CopyPosition at = copy.position();
        return new Position(
                at.logStartOffset(),
                at.endOffset(),
                at.copy().endOffset(),
                at.copy().lastCrc());
    }

    private CompletableFuture<List<String>> commit(List<GroupOffset> offsets) {
        Map<String, List<CopyOffsetsRequest.Offset>> byGroup = new TreeMap<>();
        offsets.forEach(one -> byGroup.computeIfAbsent(one.groupId(), id -> new ArrayList<>())
                .add(new CopyOffsetsRequest.Offset(one.topicId(), one.partition(), one.offset(), one.metadata())));
        return Futures.concat(byGroup.entrySet().stream()
                .map(group -> groups.restore(new CopyOffsetsRequest.Group(group.getKey(), group.getValue()))
                        .thenApply(result -> omissions(group.getKey(), result)))
                .toList());
    }

    private static List<String> omissions(String groupId, Result result) {
        String group = "the group " + groupId;
        return switch (result.outcome()) {
            case COPIED -> List.of();
            case METADATA_TOO_LARGE ->
                List.of(group + " lacks offset metadata in " + result.topic()
                        + " that exceeds offset.metadata.max.bytes");
            case COMMITTED_HERE ->
                List.of(group + " keeps a lower offset in " + result.topic() + " that it has committed meanwhile");
            case HAS_MEMBERS -> List.of(group + " got no offsets, because it is now a share group");
            case NO_MEMORY ->
                throw new InvalidRequestException("the coordinator of " + group + " has no memory for its offsets");
            case RETRY -> throw new InvalidRequestException("the coordinator of " + group + " is not ready");
        };
    }
}
