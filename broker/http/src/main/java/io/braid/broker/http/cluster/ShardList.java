package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists shards in id order, with the progress of reassignments. Stateless. */
final class ShardList {
    private record ReplicaKey(int broker, int shard) {}

    private ShardList() {}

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
        return statuses(call.client(), image)
                .thenApply(statuses -> page.toResponse("shards", shard -> fields(shard, statuses)));
    }

    /** Queries the status of the replicas on all brokers. Brokers that do not respond are omitted. */
    private static CompletableFuture<Map<ReplicaKey, ShardStatus>> statuses(Client client, ClusterImage image) {
        return client.onAllBrokers(image, broker -> broker.call(new ShardStatsRequest(), ShardStatsResponse.class))
                .thenApply(responses -> {
                    Map<ReplicaKey, ShardStatus> found = new HashMap<>();
                    responses.forEach((broker, response) -> response.shards()
                            .forEach(shard -> found.put(new ReplicaKey(broker, shard.shardId()), shard)));
                    return found;
                });
    }

    private static Fields fields(ShardImage shard, Map<ReplicaKey, ShardStatus> statuses) {
        Optional<ShardStatus> leader = Optional.ofNullable(statuses.get(new ReplicaKey(shard.leader(), shard.id())));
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
    private static double progress(ShardImage shard, ShardStatus leader, Map<ReplicaKey, ShardStatus> statuses) {
        double least = 1;
        for (int broker : shard.adding()) {
            ShardStatus there = statuses.get(new ReplicaKey(broker, shard.id()));
            long entries = there == null ? 0 : there.nextLsn();
            least = Math.min(least, leader.nextLsn() == 0 ? 1 : (double) entries / leader.nextLsn());
        }
        return Math.floor(least * 1000) / 1000;
    }
}
