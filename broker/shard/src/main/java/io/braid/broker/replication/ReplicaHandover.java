package io.braid.broker.replication;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ReplicaVerifyRequest;
import io.braid.broker.peer.ReplicaVerifyResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.ShardReplication;
import io.braid.broker.shard.replica.LogComparison;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Keeps the log of a removed replica until an in-sync replica has verified all its own files, because the removed one may have the last
 * intact copy of a record. The remaining replicas repair their logs from it meanwhile. Thread-safe.
 */
final class ReplicaHandover {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final int self;
    private final MetadataSource metadata;
    private final ShardReplication shards;
    private final LogVerifier verifier;
    private final PeerCalls peers;
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();

    /** The removed replicas that have requested a verification, by shard. */
    private final Map<Integer, Set<Integer>> removed = new ConcurrentHashMap<>();

    ReplicaHandover(int self, MetadataSource metadata, ShardReplication shards, LogVerifier verifier, PeerCalls peers) {
        this.self = self;
        this.metadata = metadata;
        this.shards = shards;
        this.verifier = verifier;
        this.peers = peers;
    }

    CompletableFuture<ReplicaVerifyResponse> serve(ReplicaVerifyRequest request) {
        if (!request.clusterId().equals(metadata.image().clusterId())) {
            return CompletableFuture.completedFuture(new ReplicaVerifyResponse(false));
        }
        removed.computeIfAbsent(request.shardId(), id -> new ConcurrentSkipListSet<>())
                .add(request.brokerId());
        return verifier.verify(request.shardId(), request.shardVersion())
                ? shards.isIntact(request.shardId()).thenApply(ReplicaVerifyResponse::new)
                : CompletableFuture.completedFuture(new ReplicaVerifyResponse(false));
    }

    /** Returns the brokers that keep the log of a removed replica. */
    Set<Integer> donors(int shardId) {
        return removed.getOrDefault(shardId, Set.of());
    }

    /** @param damaged the shards that still need their donors */
    void poll(Set<Integer> damaged) {
        removed.keySet().retainAll(damaged);
        ClusterImage image = metadata.image();
        shards.unverifiedRemovals().forEach((id, version) -> {
            if (inFlight.add(id)) {
                var request = new ReplicaVerifyRequest(image.clusterId(), id, self, version);
                List<Integer> running = image.shard(id).map(ShardImage::isr).orElse(List.of()).stream()
                        .filter(broker -> LogComparison.isRunning(image, broker))
                        .toList();
                var unused = ReplicaRepair.any(running, broker -> verify(image, broker, request))
                        .whenComplete((verified, failure) -> {
                            if (Boolean.TRUE.equals(verified)) {
                                shards.onRemovalVerified(id, version);
                            }
                            inFlight.remove(id);
                        });
            }
        });
    }

    /** Trusts a broker whose release cannot verify its log. */
    private CompletableFuture<Boolean> verify(ClusterImage image, int broker, ReplicaVerifyRequest request) {
        return ReplicaRepair.repairs(image, broker)
                ? peers.send(broker, ReplicationApis.REPLICA_VERIFY, request, TIMEOUT)
                        .thenApply(response -> ((ReplicaVerifyResponse) response).intact())
                : CompletableFuture.completedFuture(true);
    }
}
