package io.braid.broker.archive.point;

import io.braid.log.remote.RemoteStorage;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recreates the lost pins of complete restore points. Every deletion of archived objects runs this first. Thread-safe; blocks. */
public final class PointPins implements RemoteStorage.Pins {
    private static final Logger LOG = LoggerFactory.getLogger(PointPins.class);

    /** The sorted shards that need a pin, so that the other shards do not download a point again. */
    private final Map<PointId, int[]> archivedShards = new ConcurrentHashMap<>();

    @Override
    public void repair(ObjectStore store, ShardKeys keys) throws StoreException {
        Set<PointId> points =
                Set.copyOf(PointIndex.list(store, keys.clusterId()).points());
        archivedShards.keySet().retainAll(points);
        if (points.isEmpty()) {
            return;
        }
        Set<String> owners = new HashSet<>();
        store.list(
                keys.pins(),
                pin -> owners.add(pin.key().substring(keys.pins().length()).split("/", 2)[0]));
        for (PointId id : points) {
            int[] shards = archivedShards.get(id);
            if (!owners.contains(id.name()) && (shards == null || Arrays.binarySearch(shards, keys.shard()) >= 0)) {
                for (ShardBackup shard : loadArchived(store, id)) {
                    if (shard.shardId() == keys.shard()) {
                        pin(store, id, keys.pin(id.name(), shard.catalog().orElseThrow()));
                    }
                }
            }
        }
    }

    /** Returns no shards for an unreadable point, which the periodic checks report. */
    private List<ShardBackup> loadArchived(ObjectStore store, PointId id) throws StoreException {
        try {
            List<ShardBackup> shards = RestorePoint.load(store, id).shards().stream()
                    .filter(shard -> shard.catalog().isPresent())
                    .toList();
            archivedShards.put(
                    id, shards.stream().mapToInt(ShardBackup::shardId).sorted().toArray());
            return shards;
        } catch (StoreException e) {
            e.rethrowOutage();
            return List.of();
        }
    }

    private static void pin(ObjectStore store, PointId id, String key) throws StoreException {
        PointIndex.mark(store, key);
        if (PointIndex.list(store, id.clusterId()).has(id.pointKey())) {
            LOG.warn("event=backup_pin_repaired pin={}", key);
        } else {
            store.delete(List.of(key)); // The point has expired meanwhile.
        }
    }
}
