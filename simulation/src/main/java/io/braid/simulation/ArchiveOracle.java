package io.braid.simulation;

import io.braid.image.ShardImage;
import io.braid.log.catalog.Catalog;
import io.braid.log.entry.EntryType;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.simulation.SimRestorePoints.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Checks the store against the replicas' disks, also after unclean elections that lose entries.
 *
 * <p>A replica is <em>protected</em> from the time when it is in sync and has applied its catalog until it is unassigned.
 * A replica that still replays the log, or that returns with the files of an earlier assignment, may name deleted objects.
 */
final class ArchiveOracle {
    static final String REPLICAS = "the objects of every possible leader exist";
    static final String POINTS = "the objects of every restore point exist";
    static final String COMPLETE = "a catalog holds each live batch once";
    static final String APPLIED = "an applied catalog stays in the log";
    static final String ORPHAN = "the deletion of the orphan";

    private final SimCluster cluster;
    private final SimObjectStore store;
    /** The protected disks by shard and broker. */
    private final Map<Integer, Map<Integer, ShardDisk>> protectedDisks = new HashMap<>();
    /** The shards that have elected an unprotected replica with a catalog. */
    private final Set<Integer> unchecked = new HashSet<>();

    private final Set<ObjectName> checkedCatalogs = new HashSet<>();

    ArchiveOracle(SimCluster cluster, SimObjectStore store) {
        this.cluster = cluster;
        this.store = store;
    }

    private Map<Integer, ShardDisk> protectedDisks(ShardImage shard) {
        return protectedDisks.computeIfAbsent(shard.id(), id -> new HashMap<>());
    }

    private ShardDisk disk(ShardImage shard, int brokerId) {
        return cluster.machine(brokerId).disk(shard.id());
    }

    private boolean isProtected(ShardImage shard, int brokerId) {
        return disk(shard, brokerId).equals(protectedDisks(shard).get(brokerId));
    }

    void onAssigned(ShardImage shard) {
        protectedDisks(shard).keySet().retainAll(shard.replicas());
    }

    void onUncleanElection(ShardImage shard) {
        if (isProtected(shard, shard.leader())) {
            cluster.tally.count("unclean elections with an archive");
        } else if (lastCatalog(disk(shard, shard.leader())).isPresent()) {
            cluster.tally.count("unclean elections of unprotected replicas");
            unchecked.add(shard.id());
        }
    }

    private static Optional<ObjectName> lastCatalog(ShardDisk disk) {
        List<LogEntry> log = disk.live();
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i).is(EntryType.ARCHIVE_CATALOG)) {
                return Optional.of(log.get(i).catalog());
            }
        }
        return Optional.empty();
    }

    /** Checks that the store has every needed object. */
    void checkObjects(List<Point> points) {
        Set<String> stored = new HashSet<>(store.objects.keys());
        for (ShardImage shard : cluster.oracle.newestImage().shards()) {
            if (!unchecked.contains(shard.id())) {
                shard.replicas().forEach(brokerId -> checkReplica(shard, brokerId, stored));
            }
        }
        points.stream()
                .filter(point -> !unchecked.contains(point.shardId()))
                .forEach(point -> checkStored(POINTS, point.pin(), point.catalog(), stored));
    }

    private void checkReplica(ShardImage shard, int brokerId, Set<String> stored) {
        ShardDisk disk = disk(shard, brokerId);
        ObjectName applied = disk.archive().catalog().name();
        int at = Lsns.index(disk.live(), disk.archive().catalogLsn());
        if (disk.archive().exists()
                && (at == disk.live().size() || !disk.live().get(at).catalog().equals(applied))) {
            throw Oracle.violation(APPLIED, "shard %d: broker %d has no entry for %s", shard.id(), brokerId, applied);
        }
        boolean inSync = shard.isr().contains(brokerId) && cluster.oracle.intact(brokerId);
        lastCatalog(disk).ifPresent(last -> {
            if (inSync && last.equals(applied)) {
                protectedDisks(shard).put(brokerId, disk);
            }
            if (inSync || isProtected(shard, brokerId)) {
                checkStored(REPLICAS, "broker " + brokerId, last, stored);
            }
        });
    }

    private void checkStored(String invariant, String owner, ObjectName catalog, Set<String> stored) {
        for (String key : store.keysOf(catalog)) {
            if (!stored.contains(key)) {
                throw Oracle.violation(invariant, "%s has catalog %s, but the store lacks %s", owner, catalog, key);
            }
        }
    }

    /** Compares a committed catalog with the log before its entry. */
    void onApplied(int shardId, ShardDisk disk) {
        Catalog catalog = disk.archive().catalog();
        if (!checkedCatalogs.add(catalog.name())) {
            return;
        }
        List<LogEntry> log =
                disk.live().subList(0, Lsns.index(disk.live(), disk.archive().catalogLsn()));
        List<LogEntry> archived = batches(catalog);
        long previousLsn = -1;
        for (LogEntry batch : archived) {
            if (batch.lsn() <= previousLsn || batch.lsn() >= catalog.endLsn() || !contains(log, batch)) {
                throw Oracle.violation(COMPLETE, "shard %d: %s has the extra batch %s", shardId, catalog.name(), batch);
            }
            previousLsn = batch.lsn();
        }
        for (LogEntry batch : liveBatches(log)) {
            if (batch.lsn() < catalog.endLsn() && !contains(archived, batch)) {
                throw Oracle.violation(COMPLETE, "shard %d: %s lacks %s", shardId, catalog.name(), batch);
            }
        }
    }

    private List<LogEntry> batches(Catalog catalog) {
        return catalog.entries().stream()
                .flatMap(entry -> store.batches(entry).stream())
                .toList();
    }

    private static boolean contains(List<LogEntry> entries, LogEntry entry) {
        int at = Lsns.index(entries, entry.lsn());
        return at < entries.size() && entries.get(at).sameAs(entry);
    }

    /** Returns the batches that no later entry deletes, newest first. Does not depend on the production tables. */
    private static List<LogEntry> liveBatches(List<LogEntry> log) {
        Map<Partition, Long> starts = new HashMap<>();
        Set<Uuid> deleted = new HashSet<>();
        List<LogEntry> live = new ArrayList<>();
        for (int i = log.size() - 1; i >= 0; i--) {
            LogEntry entry = log.get(i);
            Partition partition = entry.topicPartition();
            entry.logStarts().forEach(start -> starts.merge(start.topicPartition(), start.offset(), Math::max));
            if (entry.is(EntryType.TOPIC_DELETED)) {
                deleted.add(partition.topicId());
            } else if (entry.isBatch()
                    && !deleted.contains(partition.topicId())
                    && entry.lastOffset() >= starts.getOrDefault(partition, 0L)) {
                live.add(entry);
            }
        }
        return live;
    }

    /** Lists the differences from a store that holds exactly the live batches and the restore points. */
    List<String> missing(List<Point> points) {
        Set<String> pinned = new HashSet<>();
        points.forEach(point -> pinned.addAll(store.keysOf(point.catalog())));
        List<String> missing = new ArrayList<>();
        for (ShardImage shard : cluster.quorum.leader().image().shards()) {
            if (!unchecked.contains(shard.id())) {
                missing(shard, pinned).ifPresent(missing::add);
            }
        }
        return missing;
    }

    private Optional<String> missing(ShardImage shard, Set<String> pinned) {
        ShardDisk disk = disk(shard, shard.leader());
        if (disk.live().isEmpty()) {
            return Optional.empty();
        }
        if (!shard.replicas().stream()
                .allMatch(id -> cluster.broker(id).shard(shard.id()).archive().isCurrent())) {
            return Optional.of("all replicas of shard " + shard.id() + " to apply its catalog");
        }
        Catalog catalog = disk.archive().catalog();
        List<LogEntry> live = liveBatches(disk.live());
        List<LogEntry> archived = batches(catalog);
        if (live.size() != archived.size() || !live.stream().allMatch(batch -> contains(archived, batch))) {
            return Optional.of("an archive of exactly the live batches of shard " + shard.id());
        }
        ShardKeys keys = SimObjectStore.keys(shard.id());
        return store.objects.keys().stream()
                .filter(key ->
                        !pinned.contains(key) && !store.keysOf(catalog.name()).contains(key))
                .filter(key -> keys.objectOf(key)
                        .filter(name -> name.epoch() >= catalog.firstEpoch())
                        .isPresent())
                .findFirst()
                .map(key -> ORPHAN + " " + key);
    }
}
