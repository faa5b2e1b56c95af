package io.braid.broker.http.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Paging;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.io.IOException;
import java.util.ArrayList;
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
        List<ShardImage> shards = new ArrayList<>();
        boolean more = false;
        for (ShardImage shard : image.shards()) { // ordered by pool, and therefore by id
            if (shard.id() >= first) {
                if (shards.size() == paging.limit()) {
                    more = true;
                    break;
                }
                shards.add(shard);
            }
        }
        Optional<String> next = more
                ? Optional.of(Integer.toString(shards.get(shards.size() - 1).id()))
                : Optional.empty();
        return statuses(call.client(), image)
                .thenApply(statuses -> Response.json(out -> {
                    out.writeStartObject();
                    out.writeArrayFieldStart("shards");
                    for (ShardImage shard : shards) {
                        write(out, shard, statuses);
                    }
                    out.writeEndArray();
                    Paging.writeNext(out, next);
                    out.writeEndObject();
                }));
    }

    /** Queries the status of the replicas on all brokers. Brokers that do not respond are omitted. */
    private static CompletableFuture<Map<ReplicaKey, ShardStatus>> statuses(Client client, ClusterImage image) {
        Map<ReplicaKey, ShardStatus> found = new HashMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                responses.add(
                        client.requestFromBroker(broker.id(), new ShardStatsRequest(), 0, ShardStatsResponse.class)
                                .handle((response, failure) -> {
                                    if (response != null) {
                                        synchronized (found) {
                                            response.shards()
                                                    .forEach(shard -> found.put(
                                                            new ReplicaKey(broker.id(), shard.shardId()), shard));
                                        }
                                    }
                                    return null;
                                }));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> found);
    }

    private static void write(JsonGenerator out, ShardImage shard, Map<ReplicaKey, ShardStatus> statuses)
            throws IOException {
        ShardStatus leader = statuses.get(new ReplicaKey(shard.leader(), shard.id()));
        out.writeStartObject();
        out.writeNumberField("id", shard.id());
        out.writeNumberField("pool", shard.poolId());
        out.writeNumberField("leader", shard.leader());
        numbers(out, "replicas", shard.replicas());
        numbers(out, "inSync", shard.isr());
        if (shard.moving()) {
            out.writeObjectFieldStart("moving");
            numbers(out, "to", shard.target());
            if (leader != null) {
                out.writeNumberField("progress", progress(shard, leader, statuses));
            }
            out.writeEndObject();
        }
        if (leader != null) {
            out.writeNumberField("bytes", leader.bytes());
        }
        out.writeEndObject();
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

    static void numbers(JsonGenerator out, String name, List<Integer> numbers) throws IOException {
        out.writeArrayFieldStart(name);
        for (int number : numbers) {
            out.writeNumber(number);
        }
        out.writeEndArray();
    }
}
