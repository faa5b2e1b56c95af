package io.braid.simulation;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The cluster's object store. Requests fail, lose their responses and take effect late. Every broker can reach it, even one
 * that is cut off from the cluster. A segment is an empty object, whose batches this class remembers.
 */
final class SimObjectStore {
    private static final long MAX_LATE_MS = 2_000;
    private static final long MAX_OUTAGE_MS = 1_500;
    private static final List<Fault> FAULTS = List.of(Fault.DOWN, Fault.LOST_RESPONSE, Fault.LATE, Fault.FLIPPED);

    final MemoryStore objects = new MemoryStore(() -> 0);

    private final SimCluster cluster;
    private final int faultPercent;
    private final Map<ObjectName, List<LogEntry>> batches = new HashMap<>();
    private final Map<ObjectName, List<String>> keysOfCatalog = new HashMap<>();
    private long downUntilUs;

    SimObjectStore(SimCluster cluster) {
        this.cluster = cluster;
        this.faultPercent = cluster.chance.below(20);
        objects.inject(this::outcome);
    }

    static ShardKeys keys(int shardId) {
        return new ShardKeys("simulated", shardId);
    }

    private Fault outcome(StoreOperation operation, String key) {
        Fault fault = cluster.healed() ? Fault.NONE : nextFault();
        cluster.trace.log("store: %s %s fault=%s", operation, key, fault);
        if (fault == Fault.LATE) {
            cluster.tally.count("store requests delayed");
            cluster.timeline.after(cluster.chance.between(1, MAX_LATE_MS) * 1000, objects::applyLateRequests);
        } else if (fault == Fault.LOST_RESPONSE) {
            cluster.tally.count("store responses lost");
        } else if (operation == StoreOperation.DELETE && fault == Fault.NONE && !cluster.healed()) {
            cluster.tally.count("objects deleted during faults");
        }
        return fault;
    }

    private Fault nextFault() {
        if (cluster.chance.oneIn(300)) {
            downUntilUs = cluster.timeline.nowUs() + cluster.chance.between(1, MAX_OUTAGE_MS) * 1000;
        }
        if (cluster.timeline.nowUs() < downUntilUs) {
            return Fault.DOWN;
        }
        return cluster.chance.percent(faultPercent) ? cluster.chance.pick(FAULTS) : Fault.NONE;
    }

    void putEmpty(String key) throws StoreException {
        objects.put(key, ObjectStore.Content.of(new byte[0]));
    }

    void putSegment(ShardKeys keys, ObjectName name, List<LogEntry> contents) throws StoreException {
        batches.put(name, contents);
        try {
            putEmpty(keys.segment(name));
        } catch (StoreException e) {
            if (!cluster.bugs.is(Bug.FAILED_UPLOAD_PUBLISHED)) {
                throw e;
            }
        }
    }

    void putCatalog(ShardKeys keys, Catalog catalog) throws StoreException {
        Stream<String> segments = catalog.entries().stream().map(entry -> keys.segment(entry.name()));
        keysOfCatalog.put(
                catalog.name(),
                Stream.concat(segments, Stream.of(keys.catalog(catalog.name()))).toList());
        catalog.save(objects, keys);
    }

    /** Returns a segment's batches without a request, as its local index does. */
    List<LogEntry> batches(CatalogEntry segment) {
        return batches.get(segment.name());
    }

    /** Returns the keys of a catalog and its segments, even if they have been deleted. */
    List<String> keysOf(ObjectName catalog) {
        return keysOfCatalog.get(catalog);
    }
}
