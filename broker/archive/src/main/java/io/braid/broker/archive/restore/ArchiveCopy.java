package io.braid.broker.archive.restore;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.ObjectCopy;
import io.braid.broker.archive.point.Parallel;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.DamagedObject;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Copies archived objects to the new cluster's prefix. Each is verified on the local disk before it is uploaded, so an
 * object that exists there is complete, whether an earlier run or another node copied it.
 *
 * @param scratch a directory for the objects in transit
 * @param progress receives the size of each finished object, on any thread
 */
record ArchiveCopy(
        NodeRuntime runtime,
        ObjectStore source,
        ObjectStore target,
        RestorePlan plan,
        Path scratch,
        LongConsumer progress) {
    private static final int THREADS = 4;

    /** Copies the intact objects, and returns the others. */
    Map<ObjectName, DamagedObject> copy(int shardId, Catalog catalog, Damage damage) throws IOException {
        ShardKeys from = new ShardKeys(plan.point().clusterId(), shardId);
        ShardKeys to = new ShardKeys(plan.clusterId(), shardId);
        Map<String, Long> sizes = ObjectCopy.sizes(target, to.prefix());
        Map<ObjectName, DamagedObject> damaged = new ConcurrentHashMap<>();
        Parallel.forEach(
                runtime,
                THREADS,
                catalog.entries().stream().map(CatalogEntry::object).toList(),
                object -> {
                    String key = to.segment(object.name());
                    if (sizes.getOrDefault(key, -1L) != object.sizeBytes()) {
                        try (ObjectCopy copy = new ObjectCopy(scratch, from.segment(object.name()), object)) {
                            if (damage.check(copy.key(), () -> {
                                copy.download(source);
                                copy.verify();
                            })) {
                                target.put(key, copy);
                            } else {
                                damaged.put(object.name(), new DamagedObject(source, from, object));
                            }
                        }
                    }
                    progress.accept(object.sizeBytes());
                });
        return damaged;
    }
}
