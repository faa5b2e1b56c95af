package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Deletes a shard's objects that no catalog needs: replaced segments, old catalogs, and the orphans of failed uploads.
 * One sweep condemns them, and the next deletes them after the grace period unless a restore point has pinned them.
 *
 * <p>This is safe even for a deposed leader. It condemns only objects of its own and earlier epochs, and only when every
 * replica has its catalog, so no later leader can name them, however it is elected. Objects older than the archive belong
 * to a log that was lost, and are left for an operator. Used by one thread at a time, for one leader epoch.
 */
public final class Sweeper {
    /** Finds the uploads that took effect after they had timed out. */
    private static final long IDLE_INTERVAL_MS = 6 * 3600_000L;

    private final ShardKeys keys;
    private final int epoch;
    private final long graceMs;
    private final LongSupplier monotonicMs;
    /** The sorted ids that each pinned catalog names. Catalogs are immutable, so each is downloaded once. */
    private final Map<ObjectName, long[]> pinned = new HashMap<>();

    private Set<String> condemned = Set.of();
    private ObjectName sweptCatalog;
    private long sweptMs;
    private volatile Set<ObjectName> storedSegments = Set.of();

    public Sweeper(ShardKeys keys, int epoch, long graceMs, LongSupplier monotonicMs) {
        this.keys = keys;
        this.epoch = epoch;
        this.graceMs = graceMs;
        this.monotonicMs = monotonicMs;
    }

    public boolean isDue(Catalog catalog) {
        long idleMs = monotonicMs.getAsLong() - sweptMs;
        return condemned.isEmpty()
                ? !catalog.name().equals(sweptCatalog) || idleMs >= IDLE_INTERVAL_MS
                : idleMs >= graceMs;
    }

    /**
     * Sweeps once. Blocks.
     *
     * @param catalog the last one that the leader's log names. All assigned replicas must have that entry, and the leader
     *     must have no objects that it still intends to publish
     */
    public void sweep(ObjectStore store, Catalog catalog) throws StoreException {
        long startMs = monotonicMs.getAsLong();
        Set<ObjectName> needed = catalog.names();
        Map<String, ObjectName> stored = new TreeMap<>();
        Set<ObjectName> pins = new HashSet<>();
        store.list(keys.prefix(), object -> {
            keys.pinnedBy(object.key()).ifPresent(pins::add);
            keys.objectOf(object.key())
                    .filter(name -> name.epoch() >= catalog.firstEpoch() && name.epoch() <= epoch)
                    .ifPresent(name -> stored.put(object.key(), name));
        });
        pinned.keySet().retainAll(pins);
        pins.remove(catalog.name());
        List<String> garbage = new ArrayList<>();
        for (String key : startMs - sweptMs >= graceMs ? condemned : Set.<String>of()) {
            if (stored.containsKey(key)
                    && !needed.contains(stored.get(key))
                    && !isPinned(store, stored.get(key), pins)) {
                garbage.add(key);
            }
        }
        if (!garbage.isEmpty()) {
            store.delete(garbage);
            garbage.forEach(stored::remove);
        }
        storedSegments = stored.values().stream()
                .filter(name -> stored.containsKey(keys.segment(name)))
                .collect(Collectors.toSet());
        stored.values().removeIf(needed::contains);
        condemned = stored.keySet();
        sweptCatalog = catalog.name();
        sweptMs = startMs;
    }

    private boolean isPinned(ObjectStore store, ObjectName name, Set<ObjectName> pins) throws StoreException {
        if (pins.contains(name)) {
            return true;
        }
        for (ObjectName pin : pins) {
            if (!pinned.containsKey(pin)) {
                pinned.put(pin, idsOf(store, pin));
            }
            if (Arrays.binarySearch(pinned.get(pin), name.id()) >= 0) {
                return true;
            }
        }
        return false;
    }

    private long[] idsOf(ObjectStore store, ObjectName catalog) throws StoreException {
        try {
            return Catalog.load(store, keys, catalog).names().stream()
                    .mapToLong(ObjectName::id)
                    .sorted()
                    .toArray();
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.MISSING) {
                return new long[0]; // the pin came too late, so its backup has failed
            }
            throw e;
        }
    }

    /** Returns the segments that the last sweep left in the store. Any thread. */
    Set<ObjectName> storedSegments() {
        return storedSegments;
    }
}
