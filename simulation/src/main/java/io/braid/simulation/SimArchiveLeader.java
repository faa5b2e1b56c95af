package io.braid.simulation;

import io.braid.log.archive.ArchivePlanner;
import io.braid.log.archive.ObjectUsage;
import io.braid.log.archive.Sweeper;
import io.braid.log.archive.Sweeper.Step;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.remote.StoredObject;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Models the archive's jobs in one leader epoch. The production {@link ArchivePlanner} and {@link Sweeper} decide which
 * objects to rewrite and delete. Jobs use the leader's uncommitted state, and each batch has a size of one byte.
 */
final class SimArchiveLeader {
    final int epoch;

    private final SimCluster cluster;
    private final ArchiveWorkload workload;
    private final SimBroker broker;
    private final SimShard shard;
    private final SimArchive archive;
    private final SimObjectStore store;
    private final ShardKeys keys;
    private final Sweeper sweeper;
    private long cutMs;
    private long scannedMs;

    SimArchiveLeader(SimCluster cluster, ArchiveWorkload workload, SimBroker broker, SimShard shard) {
        this.epoch = shard.leaderEpoch();
        this.cluster = cluster;
        this.workload = workload;
        this.broker = broker;
        this.shard = shard;
        this.archive = shard.archive();
        this.store = workload.store;
        this.keys = SimObjectStore.keys(shard.shardId());
        this.sweeper = new Sweeper(keys, epoch, workload.settings.deleteGraceMs(), this::monotonicMs);
    }

    private long monotonicMs() {
        return broker.clock.nowMs() + workload.skippedMs();
    }

    /** Appends a cut if one is due. */
    void cut() {
        if (archive.marks().catalog().isPresent()
                && !archive.marks().isQuiet(shard.store().nextLsn())
                && monotonicMs() - cutMs >= workload.settings.uploadIntervalMs()) {
            cutMs = monotonicMs();
            shard.appendAlone(entries -> entries.addArchiveCut(epoch));
        }
    }

    Optional<SimArchive.Job> nextJob() {
        if (archive.marks().catalog().isEmpty()) {
            return shard.store().nextLsn() == 0
                    ? Optional.empty()
                    : Optional.of(() -> publish(Catalog.empty(newName())));
        }
        boolean allInSync = shard.replica().allInSync() || cluster.bugs.is(Bug.SWEEP_WITHOUT_ALL_REPLICAS);
        Step step = sweeper.next(
                archive.marks().catalog().orElseThrow(), shard.replica().commitLsn(), allInSync);
        if (!archive.isCurrent()) {
            return Optional.empty();
        }
        Catalog catalog = archive.catalog();
        if (step == Step.SWEEP || (step == Step.CONFIRM && cluster.bugs.is(Bug.SWEEP_WITH_STALE_ISR))) {
            return Optional.of(() -> {
                sweeper.sweep(store.objects, catalog);
                return () -> workload.onSwept(broker, shard);
            });
        }
        return rewrite(catalog)
                .or(() -> upload(catalog))
                .or(() -> step == Step.CONFIRM ? Optional.of(() -> () -> append(catalog.name())) : Optional.empty());
    }

    private Optional<SimArchive.Job> upload(Catalog catalog) {
        Long cut =
                archive.marks().cutsFrom(catalog.endLsn()).lower(shard.replica().commitLsn());
        if (cut == null || cut == catalog.endLsn()) {
            return Optional.empty();
        }
        List<LogEntry> log = shard.store().entries();
        List<LogEntry> batches = live(log.subList(Lsns.index(log, catalog.endLsn()), Lsns.index(log, cut)));
        SegmentInfo info = new SegmentInfo(catalog.nextOrdinal(), catalog.nextOrdinal(), catalog.endLsn(), cut, 0, 0);
        return Optional.of(() -> publish(catalog.next(newName(), cut, List.of(), write(batches, info))));
    }

    private Optional<SimArchive.Job> rewrite(Catalog catalog) {
        if (monotonicMs() - scannedMs < 2 * workload.settings.uploadIntervalMs()) {
            return Optional.empty();
        }
        scannedMs = monotonicMs();
        long nowMs = broker.clock.wallMs() + workload.skippedMs();
        Map<ObjectName, ObjectUsage> usage = new HashMap<>();
        for (CatalogEntry entry : catalog.entries()) {
            long live = live(store.batches(entry)).size();
            usage.put(entry.name(), new ObjectUsage(live, store.batches(entry).size() - live));
        }
        ArchivePlanner planner = new ArchivePlanner(catalog, usage, workload.settings);
        List<CatalogEntry> changed =
                Stream.concat(planner.dead().stream(), planner.dying().stream()).toList();
        if (!changed.isEmpty()) {
            List<CatalogEntry> marked = planner.dying().stream()
                    .map(entry -> entry.deadSince(nowMs))
                    .toList();
            return Optional.of(() -> publish(catalog.next(newName(), catalog.endLsn(), changed, marked)));
        }
        List<CatalogEntry> inputs = planner.rewrite(nowMs).map(List::of).orElseGet(planner::merge);
        return inputs.isEmpty() ? Optional.empty() : Optional.of(replace(catalog, inputs));
    }

    private SimArchive.Job replace(Catalog catalog, List<CatalogEntry> inputs) {
        List<LogEntry> batches = live(
                inputs.stream().flatMap(input -> store.batches(input).stream()).toList());
        SegmentInfo first = inputs.get(0).info();
        SegmentInfo last = inputs.get(inputs.size() - 1).info();
        SegmentInfo info =
                new SegmentInfo(first.firstSegment(), last.lastSegment(), first.firstLsn(), last.endLsn(), 0, 0);
        List<CatalogEntry> removed = cluster.bugs.is(Bug.REWRITE_KEEPS_INPUTS) ? List.of() : inputs;
        return () -> {
            for (CatalogEntry input : inputs) {
                store.objects.get(keys.segment(input.name()), 0);
            }
            cluster.tally.count(inputs.size() == 1 ? "objects rewritten" : "objects merged");
            return publish(catalog.next(newName(), catalog.endLsn(), removed, write(batches, info)));
        };
    }

    private List<LogEntry> live(List<LogEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.isBatch() && isLive(entry))
                .toList();
    }

    private boolean isLive(LogEntry batch) {
        PartitionTable partitions = shard.store().partitions();
        int row = partitions.find(batch.idMsb(), batch.idLsb(), batch.partition());
        long offset = cluster.bugs.is(Bug.PARTLY_DELETED_BATCH_DROPPED) ? batch.offset() : batch.lastOffset();
        return row >= 0 && offset >= partitions.logStartOffset(row);
    }

    /** Uploads a segment, unless it would be empty. */
    private List<CatalogEntry> write(List<LogEntry> batches, SegmentInfo info) throws StoreException {
        if (batches.isEmpty()) {
            return List.of();
        }
        StoredObject object = new StoredObject(newName(), batches.size(), batches.size(), 0, 0);
        store.putSegment(keys, object.name(), batches);
        return List.of(new CatalogEntry(object, info, 0, CatalogEntry.NEVER, CatalogEntry.NEVER));
    }

    private Runnable publish(Catalog catalog) throws StoreException {
        store.putCatalog(keys, catalog);
        if (!workload.isLeaderEpoch(shard.shardId(), epoch)) {
            cluster.tally.count("catalogs of deposed leaders");
        }
        return () -> append(catalog.name());
    }

    private void append(ObjectName catalog) {
        if (shard.leaderEpoch() == epoch) {
            shard.appendAlone(entries -> entries.addArchiveCatalog(catalog.epoch(), catalog.id(), epoch));
        }
    }

    private ObjectName newName() {
        return new ObjectName(epoch, cluster.chance.uuid().getMostSignificantBits());
    }
}
