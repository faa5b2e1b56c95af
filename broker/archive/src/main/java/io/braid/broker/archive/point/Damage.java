package io.braid.broker.archive.point;

import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Collects the missing and corrupt objects of one restore point. Thread-safe; blocks. */
public final class Damage {
    private static final int MAX_BYTES = 64 << 20;
    private static final int MAX_NAMED = 5;
    private static final int THREADS = 4;

    private final NodeRuntime runtime;
    private final ObjectStore store;
    private final PointId point;
    private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

    /** Reads an object. */
    public interface Read {
        void run() throws IOException;
    }

    public Damage(NodeRuntime runtime, ObjectStore store, PointId point) {
        this.runtime = runtime;
        this.store = store;
        this.point = point;
    }

    /** Returns whether the read succeeded. An outage is not damage, so it is thrown. */
    public boolean check(String key, Read read) throws IOException {
        try {
            read.run();
            return true;
        } catch (StoreException e) {
            e.rethrowOutage();
            reasons.put(key, e.getMessage());
            return false;
        }
    }

    /** Checks a shard's catalog and the sizes of its archived objects, and downloads those whose keys match or that a replica found corrupt. */
    public void checkArchive(ShardBackup shard, Predicate<String> downloads) throws IOException {
        if (shard.catalog().isEmpty()) {
            return;
        }
        ShardKeys keys = new ShardKeys(point.clusterId(), shard.shardId());
        Map<String, Long> sizes = ObjectCopy.sizes(store, keys.prefix());
        check(
                keys.catalog(shard.catalog().get()),
                () -> Parallel.forEach(
                        runtime,
                        THREADS,
                        shard.loadCatalog(store, point).orElseThrow().entries(),
                        entry -> {
                            String key = keys.segment(entry.name());
                            if (downloads.test(key)
                                    || sizes.containsKey(keys.damaged(entry.name()))
                                    || sizes.getOrDefault(key, -1L)
                                            != entry.object().sizeBytes()) {
                                check(key, () -> ObjectFormat.verify(store, key, entry.object()));
                            }
                        }));
    }

    public boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** Marks the point as damaged, or removes that mark. */
    public synchronized void save() throws StoreException {
        if (isEmpty()) {
            store.delete(List.of(point.damagedKey()));
        } else {
            store.put(
                    point.damagedKey(),
                    ObjectStore.Content.of(String.join("\n", reasons.keySet()).getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Returns the keys that earlier checks have saved. Points share objects, and a listing does not reveal corruption. */
    public static Set<String> suspects(ObjectStore store, PointIndex index) throws StoreException {
        Set<String> keys = new HashSet<>();
        for (PointId id : index.all()) {
            keys.addAll(marked(store, index, id));
        }
        return keys;
    }

    /** Returns the keys that the latest check of a point has saved. */
    public static List<String> marked(ObjectStore store, PointIndex index, PointId id) throws StoreException {
        try {
            return index.has(id.damagedKey())
                    ? new String(store.get(id.damagedKey(), MAX_BYTES), StandardCharsets.UTF_8)
                            .lines()
                            .toList()
                    : List.of();
        } catch (StoreException e) {
            e.rethrowOutage();
            return List.of();
        }
    }

    /** Names the first few objects. */
    public String describe() {
        return "restore point " + point.name() + " is damaged: "
                + reasons.values().stream().limit(MAX_NAMED).collect(Collectors.joining("; "))
                + (reasons.size() > MAX_NAMED ? "; and " + (reasons.size() - MAX_NAMED) + " more objects" : "");
    }

    public void requireNone() throws StoreException {
        if (!isEmpty()) {
            throw new StoreException(StoreException.Kind.DAMAGED, describe());
        }
    }
}
