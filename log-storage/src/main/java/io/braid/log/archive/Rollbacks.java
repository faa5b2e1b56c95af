package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.store.StoreException;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns to the applied catalog if the store has lost the next one or its new objects, and no replica has repaired them.
 * The leader still has their inputs, and repeats that work.
 */
final class Rollbacks extends ArchiveJob {
    private static final Logger LOG = LoggerFactory.getLogger(Rollbacks.class);

    private final CatalogPublisher publisher;
    private final ReplicaArchive replica;
    private final CatalogFollower follower;

    Rollbacks(CatalogPublisher publisher, CatalogFollower follower) {
        super(Trait.ALLOWS_COMPACTION);
        this.publisher = publisher;
        this.replica = publisher.replica;
        this.follower = follower;
    }

    @Override
    boolean isDue(long nowMs) {
        return publisher.isIdle() && (isNeeded(nowMs) || failure() != null);
    }

    private boolean isNeeded(long nowMs) {
        return follower.blockedForMs(nowMs) >= 2 * replica.remote().settings().checkIntervalMs();
    }

    @Override
    Task start(long nowMs) {
        if (!isNeeded(nowMs)) {
            return () -> () -> {};
        }
        ObjectName lost = replica.log.marks().catalog().orElseThrow().name();
        Catalog known = follower.known();
        return () -> {
            Catalog applied = replica.catalog();
            ShardListing listing = new ShardListing(replica.remote().store(), replica.keys());
            if (!listing.catalogs.contains(lost) && !replica.remote().store().allowsRefill()) {
                throw CatalogPublisher.otherStore(replica.keys().catalog(lost));
            }
            Set<ObjectName> unchanged = known.name().equals(lost) ? known.names() : Set.of();
            // A newer object may have replaced a damaged one, and would be swept.
            if (!applied.names().containsAll(listing.segments.keySet())
                    && replica.open().damaged().stream().anyMatch(entry -> !unchanged.contains(entry.name()))) {
                throw new StoreException(
                        StoreException.Kind.MISSING,
                        "the leader can use neither " + replica.keys().catalog(lost)
                                + " nor its previous catalog; elect another replica, or restore a backup");
            }
            LOG.warn("event=archive_rolled_back shard={} lost_catalog={}", replica.context.shard(), lost);
            return replica.open().state().exists()
                    ? publisher.publish(applied.endLsn(), List.of(), List.of())
                    : publisher.createArchive();
        };
    }
}
