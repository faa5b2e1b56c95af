package io.braid.broker.replication;

import io.braid.broker.peer.ReplicaTailRequest;
import io.braid.broker.peer.ReplicaTailResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.ShardReplication;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Copies entries between two replicas of a shard that has no ISR. The newest log cannot lead if it has a gap, so a whole log
 * takes over its last entries, and leads instead. Thread-safe.
 */
final class TailCopies {
    private static final int MAX_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ShardReplication shards;
    private final PeerCalls peers;
    private final Executor reads;
    private final Set<Integer> copying = ConcurrentHashMap.newKeySet();

    TailCopies(ShardReplication shards, PeerCalls peers, Executor reads) {
        this.shards = shards;
        this.peers = peers;
        this.reads = reads;
    }

    CompletableFuture<ReplicaTailResponse> serve(ReplicaTailRequest request) {
        CompletableFuture<FetchResult> result = new CompletableFuture<>();
        ReplicaFetch fetch = new ReplicaFetch(
                request.shardId(),
                -1,
                -1,
                request.leaderEpoch(),
                request.fetchLsn(),
                request.lastEpoch(),
                0,
                MAX_BYTES);
        shards.serve(fetch, null, reads, result::complete);
        return result.thenApply(found -> new ReplicaTailResponse(Optional.of(ShardUpdates.of(found, 0))));
    }

    /** Starts to copy the donor's entries, unless a copy is running. The copy ends when a response changes nothing. */
    void start(String clusterId, int shardId, int donorId) {
        if (copying.add(shardId)) {
            shards.position(shardId, position -> copy(clusterId, shardId, donorId, position));
        }
    }

    private void copy(String clusterId, int shardId, int donorId, FollowerPosition from) {
        if (from.error() != Errors.NONE || from.leaderId() != ShardImage.NO_LEADER) {
            copying.remove(shardId);
            return;
        }
        var request = new ReplicaTailRequest(clusterId, shardId, from.leaderEpoch(), from.fetchLsn(), from.lastEpoch());
        var unused = peers.send(donorId, ReplicationApis.REPLICA_TAIL, request, TIMEOUT)
                .thenCompose(response -> {
                    CompletableFuture<FollowerPosition> next = new CompletableFuture<>();
                    shards.apply(
                            ShardUpdates.toResult(
                                    ((ReplicaTailResponse) response).update().orElseThrow()),
                            next::complete);
                    return next;
                })
                .whenComplete((next, failure) -> {
                    if (failure == null && next.fetchLsn() != from.fetchLsn()) {
                        copy(clusterId, shardId, donorId, next);
                    } else {
                        copying.remove(shardId);
                    }
                });
    }
}
