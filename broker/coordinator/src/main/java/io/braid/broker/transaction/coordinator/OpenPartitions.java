package io.braid.broker.transaction.coordinator;

import io.braid.broker.handler.Futures;
import io.braid.broker.peer.OpenPartitionsRequest;
import io.braid.broker.peer.OpenPartitionsResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.transaction.OpenPartition;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Finds the partitions of a transaction, which only the shards know. Thread-safe. */
final class OpenPartitions {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final LocalParticipants local;
    private final PeerCalls peers;

    OpenPartitions(int nodeId, Supplier<ClusterImage> image, LocalParticipants local, PeerCalls peers) {
        this.nodeId = nodeId;
        this.image = image;
        this.local = local;
        this.peers = peers;
    }

    /**
     * Returns the transaction's partitions, with a placeholder for each shard whose leader is missing or unreachable. Fails with
     * the retriable COORDINATOR_NOT_AVAILABLE only if a broker responds that leadership has moved.
     */
    CompletableFuture<List<OpenPartition>> of(TransactionState state) {
        ClusterImage now = image.get();
        Map<Integer, List<Integer>> byLeader = new TreeMap<>();
        for (int id : state.participants().shards()) {
            now.shard(id).ifPresent(shard -> byLeader.computeIfAbsent(shard.leader(), any -> new ArrayList<>())
                    .add(id));
        }
        List<CompletableFuture<List<OpenPartition>>> responses = new ArrayList<>();
        byLeader.forEach(
                (leader, shards) -> responses.add(queryLeader(leader, now.clusterId(), state.producerId(), shards)));
        return Futures.concat(responses).handle((found, failure) -> {
            if (failure != null) {
                throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
            }
            return found;
        });
    }

    private CompletableFuture<List<OpenPartition>> queryLeader(
            int leader, String clusterId, long producerId, List<Integer> shards) {
        if (leader == nodeId) {
            return local.open(producerId, shards);
        }
        List<OpenPartition> unavailable =
                shards.stream().map(OpenPartition::ofUnavailableShard).toList();
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(unavailable);
        }
        return peers.send(
                        leader,
                        ReplicationApis.OPEN_PARTITIONS,
                        new OpenPartitionsRequest(clusterId, producerId, shards),
                        TIMEOUT)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        return unavailable;
                    }
                    OpenPartitionsResponse response = (OpenPartitionsResponse) reply;
                    if (response.error() != Errors.NONE) {
                        throw response.error().exception();
                    }
                    return response.partitions();
                });
    }
}
