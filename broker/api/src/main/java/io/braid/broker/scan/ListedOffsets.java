package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.read.TopicRanges;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.RangeSet;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Serves a LocateOffsets request that lists the partitions of many topics, one shard at a time. Used once. */
final class ListedOffsets {
    private final ScanService service;
    private final LocateOffsetsRequest request;
    private final List<NamedPartition> listed;
    private final PartitionSnapshot[] snapshots;

    ListedOffsets(ScanService service, LocateOffsetsRequest request) {
        this.service = service;
        this.request = request;
        this.listed = request.listed();
        this.snapshots = new PartitionSnapshot[listed.size()];
    }

    /** Ignores unknown partitions: they were deleted, or are too new to have records on this broker. */
    CompletableFuture<LocateOffsetsResponse> locate(Caller caller) {
        ClusterImage image = service.metadata().image();
        boolean allowed = service.authorizer().allowsOnSome(caller, AclOperation.READ, ResourceType.TOPIC);
        Map<Integer, Integer> shards = new HashMap<>();
        for (int i = 0; i < listed.size() && allowed; i++) {
            int partition = listed.get(i).partition();
            TopicImage topic = image.topic(listed.get(i).topicId()).orElse(null);
            if (topic != null && partition >= 0 && partition < topic.partitionCount()) {
                allowed = service.authorizer().allowsOnTopic(caller, AclOperation.READ, topic.name());
                shards.put(i, topic.shardOf(partition));
            }
        }
        if (!allowed) {
            return CompletableFuture.failedFuture(Errors.TOPIC_AUTHORIZATION_FAILED.exception());
        }
        Map<Integer, List<Integer>> byShard = shards.keySet().stream().collect(Collectors.groupingBy(shards::get));
        OffsetLocator locator = new OffsetLocator(caller, request, index -> shards.getOrDefault(index, -1));
        CompletableFuture<Void> located = CompletableFuture.completedFuture(null);
        for (int shardId : request.shards()) {
            located = located.thenCompose(previous -> service.capture(shardId, (shard, log) -> log))
                    .thenCompose(log -> read(log, byShard.getOrDefault(shardId, List.of()), locator));
        }
        return located.thenApply(
                done -> locator.finish(service).at(service.metadata().image().version()));
    }

    private CompletableFuture<Void> read(CommittedLog log, List<Integer> indexes, OffsetLocator locator) {
        PartitionReads<Integer> reads = new PartitionReads<>();
        indexes.forEach(index -> reads.add(log.log().shardId(), index));
        CompletableFuture<Void> captured = reads.capture(service.shards(), this::take);
        return captured.thenRunAsync(
                () -> {
                    reads.loadCold();
                    try {
                        locator.add(log, checked(log, indexes));
                    } catch (IOException e) {
                        throw LocateOffsetsHandler.readFailure(e, log.log().shardId());
                    }
                },
                service.readers());
    }

    private void take(ShardSnapshots shard, int index, ColdPartitions cold) {
        NamedPartition name = listed.get(index);
        shard.takeCopy(name.topicId(), name.partition(), cold, now -> snapshots[index] = now);
    }

    private Map<Integer, Optional<PartitionSnapshot>> checked(CommittedLog log, List<Integer> indexes)
            throws IOException {
        // This image is newer than the snapshots, so it explains any records that a move or a deletion has removed.
        ClusterImage image = service.metadata().image();
        Map<Integer, Optional<PartitionSnapshot>> found = new HashMap<>();
        for (int index : indexes) {
            NamedPartition name = listed.get(index);
            TopicImage topic = image.topic(name.topicId()).orElse(null);
            PartitionSnapshot snapshot = snapshots[index];
            if (topic != null && !PatternSelector.isScanned(topic, name.partition())) {
                found.put(index, Optional.empty());
            } else if (topic != null) {
                if (snapshot == null || snapshot.leaderEpoch() != log.leaderEpoch()) {
                    throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
                }
                snapshot.error().maybeThrow();
                if (log.log()
                        .entries()
                        .mayHoldUncounted(
                                new TopicRanges(topic.id(), RangeSet.range(name.partition(), name.partition() + 1)))) {
                    throw Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT.exception();
                }
                found.put(index, Optional.of(snapshot));
            }
        }
        return found;
    }
}
