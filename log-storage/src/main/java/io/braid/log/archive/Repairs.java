package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.merge.CompactionView;
import io.braid.log.remote.ObjectName;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repairs the damage that a check has found, one object per task, and reports the rest to the other replicas. */
final class Repairs extends ArchiveJob {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

    private final ReplicaArchive replica;
    private final CatalogFollower follower;
    private final Supplier<Optional<Leadership>> leadership;
    private final Deque<CatalogEntry> queue = new ArrayDeque<>();

    /** Null if there is no work. */
    private ShardListing listing;

    private boolean catalogListed;
    private boolean catalogDamaged;
    private boolean repaired;

    Repairs(ReplicaArchive replica, CatalogFollower follower, Supplier<Optional<Leadership>> leadership) {
        super(Trait.UPLOADS);
        this.replica = replica;
        this.follower = follower;
        this.leadership = leadership;
    }

    void onChecked(ShardListing found, boolean hasCatalog, boolean hasDamagedCatalog) {
        queue.clear();
        queue.addAll(replica.open().damaged());
        catalogListed = hasCatalog;
        catalogDamaged = hasDamagedCatalog;
        repaired = false;
        listing =
                queue.isEmpty() && !catalogDamaged && found.reported.isEmpty() && found.offers.isEmpty() ? null : found;
        if (listing == null) {
            onSucceeded();
        }
    }

    boolean isWorking() {
        return listing != null && failure() == null;
    }

    /** Returns whether a repair has outdated the last check. */
    boolean hasRepaired() {
        return repaired;
    }

    boolean isPending() {
        return isWorking() || repaired;
    }

    @Override
    boolean isDue(long nowMs) {
        return listing != null && !follower.isCatchingUp();
    }

    @Override
    Task start(long nowMs) {
        Optional<CatalogPublisher> publisher =
                leadership.get().map(Leadership::publisher).filter(CatalogPublisher::canPublish);
        CompactionView view = replica.log.view();
        return () -> {
            ObjectStore store = replica.remote().store();
            store.requireOwnership();
            if (!catalogListed && !store.allowsRefill()) {
                throw CatalogPublisher.otherStore(
                        replica.keys().catalog(replica.catalog().name()));
            }
            if (catalogDamaged) {
                replica.catalog().save(store, replica.keys());
                catalogDamaged = false;
                return () -> onRepaired(replica.catalog().name());
            }
            if (!queue.isEmpty()) {
                return repair(queue.remove(), view, publisher);
            }
            if (publisher.isPresent()) {
                deleteOutdatedMarkers(store);
            }
            return () -> listing = null;
        };
    }

    private Runnable repair(CatalogEntry queued, CompactionView view, Optional<CatalogPublisher> publisher)
            throws IOException {
        ObjectName name = queued.name();
        Optional<CatalogEntry> entry = replica.catalog().entries().stream()
                .filter(one -> one.name().equals(name))
                .findFirst();
        Optional<Runnable> step = entry.isEmpty()
                ? Optional.empty()
                : new ObjectRepair(replica, entry.get(), listing, view, publisher).run();
        if (step.isPresent()) {
            return () -> {
                step.get().run();
                onRepaired(name);
            };
        }
        if (entry.isPresent() && listing.segments.containsKey(name) && !listing.reported.contains(name)) {
            replica.reportCorrupt(name);
        }
        return () -> {};
    }

    private void onRepaired(ObjectName name) {
        LOG.info("event=archive_repaired shard={} object={}", replica.context.shard(), name);
        repaired = true;
    }

    private void deleteOutdatedMarkers(ObjectStore store) throws StoreException {
        Map<String, ObjectName> markers = new HashMap<>();
        listing.reported.forEach(name -> markers.put(replica.keys().damaged(name), name));
        listing.offers.forEach((name, catalog) -> markers.put(replica.keys().offer(name, catalog), name));
        markers.values()
                .removeAll(replica.open().damaged().stream()
                        .map(CatalogEntry::name)
                        .collect(Collectors.toSet()));
        store.delete(markers.keySet());
    }
}
