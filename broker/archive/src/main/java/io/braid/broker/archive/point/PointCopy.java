package io.braid.broker.archive.point;

import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.remote.StoredObject;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Copies restore points of one cluster to the same keys in another store, in the order in which a backup writes them.
 * Skips the objects that the target has. Owned by one thread; blocks.
 */
public final class PointCopy {
    private static final int THREADS = 4;

    private final NodeRuntime runtime;
    private final ObjectStore source;
    private final ObjectStore target;
    private final Path scratch;
    private final Predicate<String> suspect;
    private final Map<String, Long> sizes;
    private final Set<String> verified = ConcurrentHashMap.newKeySet();
    private final AtomicLong copiedBytes = new AtomicLong();

    /** @param suspect selects the keys for which the right size in the target does not suffice */
    public PointCopy(
            NodeRuntime runtime,
            ObjectStore source,
            ObjectStore target,
            String clusterId,
            Path scratch,
            Predicate<String> suspect)
            throws StoreException {
        this.runtime = runtime;
        this.source = source;
        this.target = target;
        this.scratch = scratch;
        this.suspect = suspect;
        this.sizes = new ConcurrentHashMap<>(ObjectCopy.sizes(target, clusterId + "/"));
    }

    public long copiedBytes() {
        return copiedBytes.get();
    }

    /** Copies as much of a point as the source has, and returns the damage of the copy. */
    public Damage copy(PointId id, List<Hold> holds) throws IOException {
        Damage damage = new Damage(runtime, target, id);
        if (damage.check(id.pointKey(), () -> copy(RestorePoint.load(source, id), damage))) {
            for (Hold hold : holds) {
                mark(hold.key());
            }
        }
        return damage;
    }

    private void copy(RestorePoint point, Damage damage) throws IOException {
        PointId id = point.id();
        mark(id.startedKey());
        // The packs expire first at the source.
        copyPack(point.metadata(), id.metadataPack(), damage);
        Parallel.forEach(
                runtime,
                THREADS,
                point.shards(),
                shard -> copyPack(shard.files(), id.shardPack(shard.shardId()), damage));
        for (ShardBackup shard : point.shards()) {
            ShardKeys keys = new ShardKeys(id.clusterId(), shard.shardId());
            if (shard.catalog().isPresent()) {
                ObjectName catalog = shard.catalog().get();
                mark(keys.pin(id.name(), catalog));
                damage.check(keys.catalog(catalog), () -> copyArchive(keys, catalog, damage));
            }
        }
        damage.save();
        byte[] bytes = point.bytes();
        if (!has(id.pointKey(), bytes.length, () -> RestorePoint.load(target, id))) {
            put(id.pointKey(), ObjectStore.Content.of(bytes));
        }
    }

    private void copyPack(Pack pack, String key, Damage damage) throws IOException {
        for (int i = 0; i < pack.parts().size(); i++) {
            int index = i;
            String partKey = key + "." + index;
            if (!has(partKey, pack.parts().get(index).size(), () -> pack.part(target, key, index))) {
                damage.check(partKey, () -> put(partKey, ObjectStore.Content.of(pack.part(source, key, index))));
            }
        }
    }

    private void copyArchive(ShardKeys keys, ObjectName name, Damage damage) throws IOException {
        Catalog catalog;
        try {
            catalog = Catalog.load(target, keys, name);
        } catch (StoreException e) {
            e.rethrowOutage();
            catalog = Catalog.load(source, keys, name);
            put(keys.catalog(name), ObjectStore.Content.of(catalog.bytes()));
        }
        Parallel.forEach(runtime, THREADS, catalog.entries(), entry -> {
            String key = keys.segment(entry.name());
            if (!has(key, entry.object().sizeBytes(), () -> ObjectFormat.verify(target, key, entry.object()))) {
                damage.check(key, () -> copyObject(key, entry.object(), damage));
            }
        });
    }

    /** Copies a corrupt object too, because a partial restore can use its other blocks. */
    private void copyObject(String key, StoredObject object, Damage damage) throws IOException {
        try (ObjectCopy copy = new ObjectCopy(scratch, key, object)) {
            copy.download(source);
            if (damage.check(key, copy::verify)) {
                put(key, copy);
            } else if (sizes.putIfAbsent(key, -1L) == null) {
                damage.save(); // Otherwise the run after a crash would trust the size.
                target.put(key, copy);
            }
        }
    }

    private boolean has(String key, long size, Damage.Read verification) throws IOException {
        if (sizes.getOrDefault(key, -1L) != size) {
            return false;
        }
        try {
            if (suspect.test(key) && !verified.contains(key)) {
                verification.run();
                verified.add(key);
            }
            return true;
        } catch (StoreException e) {
            e.rethrowOutage();
            return false;
        }
    }

    private void mark(String key) throws StoreException {
        if (!sizes.containsKey(key)) {
            PointIndex.mark(target, key);
        }
    }

    private void put(String key, ObjectStore.Content content) throws StoreException {
        target.put(key, content);
        sizes.put(key, content.size());
        verified.add(key);
        copiedBytes.addAndGet(content.size());
    }
}
