package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.ObjectCopy;
import io.braid.broker.archive.point.PointPins;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Deletes the objects of removed shards, which have no leader to sweep them. Owned by one thread. */
final class RemovedArchives {
    /** The shards that still have objects, and the time at which this broker first found them. */
    private final Map<Integer, Long> foundMs = new TreeMap<>();

    private final BitSet emptyPools = new BitSet();
    private final PointPins pins = new PointPins();

    /** Deletes each archive that no restore point needs, and returns the removed shards that still have objects. */
    Set<Integer> sweep(ObjectStore store, ClusterImage image, long nowMs) throws StoreException {
        for (int pool = 0; pool < image.nextPoolId(); pool++) {
            int shardId = ShardImage.id(pool, 0);
            if (image.wasRemoved(shardId)
                    && !emptyPools.get(pool)
                    && delete(store, new ShardKeys(image.clusterId(), shardId), nowMs)) {
                emptyPools.set(pool);
                foundMs.remove(shardId);
            }
        }
        return Set.copyOf(foundMs.keySet());
    }

    private static boolean isInForce(String pin, long nowMs) {
        return ShardKeys.endOfStartPin(pin).orElse(Long.MAX_VALUE) > nowMs;
    }

    private boolean delete(ObjectStore store, ShardKeys shard, long nowMs) throws StoreException {
        List<String> keys = new ArrayList<>();
        store.list(shard.prefix(), object -> keys.add(object.key()));
        if (keys.isEmpty()) {
            return true;
        }
        // A backup that started before the removal may still add a pin.
        long waitedMs = nowMs - foundMs.computeIfAbsent(shard.shard(), id -> nowMs);
        if (waitedMs < BackupExpiry.FAILED_AFTER_MS
                || keys.stream().anyMatch(key -> key.startsWith(shard.pins()) && isInForce(key, nowMs))) {
            return false;
        }
        pins.repair(store, shard);
        if (ObjectCopy.sizes(store, shard.pins()).keySet().stream().anyMatch(pin -> isInForce(pin, nowMs))) {
            return false;
        }
        store.delete(keys);
        return true;
    }
}
