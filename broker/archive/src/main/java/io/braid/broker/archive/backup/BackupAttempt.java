package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.RemoteStorageKeys;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.BackupStepRequest;
import io.braid.broker.peer.BackupStepRequest.Step;
import io.braid.broker.peer.BackupStepResponse;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.EmptyPools;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import io.braid.image.Relocations;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.message.ByteReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One attempt to create a restore point. No leader resumes commits before all have taken their snapshots, so the point
 * is a state that a simultaneous crash of all brokers could have left. Transactions, group offsets and dead letters
 * recover from it as they do from a crash. Owned by one thread; blocks.
 */
final class BackupAttempt {
    static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MS = 500;

    /** Sends a step to a broker, which may be this one. */
    interface Leaders {
        CompletableFuture<BackupStepResponse> send(int brokerId, BackupStepRequest request, Duration timeout);
    }

    private final int nodeId;
    private final MetadataSource metadata;
    private final ObjectStore store;
    private final Leaders leaders;
    private final ClusterImage before;
    private final PointId id;
    private final Map<Integer, List<BackupStepRequest.Shard>> shardsByLeader = new TreeMap<>();

    BackupAttempt(int nodeId, MetadataSource metadata, ObjectStore store, Leaders leaders) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.store = store;
        this.leaders = leaders;
        this.before = metadata.image();
        this.id = PointId.create(before.clusterId(), System.currentTimeMillis());
    }

    RestorePoint run() throws IOException, InterruptedException {
        // A restore creates these shards empty. If one gets a leader during the cut, the attempt fails.
        Set<Integer> omitted = EmptyPools.offlineShards(before);
        for (ShardImage shard : before.shards()) {
            if (omitted.contains(shard.id())) {
                continue;
            }
            if (shard.leader() == ShardImage.NO_LEADER) {
                throw new IOException("shard " + shard.id() + " has no leader; see braid health");
            }
            shardsByLeader
                    .computeIfAbsent(shard.leader(), leader -> new ArrayList<>())
                    .add(new BackupStepRequest.Shard(shard.id(), shard.leaderEpoch()));
        }
        // Commits are held only if the brokers and the store have just responded.
        perform(Step.CHECK, STEP_TIMEOUT);
        store.put(id.startedKey(), ObjectStore.Content.of(new byte[0]));
        try {
            ClusterImage atCut = metadata.image();
            perform(Step.CUT, STEP_TIMEOUT);
            perform(Step.RELEASE, STEP_TIMEOUT);
            ClusterImage after = currentImage();
            requireUnchanged(after);
            requireSameCopies(atCut, after);
            List<ShardBackup> shards = new ArrayList<>();
            for (BackupStepResponse response : perform(Step.UPLOAD, UPLOAD_TIMEOUT)) {
                shards.addAll(new ByteReader(response.uploaded()).readList(ShardBackup::read));
            }
            shards.sort(Comparator.comparingInt(ShardBackup::shardId));
            requireStored(shards);
            return RestorePoint.upload(store, id, after, shards);
        } catch (IOException | InterruptedException | RuntimeException e) {
            for (int broker : shardsByLeader.keySet()) {
                var unused = send(broker, Step.ABANDON, STEP_TIMEOUT);
            }
            throw e;
        }
    }

    /** Returns an image with every change that any broker had seen at the cut, by committing a harmless command. */
    private ClusterImage currentImage() throws IOException, InterruptedException {
        long brokerEpoch = before.broker(nodeId).map(BrokerImage::epoch).orElse(-1L);
        try {
            CommandResult result = metadata.submit(new Command.AllocateProducerIds(nodeId, brokerEpoch))
                    .get();
            if (!result.ok()) {
                throw new IOException("the controllers did not confirm the metadata: " + result.message());
            }
        } catch (ExecutionException e) {
            throw new IOException(Backups.reason(e), e);
        }
        return metadata.image();
    }

    /** A new shard or leader was not held. A promotion may declare a copy complete that the snapshots have only in part. */
    private void requireUnchanged(ClusterImage after) throws IOException {
        for (ShardImage shard : after.shards()) {
            if (before.shard(shard.id())
                    .filter(old -> old.leaderEpoch() == shard.leaderEpoch())
                    .isEmpty()) {
                throw new IOException("shard " + shard.id() + " got a new leader during the cut");
            }
        }
        if (after.shards().size() != before.shards().size()) {
            throw new IOException("a shard was removed during the cut");
        }
        for (MirrorLink link : after.mirrorLinks()) {
            if (!before.mirrorLink(link.id())
                    .map(MirrorLink::promotions)
                    .orElse(List.of())
                    .equals(link.promotions())) {
                throw new IOException("the mirror link " + link.name() + " is promoting topics");
            }
        }
    }

    /** The snapshots may lack the last records of a partition's new home, or still have those of a released copy. */
    static void requireSameCopies(ClusterImage atCut, ClusterImage after) throws IOException {
        ImageChanges changes = after.changesSince(atCut);
        for (List<TopicImage> topics : List.of(changes.topicsCreated(), changes.topicsChanged())) {
            for (TopicImage topic : topics) {
                Relocations old =
                        atCut.topic(topic.id()).map(TopicImage::relocations).orElse(Relocations.NONE);
                // A copy that was begun after the first image may also have been released before the second.
                boolean[] same = {old.nextStoredAs() == topic.relocations().nextStoredAs()};
                topic.relocations()
                        .difference(
                                old,
                                (was, now) -> same[0] &= was == null
                                        || (now != null
                                                && was.home().equals(now.home())
                                                && now.locations().containsAll(was.locations())));
                if (!same[0]) {
                    throw new IOException("a partition of " + topic.name() + " moved during the cut");
                }
            }
        }
    }

    /** Detects brokers that write to different stores, such as a directory that is not shared. */
    private void requireStored(List<ShardBackup> shards) throws IOException {
        AtomicInteger missing = new AtomicInteger(
                shards.stream().mapToInt(shard -> shard.files().parts().size()).sum());
        store.list(PointId.dataPrefix(id.clusterId()) + id.name() + "/", object -> missing.decrementAndGet());
        if (missing.get() > 0) {
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    missing + " uploaded objects are not in " + store + "; " + RemoteStorageKeys.URL
                            + " must name the same store on all brokers");
        }
    }

    private List<BackupStepResponse> perform(Step step, Duration timeout) throws IOException, InterruptedException {
        Map<Integer, CompletableFuture<BackupStepResponse>> pending = new TreeMap<>();
        shardsByLeader.keySet().forEach(broker -> pending.put(broker, send(broker, step, timeout)));
        List<BackupStepResponse> responses = new ArrayList<>();
        for (var entry : pending.entrySet()) {
            BackupStepResponse response = await(entry.getKey(), entry.getValue());
            if (!response.problem().isEmpty()) {
                throw new IOException("broker " + entry.getKey() + ": " + response.problem());
            }
            responses.add(response);
        }
        return responses;
    }

    private CompletableFuture<BackupStepResponse> send(int broker, Step step, Duration timeout) {
        return leaders.send(
                broker, new BackupStepRequest(id.clusterId(), id.name(), step, shardsByLeader.get(broker)), timeout);
    }

    /** Watches the metadata as well, because a host that loses power closes no connection. */
    private BackupStepResponse await(int broker, CompletableFuture<BackupStepResponse> response)
            throws InterruptedException {
        while (true) {
            try {
                return response.get(POLL_MS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                return new BackupStepResponse(Backups.reason(e));
            } catch (TimeoutException e) {
                if (metadata.image().broker(broker).map(BrokerImage::fenced).orElse(true)) {
                    return new BackupStepResponse("the broker has stopped");
                }
            }
        }
    }
}
