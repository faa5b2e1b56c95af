package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.table.ArchiveMarks.CatalogMark;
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
 * to a log that was lost, and are left for an operator.
 *
 * <p>A follower can lose an acknowledged catalog entry in a power cut, and an isolated leader does not see its ISR shrink.
 * Before a deletion, all replicas must therefore acknowledge another entry, at a time when the first one has reached their
 * disks. Used by one thread at a time, for one leader epoch.
 *
 * <p>While a pinned catalog is missing, all objects up to its epoch stay, because a partial restore can still use them.
 */
public final class Sweeper {
    /** Finds the uploads that took effect after they had timed out. */
    private static final long IDLE_INTERVAL_MS = 6 * 3600_000L;
    /** A bound on the time for which an entry is only in a replica's page cache. */
    private static final long WRITEBACK_MS = 60_000;

    /** The leader's next action. */
    public enum Step {
        WAIT,
        /** Append the name of the current catalog again. */
        CONFIRM,
        SWEEP
    }

    /** Decides which garbage may be the last copy of some records. */
    interface Guard {
        /** Returns the objects that must stay. */
        Set<ObjectName> spared(ShardListing listing, Set<ObjectName> garbage) throws StoreException;
    }

    private final ShardKeys keys;
    private final int epoch;
    private final long graceMs;
    private final LongSupplier monotonicMs;
    /** The sorted ids that each pinned catalog names. Catalogs are immutable, so each is downloaded once. */
    private final Map<ObjectName, long[]> pinned = new HashMap<>();

    private Set<String> condemned = Set.of();
    private ObjectName sweptCatalog;
    private long sweptMs;
    private long outOfSyncMs;
    /** Whether objects have been condemned since the last confirmation. */
    private boolean unconfirmed;
    /** The LSN of the last catalog entry at the time when the confirmation became due, or -1. */
    private long confirmAfterLsn = -1;

    private volatile Set<ObjectName> storedSegments = Set.of();

    public Sweeper(ShardKeys keys, int epoch, long graceMs, LongSupplier monotonicMs) {
        this.keys = keys;
        this.epoch = epoch;
        this.graceMs = graceMs;
        this.monotonicMs = monotonicMs;
        this.outOfSyncMs = monotonicMs.getAsLong();
    }

    /**
     * Returns the next step.
     *
     * @param last the last catalog entry in the leader's log
     * @param allInSync whether every assigned replica is in the ISR
     */
    public Step next(CatalogMark last, long committedLsn, boolean allInSync) {
        if (!allInSync) {
            outOfSyncMs = monotonicMs.getAsLong();
            confirmAfterLsn = -1;
            return Step.WAIT;
        }
        if (last.lsn() >= committedLsn || !isDue(last.name())) {
            return Step.WAIT;
        }
        if (!unconfirmed) {
            return Step.SWEEP;
        }
        if (monotonicMs.getAsLong() - outOfSyncMs < Math.min(graceMs, WRITEBACK_MS)) {
            return Step.WAIT;
        }
        confirmAfterLsn = confirmAfterLsn < 0 ? last.lsn() : confirmAfterLsn;
        return last.lsn() > confirmAfterLsn ? Step.SWEEP : Step.CONFIRM;
    }

    /** Makes the next sweep due although the catalog has not changed. */
    void onDiscarded() {
        sweptCatalog = null;
    }

    private boolean isDue(ObjectName catalog) {
        long idleMs = monotonicMs.getAsLong() - sweptMs;
        return condemned.isEmpty() ? !catalog.equals(sweptCatalog) || idleMs >= IDLE_INTERVAL_MS : idleMs >= graceMs;
    }

    /**
     * Sweeps once, after {@link #next} has returned {@link Step#SWEEP}. Blocks.
     *
     * @param catalog the last one that the leader's log names. The leader must have no objects that it still intends
     *     to publish
     */
    void sweep(ObjectStore store, Catalog catalog, Guard guard) throws StoreException {
        long startMs = monotonicMs.getAsLong();
        Set<ObjectName> needed = catalog.names();
        Map<String, ObjectName> stored = new TreeMap<>();
        ShardListing listing = new ShardListing(store, keys);
        listing.segments.keySet().forEach(name -> stored.put(keys.segment(name), name));
        listing.catalogs.forEach(name -> stored.put(keys.catalog(name), name));
        stored.values()
                .removeIf(name ->
                        name.epoch() > epoch || (name.epoch() < catalog.firstEpoch() && !listing.isDiscarded(name)));
        Set<ObjectName> pins = new HashSet<>(listing.pinnedCatalogs);
        pinned.keySet().retainAll(pins);
        pins.remove(catalog.name());
        // A restore can use the segments of a lost catalog, and any object up to its epoch may be one of them.
        int lostEpoch = pins.stream()
                .filter(pin -> !listing.catalogs.contains(pin) && !listing.offers.containsValue(pin))
                .mapToInt(ObjectName::epoch)
                .max()
                .orElse(-1);
        pins.retainAll(listing.catalogs);
        List<String> garbage = new ArrayList<>();
        for (String key : condemned) {
            if (stored.containsKey(key)
                    && stored.get(key).epoch() > lostEpoch
                    && !needed.contains(stored.get(key))
                    && !isPinned(store, stored.get(key), pins)) {
                garbage.add(key);
            }
        }
        Set<ObjectName> spared =
                guard.spared(listing, garbage.stream().map(stored::get).collect(Collectors.toSet()));
        garbage.removeIf(key -> spared.contains(stored.get(key)));
        if (!garbage.isEmpty()) {
            store.delete(garbage);
            garbage.forEach(stored::remove);
        }
        storedSegments = stored.values().stream()
                .filter(name -> stored.containsKey(keys.segment(name)))
                .collect(Collectors.toSet());
        stored.values().removeIf(needed::contains);
        unconfirmed = !condemned.containsAll(stored.keySet());
        confirmAfterLsn = -1;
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
        return Catalog.load(store, keys, catalog).names().stream()
                .mapToLong(ObjectName::id)
                .sorted()
                .toArray();
    }

    /** Returns the segments that the last sweep left in the store. Any thread. */
    Set<ObjectName> storedSegments() {
        return storedSegments;
    }
}
