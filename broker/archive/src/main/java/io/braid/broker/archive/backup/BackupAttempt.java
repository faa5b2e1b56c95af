package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.Parallel;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.BackupStepRequest.Step;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One attempt to create a restore point. No leader resumes commits before all have taken their snapshots, so the point
 * is a state that a simultaneous crash of all brokers could have left. Transactions, group offsets and dead letters
 * recover from it as they do from a crash. Owned by one thread; blocks.
 */
final class BackupAttempt {
    static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(30);
    private static final int CHECK_THREADS = 4;

    /** A complete point. Damage to the archive does not prevent it, or one lost object would end all backups. */
    record Created(RestorePoint point, Damage damage) {}

    private final int nodeId;
    private final MetadataSource metadata;
    private final ObjectStore store;
    private final PointLeaders leaders;
    private final ClusterImage before;
    private final PointId id;

    BackupAttempt(int nodeId, MetadataSource metadata, ObjectStore store, PointLeaders leaders) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.store = store;
        this.leaders = leaders;
        this.before = leaders.image();
        this.id = leaders.id();
    }

    Created run() throws IOException, InterruptedException {
        Optional<ShardImage> leaderless = leaders.leaderless();
        if (leaderless.isPresent()) {
            throw new IOException("shard " + leaderless.get().id() + " has no leader; see braid health");
        }
        PointIndex index = PointIndex.list(store, id.clusterId());
        Set<String> suspects = Damage.suspects(store, index);
        // A later loss changes a leader epoch, which fails the cut.
        LostRecords.hold(metadata, store, index, leaders);
        // Commits are held only if the brokers and the store have just responded.
        leaders.perform(Step.CHECK, PointLeaders.STEP_TIMEOUT);
        store.put(id.startedKey(), ObjectStore.Content.of(new byte[0]));
        try {
            ClusterImage atCut = metadata.image();
            leaders.perform(Step.CUT, PointLeaders.STEP_TIMEOUT);
            leaders.perform(Step.RELEASE, PointLeaders.STEP_TIMEOUT);
            ClusterImage after = currentImage();
            requireUnchanged(after);
            requireSameCopies(atCut, after);
            List<ShardBackup> shards = leaders.collect(Step.UPLOAD, UPLOAD_TIMEOUT, ShardBackup::read);
            shards.sort(Comparator.comparingInt(ShardBackup::shardId));
            requireStored(shards);
            Damage damage = new Damage(metadata.runtime(), store, id);
            Parallel.forEach(
                    metadata.runtime(), CHECK_THREADS, shards, shard -> damage.checkArchive(shard, suspects::contains));
            if (!damage.isEmpty()) {
                damage.save();
            }
            return new Created(RestorePoint.upload(store, id, after, shards), damage);
        } catch (IOException | InterruptedException | RuntimeException e) {
            leaders.abandon();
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
        for (Restore restore : after.restores().all()) {
            if (!restore.isRunning() && !before.restores().all().contains(restore)) {
                throw new IOException("the restore " + restore.name() + " ended during the cut");
            }
            if (restore.isReplacing() && !hasSameStagedTopics(restore, after)) {
                throw new IOException("the restore " + restore.name() + " replaced topics during the cut");
            }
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

    /** Otherwise, the snapshots may lack records that the metadata declares complete. */
    private boolean hasSameStagedTopics(Restore restore, ClusterImage after) {
        return before.restores().get(restore.id()).filter(Restore::isReplacing).isPresent()
                && before.topicNames(restore.stagedPrefix(), "").size()
                        == after.topicNames(restore.stagedPrefix(), "").size();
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
}
