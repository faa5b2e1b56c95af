package io.braid.broker.replication;

import io.braid.broker.component.Component;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicaBatchRequest;
import io.braid.broker.peer.ReplicaBatchResponse;
import io.braid.broker.peer.ReplicaEntriesRequest;
import io.braid.broker.peer.ReplicaSegmentRequest;
import io.braid.broker.peer.ReplicaVerifyRequest;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.replica.LogComparison;
import io.braid.controller.ElectionHistory;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.damage.DamagedBatch;
import io.braid.log.damage.LogDamage;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this broker's damaged logs from other replicas. It first replaces single batches and entries, which also works if every replica is
 * damaged somewhere. If that is not enough and an in-sync replica is intact, the damaged one gives up its leadership and its place
 * in the ISR, and copies the leader's log. Its files stay until that copy is verified. Without such a replica, it rebuilds entire segments. A
 * batch or entry that no replica can provide stays corrupt until it is deleted, or an operator forces the election of its log. Thread-safe.
 */
public final class ReplicaRepair implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int BATCHES_PER_ATTEMPT = 256;
    private static final long QUIESCE_MS = 500;
    private static final long NO_BATCH = -1;

    private final int self;
    private final MetadataSource metadata;
    private final Shards shards;
    private final PeerCalls peers;
    private final Executor disk;
    private final HoleRepairs holes;
    private final SegmentRebuilds rebuilds;
    private final ReplicaHandover handover;
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<Integer> replacing = ConcurrentHashMap.newKeySet();

    /** The forced epoch of each damaged shard when its damage was found. */
    private final Map<Integer, Integer> forcedEpochs = new ConcurrentHashMap<>();

    /** @param disk runs the reads and writes of batches */
    public ReplicaRepair(
            int self, MetadataSource metadata, Shards shards, LogVerifier verifier, PeerCalls peers, Executor disk) {
        this.self = self;
        this.metadata = metadata;
        this.shards = shards;
        this.peers = peers;
        this.disk = disk;
        this.handover = new ReplicaHandover(self, metadata, shards.replication(), verifier, peers);
        this.holes = new HoleRepairs(metadata, shards, peers, disk);
        this.rebuilds = new SegmentRebuilds(metadata, shards, peers, disk);
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.REPLICA_BATCH, ReplicaBatchRequest.class, this::serve);
        handlers.respond(ReplicationApis.REPLICA_ENTRIES, ReplicaEntriesRequest.class, holes::serve);
        handlers.respond(ReplicationApis.REPLICA_VERIFY, ReplicaVerifyRequest.class, handover::serve);
        handlers.respond(ReplicationApis.REPLICA_SEGMENT, ReplicaSegmentRequest.class, rebuilds::serve);
    }

    @Override
    public void close() {
        rebuilds.close();
    }

    private CompletableFuture<ReplicaBatchResponse> serve(ReplicaBatchRequest request) {
        if (!request.clusterId().equals(metadata.image().clusterId())) {
            return CompletableFuture.completedFuture(new ReplicaBatchResponse());
        }
        if (request.baseOffset() == NO_BATCH) {
            return shards.replication()
                    .isIntact(request.shardId())
                    .thenApply(intact -> new ReplicaBatchResponse(intact, new byte[0]));
        }
        PartitionKey key = PartitionKey.of(request.topicId(), request.partition());
        return shards.inspect(request.shardId(), log -> log.repairs().batchAt(key, request.baseOffset()))
                .thenApplyAsync(
                        read -> {
                            try {
                                ByteBuffer batch = read.orElseThrow().get().orElseThrow();
                                return new ReplicaBatchResponse(true, Utils.toArray(batch));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        disk)
                .exceptionally(absentOrCorrupt -> new ReplicaBatchResponse());
    }

    /** Returns the damaged logs for an operator, whose forced election may come before the next {@link #poll}. */
    public Map<Integer, LogDamage> reportDamage() {
        ClusterImage image = metadata.image();
        Map<Integer, LogDamage> damaged = shards.replication().damaged();
        damaged.keySet().stream()
                .flatMap(id -> image.shard(id).stream())
                .forEach(shard -> forcedEpochs.putIfAbsent(shard.id(), ElectionHistory.forcedEpoch(image, shard)));
        return damaged;
    }

    /** Starts an attempt for each damaged or removed log that has none. */
    public void poll() {
        ClusterImage image = metadata.image();
        Map<Integer, LogDamage> damaged = shards.replication().damaged();
        replacing.stream().filter(id -> !damaged.containsKey(id)).forEach(id -> replace(id, false));
        forcedEpochs.keySet().retainAll(damaged.keySet());
        rebuilds.retain(damaged.keySet());
        damaged.forEach((id, damage) -> {
            ShardImage shard = image.shard(id).orElse(null);
            if (shard != null && shard.replicas().contains(self) && inFlight.add(id)) {
                List<Integer> others = Stream.concat(shard.replicas().stream(), handover.donors(id).stream())
                        .distinct()
                        .filter(broker ->
                                broker != self && LogComparison.isRunning(image, broker) && repairs(image, broker))
                        .toList();
                boolean lossAccepted = isLossAccepted(image, shard);
                var unused = patchAll(id, damage, others, lossAccepted)
                        .thenCompose(patched -> holes.fillAll(id, others, lossAccepted)
                                .thenCompose(filled -> lossAccepted
                                        ? acceptLoss(id, damage).thenApply(reopens -> reopens || filled)
                                        : CompletableFuture.completedFuture(filled))
                                .thenApply(progress -> progress || (patched && !damage.needsCopy())))
                        .thenCompose(progress ->
                                progress ? CompletableFuture.completedFuture(false) : wantsCopy(shard, damage, others))
                        .thenCompose(wanted -> wanted && shard.leader() == self && !replacing.contains(id)
                                ? shards.quiesce(List.of(id), QUIESCE_MS).thenApply(quiet -> true)
                                : CompletableFuture.completedFuture(wanted))
                        .thenAccept(wanted -> replace(id, wanted))
                        .whenComplete((done, failure) -> inFlight.remove(id));
            }
        });
        handover.poll(damaged.keySet());
    }

    static boolean repairs(ClusterImage image, int brokerId) {
        return image.broker(brokerId).stream()
                .flatMap(broker -> broker.features().stream())
                .anyMatch(
                        range -> range.name().equals(MetadataVersion.FEATURE) && range.max() >= MetadataVersion.REPAIR);
    }

    /** Returns false if no replica could provide one of the batches. */
    private CompletableFuture<Boolean> patchAll(
            int shardId, LogDamage damage, List<Integer> donors, boolean lossAccepted) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (DamagedBatch batch : damage.batches(BATCHES_PER_ATTEMPT)) {
            all = all.thenCompose(soFar -> any(donors, donor -> patch(shardId, damage, batch, donor))
                    .thenCompose(patched -> patched
                            ? CompletableFuture.completedFuture(true)
                            : discard(shardId, damage, batch, lossAccepted))
                    .thenApply(patched -> soFar && patched));
        }
        return all;
    }

    private CompletableFuture<Boolean> patch(int shardId, LogDamage damage, DamagedBatch batch, int donor) {
        PartitionKey key = batch.partition();
        return ask(donor, shardId, key.topicId(), key.partition(), batch.baseOffset())
                .thenApplyAsync(
                        response -> {
                            try {
                                boolean patched =
                                        response.intact() && damage.patch(batch, ByteBuffer.wrap(response.batch()));
                                if (patched) {
                                    LOG.info(
                                            "event=batch_repaired shard={} batch=\"{}\" donor={}",
                                            shardId,
                                            batch,
                                            donor);
                                }
                                return patched;
                            } catch (IOException e) {
                                LOG.warn("event=batch_not_repaired shard={} batch=\"{}\"", shardId, batch, e);
                                return false;
                            }
                        },
                        disk);
    }

    /** Returns whether an election was forced since the last attempt, and has chosen this log with its known damage. */
    private boolean isLossAccepted(ClusterImage image, ShardImage shard) {
        int forced = ElectionHistory.forcedEpoch(image, shard);
        Integer before = forcedEpochs.put(shard.id(), forced);
        return image.metadataVersion() >= MetadataVersion.FORCED_ELECTIONS
                && before != null
                && before < forced
                && shard.leader() == self;
    }

    /** Gives up the lost segments. Returns whether the log is reopened for that. */
    private CompletableFuture<Boolean> acceptLoss(int shardId, LogDamage damage) {
        damage.acceptLoss();
        return shards.replication().dropMissingFiles(shardId);
    }

    /** Discards a batch that no replica can provide, if its records were deleted or an operator has accepted their loss. */
    private CompletableFuture<Boolean> discard(
            int shardId, LogDamage damage, DamagedBatch batch, boolean lossAccepted) {
        return shards.replication()
                .isDeleted(shardId, batch)
                .thenApplyAsync(
                        deleted -> {
                            try {
                                boolean discarded = (deleted || lossAccepted) && damage.discard(batch, deleted);
                                if (discarded) {
                                    LOG.warn(
                                            "event=batch_discarded shard={} batch=\"{}\" deleted={}",
                                            shardId,
                                            batch,
                                            deleted);
                                }
                                return discarded;
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        disk);
    }

    /** Returns whether to copy an intact replica's log. If there is none, tries to rebuild the affected segments instead. */
    private CompletableFuture<Boolean> wantsCopy(ShardImage shard, LogDamage damage, List<Integer> others) {
        return mayReplace(shard, others)
                .thenCompose(wanted -> (wanted || !damage.needsCopy()
                                ? CompletableFuture.completedFuture(wanted)
                                : rebuilds.attempt(shard.id(), others))
                        .thenCompose(repairable -> {
                            damage.beyondRepair(!repairable);
                            return repairable ? CompletableFuture.completedFuture(null) : checkLeader(shard, damage);
                        })
                        .thenApply(done -> wanted));
    }

    /** An unreachable leader may be intact. */
    private CompletableFuture<Void> checkLeader(ShardImage shard, LogDamage damage) {
        CompletableFuture<Boolean> intact = shard.leader() == ShardImage.NO_LEADER || shard.leader() == self
                ? CompletableFuture.completedFuture(false)
                : isIntact(shard, shard.leader()).exceptionally(unreachable -> true);
        return intact.thenAccept(yes -> {
            if (!yes) {
                damage.onNoIntactLeader(shard.leaderEpoch());
            }
        });
    }

    private CompletableFuture<Boolean> isIntact(ShardImage shard, int broker) {
        return ask(broker, shard.id(), Uuid.ZERO_UUID, 0, NO_BATCH).thenApply(ReplicaBatchResponse::intact);
    }

    /** A follower stays in an ISR that has already lost a member, because writes may need it. It still serves most batches. */
    private CompletableFuture<Boolean> mayReplace(ShardImage shard, List<Integer> others) {
        boolean needed = shard.leader() != self
                && shard.isr().contains(self)
                && shard.isr().size() <= 2
                && !shard.isr().containsAll(shard.settledReplicas());
        return any(
                others.stream()
                        .filter(broker -> !needed && shard.isr().contains(broker))
                        .toList(),
                broker -> isIntact(shard, broker));
    }

    private void replace(int shardId, boolean wanted) {
        if (wanted && replacing.add(shardId)) {
            LOG.warn("event=replica_replacing shard={}", shardId);
        }
        if (wanted || replacing.remove(shardId)) {
            shards.replication().wantCopy(shardId, wanted);
        }
    }

    /** Tries one broker after the other, until one succeeds. */
    static CompletableFuture<Boolean> any(
            List<Integer> brokers, Function<Integer, CompletableFuture<Boolean>> attempt) {
        CompletableFuture<Boolean> result = CompletableFuture.completedFuture(false);
        for (int broker : brokers) {
            result = result.thenCompose(done -> done
                    ? CompletableFuture.completedFuture(true)
                    : attempt.apply(broker).exceptionally(unreachable -> false));
        }
        return result;
    }

    private CompletableFuture<ReplicaBatchResponse> ask(
            int broker, int shardId, Uuid topicId, int partition, long offset) {
        var request = new ReplicaBatchRequest(metadata.image().clusterId(), shardId, topicId, partition, offset);
        return peers.send(broker, ReplicationApis.REPLICA_BATCH, request, TIMEOUT)
                .thenApply(ReplicaBatchResponse.class::cast);
    }
}
