package io.braid.broker.mirror.feed;

import io.braid.broker.access.Caller;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.ChangesResponse.Leader;
import io.braid.broker.feed.ChangesResponse.Part;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.shard.read.PartitionChanges;
import io.braid.broker.shard.read.PartitionChanges.PartitionId;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/** Handles PartitionChanges: reads the journals of the shards that this broker leads. */
final class PartitionChangesHandler extends FeedHandler<ChangesRequest, ChangesResponse> {
    PartitionChangesHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE, error -> new ChangesResponse(FeedApis.PARTITION_CHANGES, error));
    }

    @Override
    CompletableFuture<ChangesResponse> respond(Caller caller, ChangesRequest request, Prefixes prefixes) {
        ClusterImage image = node.metadata().image();
        return node.changes(
                request,
                node.view(image),
                leaders(image, prefixes),
                node.shards()::changes,
                (leader, changes) -> part(leader.stream(), changes, prefixes));
    }

    /** Names the topics by the latest image, because the shard may have reported a topic that was just created. */
    private Part part(int shard, PartitionChanges changes, Prefixes prefixes) {
        ChangeJournal.Page<PartitionId> page = changes.page();
        List<Change> selected = prefixes.select(node.metadata().image(), page.keys());
        return new Part(shard, changes.leaderEpoch(), page.next(), page.reset(), page.more(), selected);
    }

    /** Omits the shards without a leader unless one holds a selected topic, so that readers do not wait for them. */
    private static List<Leader> leaders(ClusterImage image, Prefixes prefixes) {
        Set<Integer> offline = image.shards().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER)
                .map(ShardImage::id)
                .collect(Collectors.toSet());
        Predicate<TopicImage> affected =
                topic -> topic.storesUserRecords() && !Collections.disjoint(offline, topic.shardIds());
        boolean needed = !offline.isEmpty()
                && prefixes.stream()
                        .anyMatch(prefix ->
                                image.firstTopicWithShape(prefix, affected).isPresent());
        return image.shards().stream()
                .filter(shard -> needed || shard.leader() != ShardImage.NO_LEADER)
                .map(shard -> new Leader(shard.id(), shard.leader(), shard.leaderEpoch()))
                .toList();
    }
}
