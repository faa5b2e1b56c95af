package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.merge.ObjectWriter;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Publishes the catalogs of one leader epoch: a job saves the next catalog in the store, and the shard thread then
 * appends its name. A job may therefore use uncommitted state, because that entry commits only after it.
 *
 * <p>As a job, it creates the archive, or checks that the store has it. That check also ends an outage, so that uploads
 * are not prepared in vain.
 */
final class Publisher extends ArchiveJob {
    final ReplicaArchive replica;
    final ObjectWriter writer;

    private Catalog proposed;
    private boolean verified;
    private volatile boolean ended;

    Publisher(ReplicaArchive replica, int epoch) {
        this.replica = replica;
        this.writer = new ObjectWriter(replica.context.objects(), epoch);
    }

    /** Returns whether a job may derive the next catalog from the applied one. */
    boolean canPublish() {
        return verified && isSettled();
    }

    private boolean isSettled() {
        return proposed == null && replica.isCurrent();
    }

    /** Saves the next catalog, and returns the step that proposes it. Called by a task. */
    Runnable publish(long endLsn, List<CatalogEntry> removed, List<CatalogEntry> added) throws IOException {
        return publish(replica.catalog().next(replica.remote().newName(writer.leaderEpoch()), endLsn, removed, added));
    }

    private Runnable publish(Catalog catalog) throws IOException {
        catalog.save(replica.remote().store(), writer.objects().keys());
        return () -> proposed = catalog;
    }

    /** Appends the name of the proposed catalog, if there is one, and returns that catalog. */
    Optional<Catalog> append(Leader leader) throws IOException {
        Catalog catalog = proposed;
        if (catalog != null) {
            leader.appendCatalog(catalog.name());
            proposed = null;
        }
        return Optional.ofNullable(catalog);
    }

    /** Proposes the applied catalog again. */
    void repeat() {
        proposed = replica.catalog();
    }

    void onStoreFailed() {
        verified = false;
    }

    void end() {
        ended = true;
    }

    /** Any thread. */
    boolean hasEnded() {
        return ended || replica.isStopped();
    }

    @Override
    boolean allowsCompaction() {
        return true;
    }

    @Override
    boolean isDue(long nowMs) {
        return !verified && isSettled() && replica.log.nextLsn() > 0;
    }

    @Override
    Task start(long nowMs) {
        if (!replica.open().state().exists()) {
            return () -> publish(Catalog.empty(replica.remote().newName(writer.leaderEpoch())));
        }
        return () -> {
            String key = writer.objects().keys().catalog(replica.catalog().name());
            List<ObjectStore.Listed> found = new ArrayList<>();
            replica.remote().store().list(key, found::add);
            if (found.isEmpty()) {
                throw new StoreException(
                        StoreException.Kind.MISCONFIGURED,
                        "the store lacks this shard's catalog " + key
                                + "; remote.storage.url must name the same store on all nodes, and must not change");
            }
            return () -> verified = true;
        };
    }
}
