package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.merge.ArchiveMerge;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.ObjectWriter;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.segment.Segment;
import io.braid.log.store.StoreException;
import io.braid.log.table.ArchiveMarks;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the catalogs of one leader epoch: a job saves the next catalog in the store, and the shard thread then
 * appends its name. A job may therefore use uncommitted state, because that entry commits only after it.
 *
 * <p>As a job, it creates the archive, or checks that the store has it. That check also ends an outage, so that uploads
 * are not prepared in vain.
 */
final class CatalogPublisher extends ArchiveJob {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogPublisher.class);

    final ReplicaArchive replica;
    final ObjectWriter writer;

    private Catalog proposed;
    private boolean verified;

    /** Whether neither the log nor the store had any records, so that the shard needs no archive yet. */
    private boolean unused;

    private volatile boolean ended;

    CatalogPublisher(ReplicaArchive replica, int epoch) {
        super(Trait.ALLOWS_COMPACTION);
        this.replica = replica;
        this.writer = new ObjectWriter(replica.context.objects(), epoch);
    }

    /** Returns whether a job may derive the next catalog from the applied one. */
    boolean canPublish() {
        return isIdle() && replica.isCurrent();
    }

    /** Returns whether the store responds, and no catalog waits to be appended. */
    boolean isIdle() {
        return verified && proposed == null;
    }

    boolean hasProposal() {
        return proposed != null;
    }

    /** Merges adjacent segments into one object, and returns its entry unless no batch is live. Blocks. */
    List<CatalogEntry> merge(CompactionView view, List<Segment> inputs, long nowMs) throws IOException {
        ArchiveMerge merge = new ArchiveMerge(view, replica.open(), inputs, writer);
        return merge.run(nowMs, replica.context.clock(), this::hasEnded).stream()
                .toList();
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

    private boolean isUnused() {
        return unused && replica.log.nextLsn() == 0;
    }

    /** Returns whether the log may be about to get its first catalog. */
    boolean isCreating() {
        return replica.log.marks().catalog().isEmpty() && !isUnused() && failure() == null;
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
    boolean isDue(long nowMs) {
        return !verified && proposed == null && !isUnused();
    }

    @Override
    Task start(long nowMs) {
        if (replica.log.nextLsn() == 0) {
            // After the loss of a disk, a new archive lets the leader report the old objects.
            return () -> new ShardListing(replica.remote().store(), replica.keys()).segments.isEmpty()
                    ? () -> unused = true
                    : createArchive();
        }
        Optional<ArchiveMarks.CatalogMark> last = replica.log.marks().catalog();
        return () -> last.isEmpty() ? createArchive() : verify(last.get());
    }

    Runnable createArchive() throws IOException {
        return publish(Catalog.empty(replica.remote().newName(writer.leaderEpoch())));
    }

    private Runnable verify(ArchiveMarks.CatalogMark last) throws IOException {
        replica.remote().store().requireOwnership();
        String key = writer.objects().keys().catalog(last.name());
        if (!list(key).isEmpty()) {
            return () -> verified = true;
        }
        Set<String> stored = list(writer.objects().keys().prefix());
        boolean refills = replica.remote().store().allowsRefill();
        if (refills && replica.catalog().name().equals(last.name())) {
            replica.catalog().save(replica.remote().store(), replica.keys());
        } else if (!(refills && replica.needsObjects()) && hasLaterCatalog(last, stored)) {
            return replaceDeleted(last.name(), stored);
        } else if (!refills) {
            throw otherStore(key);
        }
        return () -> verified = true;
    }

    static StoreException otherStore(String catalogKey) {
        return new StoreException(
                StoreException.Kind.MISCONFIGURED,
                "the store lacks this shard's catalog " + catalogKey
                        + "; remote.storage.url must name the same store on all nodes, and must not change");
    }

    private Set<String> list(String prefix) throws StoreException {
        Set<String> keys = new HashSet<>();
        replica.remote().store().list(prefix, object -> keys.add(object.key()));
        return keys;
    }

    /** Distinguishes a catalog that an earlier leader replaced from a wrong store or an outdated copy of the store. */
    private boolean hasLaterCatalog(ArchiveMarks.CatalogMark last, Set<String> stored) throws StoreException {
        ShardKeys keys = writer.objects().keys();
        for (String key : stored) {
            Optional<ObjectName> name = keys.objectOf(key)
                    .filter(one -> one.epoch() >= last.name().epoch()
                            && keys.catalog(one).equals(key));
            if (name.isPresent()
                    && replica.load(name.get())
                            .filter(one -> one.endLsn() > last.lsn())
                            .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Continues after the unclean election of a replica that the {@link Sweeper} did not wait for. */
    private Runnable replaceDeleted(ObjectName deleted, Set<String> stored) throws IOException {
        if (!replica.needsObjects()) {
            LOG.warn("event=archive_restarted shard={} deleted_catalog={}", replica.context.shard(), deleted);
            return createArchive();
        }
        Catalog applied = replica.catalog();
        ShardKeys keys = writer.objects().keys();
        if (applied.name().equals(deleted)
                && applied.entries().stream().allMatch(entry -> stored.contains(keys.segment(entry.name())))) {
            return publish(applied.endLsn(), List.of(), List.of());
        }
        throw new StoreException(
                StoreException.Kind.MISSING,
                "the leader's log is outdated and needs deleted objects of " + keys.catalog(deleted)
                        + "; restore a backup");
    }
}
