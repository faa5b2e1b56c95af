package io.braid.broker.replication;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ReplicaEntriesRequest;
import io.braid.broker.peer.ReplicaEntriesResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.Shards;
import io.braid.log.damage.EntryRepair;
import io.braid.log.damage.Hole;
import io.braid.log.disk.IoSupplier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the entries that a log lacks from other replicas, which may be damaged elsewhere. Thread-safe. */
record HoleRepairs(MetadataSource metadata, Shards shards, PeerCalls peers, Executor disk) {
    private static final Logger LOG = LoggerFactory.getLogger(HoleRepairs.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    CompletableFuture<ReplicaEntriesResponse> serve(ReplicaEntriesRequest request) {
        if (!request.clusterId().equals(metadata.image().clusterId())) {
            return CompletableFuture.completedFuture(new ReplicaEntriesResponse());
        }
        return shards.inspect(
                        request.shardId(),
                        log -> log.repairs().entriesAt(request.fromLsn(), request.toLsn(), request.leaderEpoch()))
                .thenCompose(read -> onDisk(read.orElseThrow()))
                .thenApply(entries -> new ReplicaEntriesResponse(Utils.toArray(entries)))
                .exceptionally(unreadable -> new ReplicaEntriesResponse());
    }

    /**
     * Returns whether any hole was filled, or the log is being reopened.
     *
     * @param lossAccepted whether fillers replace the entries that no replica provides
     */
    CompletableFuture<Boolean> fillAll(int shardId, List<Integer> donors, boolean lossAccepted) {
        return shards.inspect(shardId, log -> log.repairs().repairEntries())
                .thenCompose(found -> {
                    EntryRepair repair = found.orElseThrow();
                    CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
                    for (Hole hole : repair.holes()) {
                        any = any.thenCompose(soFar -> fill(shardId, repair, hole, donors, lossAccepted)
                                .thenApply(filled -> soFar || filled));
                    }
                    return any.thenComposeAsync(
                            filled -> repair.needsReplay()
                                    ? shards.replication().replay(shardId, repair)
                                    : CompletableFuture.completedFuture(filled),
                            disk);
                })
                .exceptionally(closed -> false);
    }

    private CompletableFuture<Boolean> fill(
            int shardId, EntryRepair repair, Hole hole, List<Integer> donors, boolean lossAccepted) {
        var request = new ReplicaEntriesRequest(
                metadata.image().clusterId(), shardId, hole.fromLsn(), hole.toLsn(), Math.max(0, repair.epochOf(hole)));
        List<ByteBuffer> copies = new ArrayList<>();
        return onDisk(() -> repair.correct(hole))
                .thenCompose(corrected -> corrected || !hole.lacksEntries()
                        ? CompletableFuture.completedFuture(corrected)
                        : ReplicaRepair.any(
                                donors,
                                donor -> peers.send(donor, ReplicationApis.REPLICA_ENTRIES, request, TIMEOUT)
                                        .thenCompose(response -> onDisk(() -> {
                                            copies.add(ByteBuffer.wrap(((ReplicaEntriesResponse) response).entries()));
                                            return repair.patch(hole, copies);
                                        }))))
                .thenCompose(repaired -> onDisk(() -> {
                    if (repaired) {
                        LOG.info("event=entries_repaired shard={} entries=\"{}\"", shardId, hole);
                    } else if (lossAccepted && repair.discard(hole)) {
                        LOG.warn("event=entries_discarded shard={} entries=\"{}\"", shardId, hole);
                        return true;
                    }
                    return repaired;
                }))
                .exceptionally(failure -> {
                    LOG.warn("event=entries_not_repaired shard={} entries=\"{}\"", shardId, hole, failure);
                    return false;
                });
    }

    private <T> CompletableFuture<T> onDisk(IoSupplier<T> task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return task.get();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                disk);
    }
}
