package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.operations.ReplicaStatuses;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists shards in id order, with the progress of reassignments. Stateless. */
final class ShardListRoute {

    private ShardListRoute() {}

    static CompletableFuture<Response> page(Cluster cluster, Call call) {
        cluster.authorizeDescribe(call);
        Paging paging = Paging.of(call.query());
        int first = paging.firstNumber();
        ClusterImage image = cluster.image();
        List<ShardImage> shards = image.shards().stream() // ordered by pool, and therefore by id
                .filter(shard -> shard.id() >= first)
                .toList();
        ListPage<ShardImage> page =
                new ListPage<>(shards, "").limit(paging.limit(), last -> Integer.toString(last.id()));
        return call.client()
                .onAllBrokers(image, broker -> broker.call(new ShardStatsRequest(), ShardStatsResponse.class))
                .thenApply(ReplicaStatuses::new)
                .thenApply(statuses -> page.toResponse(
                        "shards",
                        shard -> fields(shard, statuses),
                        call.client().unresponsiveBrokers()));
    }

    private static Fields fields(ShardImage shard, ReplicaStatuses statuses) {
        Optional<ShardStatus> leader = statuses.of(shard.leader(), shard);
        Fields move = Fields.of("to", shard.target())
                .with("progress", leader.map(status -> progress(shard, status, statuses)));
        return Fields.of("id", shard.id())
                .with("pool", shard.poolId())
                .with("leader", shard.leader())
                .with("replicas", shard.replicas())
                .with("inSync", shard.isr())
                .withIf(shard.moving(), "moving", move)
                .with("bytes", leader.map(ShardStatus::bytes));
    }

    /** Returns the fraction of the leader's entries that the slowest new replica has, from 0 to 1. */
    private static double progress(ShardImage shard, ShardStatus leader, ReplicaStatuses statuses) {
        long end = leader.nextLsn();
        long copied = statuses.slowestNewReplica(shard)
                .map(broker -> statuses.nextLsn(broker, shard))
                .orElse(end);
        return copied >= end ? 1 : Math.floor((double) copied / end * 1000) / 1000;
    }
}
