package io.braid.broker.mirror.feed;

import io.braid.broker.access.Caller;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.ShardPartitionsRequest;
import io.braid.broker.feed.ShardPartitionsRequest.Position;
import io.braid.broker.feed.ShardPartitionsResponse;
import io.braid.broker.shard.read.PartitionChanges.PartitionId;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListShardPartitions: reads a page of a shard's partition table, which has no rows for unused partitions. */
final class ShardPartitionsHandler extends FeedHandler<ShardPartitionsRequest, ShardPartitionsResponse> {
    ShardPartitionsHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE, ShardPartitionsResponse::new);
    }

    @Override
    CompletableFuture<ShardPartitionsResponse> respond(
            Caller caller, ShardPartitionsRequest request, Prefixes prefixes) {
        if (request.from().partition() < 0) {
            return CompletableFuture.completedFuture(new ShardPartitionsResponse(Errors.INVALID_REQUEST));
        }
        return node.shards()
                .table(request.shard(), request.journal())
                .thenApplyAsync(
                        table -> table.map(found -> page(found, request.from(), prefixes))
                                .orElseGet(() -> new ShardPartitionsResponse(Errors.NOT_LEADER_OR_FOLLOWER)),
                        node.readers());
    }

    private ShardPartitionsResponse page(TableSnapshot table, Position from, Prefixes prefixes) {
        List<PartitionId> keys = new ArrayList<>();
        try (TableReader reader = table.reader()) {
            Uuid id = from.topicId();
            reader.forEachFrom(id.getMostSignificantBits(), id.getLeastSignificantBits(), from.partition(), state -> {
                keys.add(new PartitionId(state.idMsb(), state.idLsb(), state.partition()));
                return keys.size() <= FeedApis.PAGE_ITEMS;
            });
        } catch (IOException e) {
            return new ShardPartitionsResponse(Errors.KAFKA_STORAGE_ERROR); // usually, the runs were just replaced
        }
        Position next = Position.START;
        if (keys.size() > FeedApis.PAGE_ITEMS) {
            PartitionId beyond = keys.remove(FeedApis.PAGE_ITEMS);
            next = new Position(new Uuid(beyond.idMsb(), beyond.idLsb()), beyond.partition());
        }
        return new ShardPartitionsResponse(prefixes.select(node.metadata().image(), keys), next);
    }
}
