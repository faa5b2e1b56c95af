package io.braid.broker.archive.restore;

import io.braid.broker.archive.point.ErasureLedger;
import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.RestoredErasures;
import io.braid.controller.state.RestoredMetadata;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.Erasures;
import io.braid.log.disk.DiskDriver;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.internals.Topic;

/**
 * Restores one node. Every node derives the same metadata from the {@link RestorePlan} and installs its own replicas,
 * so the nodes do not communicate, and then start like a cluster after a full shutdown. A failed run can be repeated.
 *
 * @param disk the driver for the directories of {@code config}
 * @param source the points to choose from; their store is only read
 * @param target the node's own store
 */
public record NodeRestore(
        NodeConfig config,
        NodeRuntime runtime,
        DiskDriver disk,
        RestorePoints source,
        ObjectStore target,
        Options options,
        Progress progress) {
    /**
     * The operator's choices.
     *
     * @param partial whether to continue without damaged objects
     * @param missing receives a line for each range of offsets that is lost with them
     * @param warnings receives the problems that do not concern damaged objects
     */
    public record Options(
            boolean pausesRetention, boolean partial, Consumer<String> missing, Consumer<String> warnings) {}

    /** Receives the stored bytes that are restored so far, on any thread. */
    public interface Progress {
        void report(long doneBytes, long totalBytes);
    }

    /** Runs when the node has all its data, but cannot start yet. */
    public interface Barrier {
        void await(RestorePlan plan) throws IOException;
    }

    public RestorePlan run(String pointName, String clusterId, SortedMap<Integer, String> brokers) throws IOException {
        return run(pointName, clusterId, brokers, plan -> {});
    }

    /**
     * Restores the node. Blocks.
     *
     * @param pointName the point; "" selects the one that this restore started with, or else the newest
     * @param clusterId the id of the new cluster; "" selects a random one
     */
    public RestorePlan run(String pointName, String clusterId, SortedMap<Integer, String> brokers, Barrier barrier)
            throws IOException {
        int nodeId = config.node().nodeId();
        try (RestoreDirectories directories = new RestoreDirectories(config)) {
            Optional<RestorePlan> started = directories.startedPlan();
            String id = clusterId.isEmpty()
                    ? started.map(RestorePlan::clusterId)
                            .orElse(runtime.randomUuid().toString())
                    : clusterId;
            RestorePoint point = choosePoint(pointName, id);
            RestorePlan plan = new RestorePlan(id, point.id(), brokers, options.pausesRetention());
            if (started.isPresent()) {
                plan.requireSame(started.get());
            } else {
                plan.requireNotRestored(target, nodeId);
            }

            // Once this node counts as restored, the others may be running, so it must not write to their archive
            // again.
            if (directories.areAllMarked(plan) && plan.isRestored(target, nodeId)) {
                directories.begin(plan, runtime, disk);
            } else {
                copy(point, plan, directories);
            }
            barrier.await(plan);
            directories.finish(plan);
            return plan;
        }
    }

    private void copy(RestorePoint point, RestorePlan plan, RestoreDirectories directories) throws IOException {
        ClusterImage saved = point.image(source.store(), ClusterImage.EMPTY, directories.topicFiles(runtime));
        plan.claim(target);
        List<Erasure> erasures = plan.agreeOnErasures(target, laterErasures(saved));
        ClusterImage image = RestoredErasures.applyTo(saved, erasures);
        long repeated =
                image.erasures().all().stream().filter(Erasures::isRevived).count();
        if (repeated > 0) {
            options.warnings()
                    .accept(
                            "erasures that the new cluster repeats: " + repeated
                                    + "; it lacks the erased topics, and readers of topics with erased records wait until those are rewritten; see braid erasures");
        }
        MetadataState metadata = RestoredMetadata.of(
                plan.pausesRetention() ? RestoredMetadata.withRetentionPaused(image) : image,
                plan.clusterId(),
                plan.brokers());
        RestoredMetadata.unfinishedRestores(image).forEach(options.warnings());
        directories.begin(plan, runtime, disk);
        restoreShards(point, plan, metadata.image(), directories);
        if (config.node().isController()) {
            directories.writeMetadata(metadata);
        }
        plan.claim(target); // Another node may have stored a different plan at the same time.
        if (!erasures.equals(plan.agreeOnErasures(target, erasures))) {
            throw new IOException("the source started an erasure during the restore; run the command again");
        }
        plan.markRestored(target, config.node().nodeId());
    }

    /** Also searches the node's store, which may be the source's own and newer than a second store. */
    private List<Erasure> laterErasures(ClusterImage saved) throws IOException {
        Map<Long, Erasure> byVersion = new TreeMap<>();
        for (ObjectStore store : List.of(source.store(), target)) {
            new ErasureLedger(store, saved.clusterId())
                    .after(saved.version())
                    .forEach(erasure -> byVersion.put(erasure.version(), erasure));
        }
        return List.copyOf(byVersion.values());
    }

    private RestorePoint choosePoint(String name, String clusterId) throws IOException {
        Optional<RestorePlan> stored = RestorePlan.load(target, clusterId);
        RestorePoint point = source.find(
                name.isEmpty() && stored.isPresent() ? stored.get().point().name() : name);
        if (point.id().clusterId().equals(clusterId)) {
            throw new IOException("--cluster-id " + clusterId + " is the id of the source; choose a new id");
        }
        if (name.isEmpty() && stored.isEmpty()) {
            requireNoKnownLoss(point.id());
        }
        return point;
    }

    private void requireNoKnownLoss(PointId newest) throws IOException {
        for (Hold hold : PointIndex.list(source.store(), newest.clusterId()).holds()) {
            if (hold.isForLoss() && !hold.point().equals(newest)) {
                throw new IOException("the cluster lost records after restore point "
                        + hold.point().name() + ", so the newest point " + newest.name()
                        + " lacks them; choose one with --point");
            }
        }
    }

    private void restoreShards(RestorePoint point, RestorePlan plan, ClusterImage image, RestoreDirectories directories)
            throws IOException {
        // Each node starts with the shards that it will lead, so nodes that run together copy different objects.
        ToIntFunction<ShardBackup> rank = shard -> image.shard(shard.shardId())
                .orElseThrow()
                .replicas()
                .indexOf(config.node().nodeId());
        List<ShardBackup> shards = point.shards().stream()
                .filter(shard -> rank.applyAsInt(shard) >= 0)
                .sorted(Comparator.comparingInt(rank))
                .toList();
        long totalBytes = shards.stream().mapToLong(ShardBackup::storedBytes).sum();
        AtomicLong doneBytes = new AtomicLong();
        LongConsumer advance = bytes -> progress.report(doneBytes.addAndGet(bytes), totalBytes);
        ArchiveCopy archive = new ArchiveCopy(runtime, source.store(), target, plan, directories.scratch(), advance);
        TopicSettingsCache settings = new TopicSettingsCache(
                new TopicConfigs(config.values()), config.node().nodeId());
        for (int i = 0; i < shards.size(); i++) {
            ShardBackup shard = shards.get(i);
            List<String> missing = new ReplicaRestore(
                            runtime, disk, archive, image, settings, shard, directories.log(i))
                    .run(options.partial());
            missing.forEach(options.missing());
            if (missing.stream().anyMatch(line -> line.contains("=" + Topic.TRANSACTION_STATE_TOPIC_NAME + " "))) {
                options.warnings()
                        .accept(
                                "the coordinators have lost transaction state, so a transaction that was unfinished at the restore point"
                                        + " can be aborted, or block read_committed consumers; find those with kafka-transactions.sh find-hanging, and abort them");
            }
            advance.accept(shard.storedBytes() - shard.archivedBytes());
        }
    }
}
