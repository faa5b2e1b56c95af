package io.braid.controller.state;

import io.braid.controller.BrokerDecisions;
import io.braid.controller.Decisions;
import io.braid.controller.MetadataVersion;
import io.braid.controller.ReplicaPlacement;
import io.braid.controller.SchemaIds;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterDisks;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.Restore;
import io.braid.image.RetentionPause;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/** Derives the first metadata of a restored cluster from the metadata of a restore point. Pure. */
public final class RestoredMetadata {
    /** Exceeds the elections that the source can hold after the restore point, so clients never see an epoch decrease. */
    private static final int LEADER_EPOCH_GAP = 100_000;

    /** Each restore starts a new range of producer ids of this size. No cluster allocates that many by itself. */
    private static final long PRODUCER_ID_RANGE = 1L << 40;

    private RestoredMetadata() {}

    /**
     * Places the shards on new brokers, which are fenced and in sync. Pauses mirror links, ends restores, and drops the
     * controllers and the settings of individual brokers. Raises a level below the minimum.
     *
     * @param racks the rack of each new broker by id, or "" for none
     */
    public static MetadataState of(ClusterImage source, String clusterId, SortedMap<Integer, String> racks) {
        long version = source.version() + 1;
        List<BrokerImage> brokers = new ArrayList<>();
        racks.forEach((id, rack) -> brokers.add(new BrokerImage(
                id,
                version,
                Uuid.ZERO_UUID,
                BrokerDecisions.NEVER_STARTED,
                List.of(),
                List.of(),
                Optional.of(rack).filter(name -> !name.isEmpty()),
                MetadataVersion.supported(),
                true)));

        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ClusterCreated(clusterId, source.metadataVersion()));
        records.add(new MetadataRecord.ControllersChanged(List.of()));
        records.add(new MetadataRecord.DisksChanged(ClusterDisks.NONE));
        records.add(new MetadataRecord.ProducerIdsAllocated(firstProducerId(source) + PRODUCER_ID_RANGE));
        SchemaIds.avoid(source.schemas(), source.schemas().nextId())
                .ifPresent(skipped -> records.add(new MetadataRecord.SchemasChanged(skipped)));
        source.brokers().forEach(old -> records.add(new MetadataRecord.BrokerUnregistered(old.id())));
        brokers.forEach(broker -> records.add(new MetadataRecord.BrokerRegistered(broker)));
        source.pools().forEach(pool -> place(source, pool, brokers, records));
        source.forEachConfig(config -> {
            if (config.is(ConfigResourceType.BROKER) && !config.name().isEmpty()) {
                records.add(new MetadataRecord.ConfigsChanged(config.type(), config.name(), Configs.EMPTY));
            }
        });
        for (MirrorLink link : source.mirrorLinks()) {
            records.add(new MetadataRecord.MirrorLinkChanged(
                    link.with(link.source(), link.prefixes(), link.bytesPerSecond(), true)));
        }
        source.restores().running().forEach(restore -> records.add(new MetadataRecord.RestoreChanged(ended(restore))));
        return new MetadataState(withMinimumLevel(source.apply(version, records)), RequestTable.EMPTY);
    }

    /** The raise cannot fail, because all brokers are new. */
    private static ClusterImage withMinimumLevel(ClusterImage image) {
        return MinimumLevel.isPending(image)
                ? image.apply(
                        image.version(),
                        Decisions.decide(MinimumLevel.RAISE, image, image.version())
                                .records())
                : image;
    }

    /** The new cluster lacks the restore's point. Topics whose predecessors are already deleted need only their staged records. */
    private static Restore ended(Restore restore) {
        if (restore.phase() == Restore.Phase.FILLING) {
            return restore.with(restore.phase(), restore.progress(), "");
        }
        return restore.with(
                restore.isReplacing() ? Restore.Phase.FILLING : Restore.Phase.CANCELING,
                restore.progress().withOmission(describeEnd(restore)),
                "");
    }

    /** Returns a warning for each restore that a cluster with this source cannot complete. */
    public static List<String> unfinishedRestores(ClusterImage source) {
        return source.restores().running().stream()
                .filter(restore -> restore.phase().compareTo(Restore.Phase.FILLING) < 0)
                .map(RestoredMetadata::describeEnd)
                .toList();
    }

    private static String describeEnd(Restore restore) {
        return "the restore of " + restore.spec().describe()
                + " had not finished in this cluster's restore point, and is canceled;"
                + " for its records and offsets, build a cluster from the point " + restore.point();
    }

    /** Returns the source's metadata with a {@link RetentionPause} for the entire cluster. */
    public static ClusterImage withRetentionPaused(ClusterImage source) {
        Configs settings = Configs.of(Map.of(RetentionPause.CLUSTER_KEY, "true"))
                .over(Configs.of(source.config(ConfigResourceType.BROKER, "")));
        return source.apply(
                source.version() + 1,
                List.of(new MetadataRecord.ConfigsChanged(ConfigResourceType.BROKER.id(), "", settings)));
    }

    /** A pool with too few brokers keeps its target replication factor, and grows when more brokers join. */
    private static void place(
            ClusterImage source, PoolImage pool, List<BrokerImage> brokers, List<MetadataRecord> records) {
        int factor = Math.min(pool.wantedReplicationFactor(), brokers.size());
        records.add(new MetadataRecord.PoolChanged(
                pool.id(), factor, pool.wantedReplicationFactor(), pool.uncleanElection()));
        List<List<Integer>> placement = pool.poolClass() == PoolClass.PINNED
                ? List.of(pinnedReplicas(source, pool, brokers, factor))
                : ReplicaPlacement.evenly(brokers, factor, pool.shardCount());
        for (int index = 0; index < pool.shardCount(); index++) {
            ShardImage old = source.shard(ShardImage.id(pool.id(), index)).orElseThrow();
            List<Integer> replicas = placement.get(index);
            records.add(new MetadataRecord.ShardChanged(new ShardImage(
                    old.id(),
                    replicas,
                    replicas,
                    ShardImage.NO_LEADER,
                    Math.addExact(old.leaderEpoch(), LEADER_EPOCH_GAP),
                    old.version() + 1,
                    replicas.get(0))));
        }
    }

    /** A pinned shard keeps its replica list if the new cluster has those broker ids. */
    private static List<Integer> pinnedReplicas(
            ClusterImage source, PoolImage pool, List<BrokerImage> brokers, int factor) {
        List<Integer> old =
                source.shard(ShardImage.id(pool.id(), 0)).orElseThrow().target();
        return old.size() == factor
                        && brokers.stream().map(BrokerImage::id).toList().containsAll(old)
                ? old
                : ReplicaPlacement.replicas(brokers, factor, pool.id());
    }

    /** Returns the lowest producer id that this cluster has issued. Lower ids come from the source of a restore. */
    public static long firstProducerId(ClusterImage image) {
        return image.nextProducerId() / PRODUCER_ID_RANGE * PRODUCER_ID_RANGE;
    }
}
