package io.braid.broker.mirror.feed;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.ChangesResponse.Leader;
import io.braid.broker.feed.ChangesResponse.Part;
import io.braid.broker.feed.FeedApis;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles OffsetChanges: reads the journals of the offsets partitions that this broker leads. Omits the groups that the
 * caller may not describe, whose offsets it cannot fetch either.
 */
final class OffsetChangesHandler extends FeedHandler<ChangesRequest, ChangesResponse> {
    OffsetChangesHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE, error -> new ChangesResponse(FeedApis.OFFSET_CHANGES, error));
    }

    @Override
    CompletableFuture<ChangesResponse> respond(Caller caller, ChangesRequest request, Prefixes prefixes) {
        ClusterImage image = node.metadata().image();

        Authorizer authorizer = node.authorizer().quietly();
        Predicate<Change> visible = change -> prefixes.matches(change.topic())
                && authorizer.allows(caller, AclOperation.DESCRIBE, ResourceType.GROUP, change.group());
        return node.changes(
                request,
                node.view(image),
                leaders(image),
                node.groups()::changes,
                (leader, page) -> part(leader, page, visible));
    }

    private static Part part(Leader leader, ChangeJournal.Page<Change> page, Predicate<Change> visible) {
        List<Change> changes = page.keys().stream().filter(visible).toList();
        return new Part(leader.stream(), leader.epoch(), page.next(), page.reset(), page.more(), changes);
    }

    private static List<Leader> leaders(ClusterImage image) {
        List<Leader> leaders = new ArrayList<>();
        image.topic(Topic.GROUP_METADATA_TOPIC_NAME).ifPresent(topic -> {
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                ShardImage shard = image.shardOf(topic, partition);
                leaders.add(new Leader(partition, shard.leader(), shard.leaderEpoch()));
            }
        });
        return leaders;
    }
}
