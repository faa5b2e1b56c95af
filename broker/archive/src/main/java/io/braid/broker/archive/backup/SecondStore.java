package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.ObjectCopy;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.PointRetention;
import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A store with copies of a cluster's restore points. No broker writes to it, so it needs its own expiry. Blocks. */
public record SecondStore(ObjectStore store, String clusterId) {
    private static final Pattern SHARD_KEY = Pattern.compile("[^/]+/shards/(\\d{1,9})/.*");

    /** Marks the store as a copy. Rejects the cluster's own store, whose archives an expiry would delete. */
    public void claim() throws IOException {
        String marker = clusterId + "/backups/copy";
        // A cluster may have adopted this store, or a bucket that was filled from it.
        if (ObjectCopy.sizes(store, marker).isEmpty()
                || !ObjectCopy.sizes(store, clusterId + "/writers/").isEmpty()) {
            if (!ObjectCopy.sizes(store, clusterId + "/").isEmpty()) {
                throw new IOException(store + " has objects of cluster " + clusterId
                        + " that braid backup copy did not write; choose another bucket or prefix");
            }
            PointIndex.mark(store, marker);
        }
    }

    /** Returns the points of the source that an expiry would delete right after their copy. */
    public static Set<PointId> tooOld(PointIndex source, PointRetention retention, long nowMs) {
        return new ExpiryRules(retention, true).expired(source, nowMs);
    }

    /** Deletes the expired points with the objects that only they need, and returns them. Must not overlap with a copy. */
    public Set<PointId> expire(PointRetention retention, long nowMs) throws StoreException {
        BackupExpiry expiry = new BackupExpiry(store, clusterId, new ExpiryRules(retention, true));
        Set<PointId> expired = expiry.retire(nowMs);
        Map<Integer, List<String>> shards = new TreeMap<>();
        store.list(clusterId + "/shards/", object -> {
            Matcher key = SHARD_KEY.matcher(object.key());
            if (key.matches()) {
                shards.computeIfAbsent(Integer.valueOf(key.group(1)), id -> new ArrayList<>())
                        .add(object.key());
            }
        });
        if (!expired.isEmpty()) {
            Map<Integer, Set<ObjectName>> needed = neededCatalogs();
            for (var shard : shards.entrySet()) {
                sweep(
                        new ShardKeys(clusterId, shard.getKey()),
                        shard.getValue(),
                        needed.getOrDefault(shard.getKey(), Set.of()));
            }
        }
        expiry.deleteRemains(shards.keySet(), expired);
        return expired;
    }

    /** Reads the points instead of the pins, so that a lost pin cannot cause a deletion. */
    private Map<Integer, Set<ObjectName>> neededCatalogs() throws StoreException {
        Map<Integer, Set<ObjectName>> catalogs = new HashMap<>();
        for (PointId id : PointIndex.list(store, clusterId).points()) {
            for (ShardBackup shard : RestorePoint.load(store, id).shards()) {
                shard.catalog().ifPresent(catalogs.computeIfAbsent(shard.shardId(), none -> new HashSet<>())::add);
            }
        }
        return catalogs;
    }

    private void sweep(ShardKeys keys, List<String> stored, Set<ObjectName> catalogs) throws StoreException {
        Set<ObjectName> needed = new HashSet<>();
        for (ObjectName catalog : catalogs) {
            needed.addAll(Catalog.load(store, keys, catalog).names());
        }
        store.delete(stored.stream()
                .filter(key -> keys.objectOf(key)
                        .filter(name -> !needed.contains(name))
                        .isPresent())
                .toList());
    }
}
