package io.braid.broker.archive.restore;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.image.ClusterImage;
import io.braid.log.LogDirectory;
import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.Catalog;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DurableFiles;
import io.braid.log.remote.DamagedObject;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.salvage.LogSalvage;
import io.braid.log.salvage.MissingRange;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Restores one replica and its archive. Blocks. */
record ReplicaRestore(
        NodeRuntime runtime,
        DiskDriver disk,
        ArchiveCopy archive,
        ClusterImage image,
        TopicSettingsCache settings,
        ShardBackup shard,
        LogDirectory directory) {
    /** Returns a line for each range of missing offsets, which only a partial restore accepts. */
    List<String> run(boolean partial) throws IOException {
        Damage damage = new Damage(archive.runtime(), archive.source(), point());
        DurableFiles.deleteTree(archive.scratch());
        try {
            Catalog[] catalog = {null};
            damage.check(
                    "catalog",
                    () -> catalog[0] =
                            shard.loadCatalog(archive.source(), point()).orElse(null));
            Map<ObjectName, DamagedObject> damaged =
                    catalog[0] == null ? Map.of() : archive.copy(shard.shardId(), catalog[0], damage);
            // An interrupted run may have installed a salvaged log, which is no proof of an intact snapshot.
            if (archive.plan().isSalvaged(archive.target(), shard.shardId())) {
                directory.drop(shard.shardId());
            }
            boolean hasSnapshot = directory.shardsOnDisk().contains(shard.shardId())
                    || damage.check("snapshot", () -> shard.install(archive.source(), point(), directory));
            if (damage.isEmpty()) {
                archive.plan().agreeOnSalvage(archive.target(), shard.shardId(), Optional.empty());
                if (catalog[0] != null) {
                    save(catalog[0]);
                }
                return List.of();
            }
            if (new RestorePoints(archive.runtime(), archive.source(), point().clusterId())
                    .ids().stream().noneMatch(point()::equals)) {
                throw new IOException("restore point " + point().name()
                        + " has expired during the restore; keep another with braid backup hold, and start over");
            }
            if (!partial) {
                throw new IOException(
                        damage.describe()
                                + "; start over with another point or a copy of the store, or add --partial to restore the rest and list the missing offsets");
            }
            return salvage(hasSnapshot, Optional.ofNullable(catalog[0]), damaged, damage);
        } finally {
            DurableFiles.deleteTree(archive.scratch());
        }
    }

    private List<String> salvage(
            boolean hasSnapshot, Optional<Catalog> catalog, Map<ObjectName, DamagedObject> damaged, Damage damage)
            throws IOException {
        try (LogSalvage salvage = new LogSalvage(
                runtime,
                disk,
                archive.scratch().resolve("salvage.log"),
                archive.target(),
                archive.plan().clusterId(),
                shard.shardId())) {
            LogSalvage.Result result;
            if (hasSnapshot) {
                shard.install(archive.source(), point(), salvage.scratch());
                // The snapshot has a copy of the catalog.
                result = salvage.replace(
                        catalog.isPresent()
                                ? damaged
                                : archive.copy(shard.shardId(), salvage.state().catalog(), damage),
                        this::isCompacted);
            } else {
                directory.drop(shard.shardId());
                result = salvage.fromArchive(catalog.orElse(ArchiveState.NONE.catalog()), damaged.keySet());
            }
            List<String> lines = describe(hasSnapshot ? result.missing() : withUnknownPartitions(result.missing()));
            archive.plan().agreeOnSalvage(archive.target(), shard.shardId(), Optional.of(lines));
            salvage.apply(result.state(), directory);
            if (result.state().exists()) {
                save(result.state().catalog());
            }
            return lines;
        }
    }

    private boolean isCompacted(Uuid topicId) {
        return image.topic(topicId)
                .filter(topic -> settings.of(image, topic).compact())
                .isPresent();
    }

    /** Adds the shard's partitions of which the archive has no record. */
    private List<MissingRange> withUnknownPartitions(List<MissingRange> known) {
        Map<Map.Entry<Uuid, Integer>, MissingRange> ranges = new HashMap<>();
        known.forEach(range -> ranges.put(Map.entry(range.topicId(), range.storedAs()), range));
        image.forEachTopic(topic -> {
            for (int partition = 0; partition < topic.partitionCount() && !topic.isView(); partition++) {
                if (topic.shardOf(partition) == shard.shardId()) {
                    int storedAs = topic.storedAs(partition);
                    ranges.putIfAbsent(
                            Map.entry(topic.id(), storedAs),
                            new MissingRange(topic.id(), storedAs, 0, MissingRange.UNKNOWN));
                }
            }
        });
        return List.copyOf(ranges.values());
    }

    /** Omits deleted topics. The copy that a move has left behind counts, because views read it. */
    private List<String> describe(List<MissingRange> ranges) {
        List<String> lines = new ArrayList<>();
        for (MissingRange range : ranges) {
            image.topic(range.topicId()).ifPresent(topic -> {
                int partition = topic.relocations().partitionOf(range.storedAs());
                if (partition >= 0) {
                    lines.add("missing topic=" + topic.name() + " partition=" + partition + " offsets="
                            + range.firstOffset() + "-"
                            + (range.lastOffset() == MissingRange.UNKNOWN ? "end" : Long.toString(range.lastOffset())));
                }
            });
        }
        lines.sort(null);
        return lines;
    }

    private void save(Catalog catalog) throws IOException {
        catalog.save(archive.target(), new ShardKeys(archive.plan().clusterId(), shard.shardId()));
    }

    private PointId point() {
        return archive.plan().point();
    }
}
