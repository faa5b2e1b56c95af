package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.ObjectRebuild;
import io.braid.log.merge.ObjectWriter;
import io.braid.log.remote.IdenticalUpload;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ObjectName;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries each source for a damaged object. An {@link IdenticalUpload} is preferred. Otherwise the object gets a replacement,
 * which a leader publishes and a follower {@linkplain ShardKeys#offer offers}. Used by one task; blocks.
 *
 * @param publisher present if this replica can publish a catalog now
 */
record ObjectRepair(
        ReplicaArchive replica,
        CatalogEntry entry,
        ShardListing listing,
        CompactionView view,
        Optional<CatalogPublisher> publisher) {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectRepair.class);
    private static final Optional<Runnable> UPLOADED = Optional.of(() -> {});

    private interface Source {
        Optional<Runnable> repair() throws IOException;
    }

    /** Returns the step that completes the repair on the shard thread, or empty if the object stays damaged. */
    Optional<Runnable> run() throws IOException {
        List<Source> sources = entry.isCompacted()
                ? List.of(this::fromKeptBlocks)
                : List.of(
                        this::fromKeptBlocks,
                        this::fromOwnSegments,
                        this::fromPredecessors,
                        this::fromOffer,
                        this::fromLiveBatches);
        for (Source source : sources) {
            try {
                Optional<Runnable> step = source.repair();
                if (step.isPresent()) {
                    return step;
                }
            } catch (StoreException | CorruptSegmentException | CorruptBatchException e) {
                if (e instanceof StoreException failure && !failure.concernsOneObject()) {
                    throw e;
                }
                LOG.info(
                        "event=archive_repair_source_damaged shard={} reason=\"{}\"",
                        replica.context.shard(),
                        e.getMessage());
            }
        }
        return Optional.empty();
    }

    private IdenticalUpload identical() {
        return new IdenticalUpload(replica.context.objects(), replica.open().object(entry));
    }

    private Optional<Runnable> fromKeptBlocks() throws IOException {
        return identical().fromKeptBlocks() ? UPLOADED : Optional.empty();
    }

    private Optional<Runnable> fromOwnSegments() throws IOException {
        List<Segment> own = view.segments().all().stream()
                .filter(one -> one.endLsn() > entry.info().firstLsn()
                        && one.firstLsn() < entry.info().endLsn())
                .toList();
        return own.isEmpty() || !own.stream().allMatch(Segment::isSealed) ? Optional.empty() : from(own);
    }

    /**
     * Uses the objects from which this one was merged or rewritten, or into which a copy of the cluster has merged it.
     * {@link LastCopies} keeps them for that purpose.
     */
    private Optional<Runnable> fromPredecessors() throws IOException {

        for (ObjectName name : listing.catalogs) {
            List<CatalogEntry> inputs = replica.load(name).stream()
                    .flatMap(old -> old.inLogOrder().stream())
                    .filter(entry::overlaps)
                    .toList();
            if (inputs.isEmpty()
                    || !inputs.stream()
                            .allMatch(one -> !replica.open().has(one) && listing.segments.containsKey(one.name()))) {
                continue;
            }
            List<Segment> segments = new ArrayList<>();
            try {
                for (CatalogEntry input : inputs) {
                    segments.add(OpenArchive.segmentOf(replica.context.objects().open(input.object()), input.info()));
                }
                // Only the checksums prove that these objects are not from a lost history.
                try (ObjectRebuild rebuild = rebuild()) {
                    if (rebuild.copyAll(segments, usage().liveBytes())
                            && identical().fromSegment(rebuild.file())) {
                        return UPLOADED;
                    }
                }
            } finally {
                for (Segment segment : segments) {
                    segment.close();
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Runnable> from(List<Segment> inputs) throws IOException {
        ObjectUsage usage = usage();
        try (ObjectRebuild rebuild = rebuild()) {
            if (rebuild.copyAll(inputs, usage.liveBytes())) {
                return upload(rebuild);
            }
        }
        if (inputs.stream().noneMatch(Segment::awaitsErasure)) {
            return Optional.empty();
        }
        try (ObjectRebuild rebuild = rebuild()) {
            return rebuild.copyErasing(inputs, usage.liveBytes(), usage.liveBatches())
                    ? upload(rebuild)
                    : Optional.empty();
        }
    }

    private Optional<Runnable> upload(ObjectRebuild rebuild) throws IOException {
        if (identical().fromSegment(rebuild.file())) {
            return UPLOADED;
        }
        if (publisher.isPresent()) {
            return publish(rebuild.uploadReplacement());
        }
        if (!listing.offers.containsKey(entry.name())) {
            offer(rebuild.uploadReplacement());
        }
        return Optional.empty();
    }

    private void offer(CatalogEntry replacement) throws StoreException {
        ObjectStore store = replica.remote().store();
        ObjectName name = replica.remote().newName(replacement.name().epoch());
        Catalog.empty(name).next(name, 0, List.of(), List.of(replacement)).save(store, replica.keys());
        store.put(replica.keys().offer(entry.name(), name), ObjectStore.Content.of(new byte[0]));
    }

    private Optional<Runnable> fromOffer() throws IOException {
        ObjectName offer = listing.offers.get(entry.name());
        if (offer == null || publisher.isEmpty()) {
            return Optional.empty();
        }
        ObjectStore store = replica.remote().store();
        try {
            CatalogEntry replacement =
                    Catalog.load(store, replica.keys(), offer).entries().get(0);
            ObjectFormat.verify(store, replica.keys().segment(replacement.name()), replacement.object());
            return publish(replacement.deadSince(entry.deadSinceMs()));
        } catch (StoreException e) {
            if (e.concernsOneObject()) {
                store.delete(List.of(replica.keys().offer(entry.name(), offer)));
            }
            throw e;
        }
    }

    /** Succeeds once the unreadable records have been deleted. */
    private Optional<Runnable> fromLiveBatches() throws IOException {
        if (publisher.isEmpty()
                || !replica.open().state().reads(entry)
                || !UnreadableRanges.of(replica.open(), List.of(entry), view).isEmpty()) {
            return Optional.empty();
        }
        try (ObjectRebuild rebuild = rebuild()) {
            return rebuild.copyLive() ? publish(rebuild.uploadReplacement()) : Optional.empty();
        }
    }

    private ObjectUsage usage() throws IOException {
        try (TableReader partitions = view.tables().reader()) {
            return ObjectUsage.of(
                    replica.open().segment(entry),
                    partitions,
                    CompactedSet.of(replica.open().compacted()).cursor());
        }
    }

    private ObjectRebuild rebuild() throws IOException {
        ObjectWriter writer = publisher
                .map(leader -> leader.writer)
                .orElseGet(() -> new ObjectWriter(
                        replica.context.objects(), replica.catalog().name().epoch()));
        return new ObjectRebuild(view, replica.open(), entry, writer);
    }

    private Optional<Runnable> publish(CatalogEntry replacement) throws IOException {
        return Optional.of(
                publisher.orElseThrow().publish(replica.catalog().endLsn(), List.of(entry), List.of(replacement)));
    }
}
