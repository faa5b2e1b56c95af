package io.braid.simulation;

import io.braid.controller.MetadataVersion;
import io.braid.log.catalog.Catalog;
import io.braid.log.store.StoreException;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.ArchiveMarks.CatalogMark;
import java.util.Optional;

/** Models {@code LogArchive} for one replica: runs one job at a time, and applies committed catalogs. */
final class SimArchive {
    private static final long SLOW_JOB_MS = 600;

    /** The part of a job that uses the store. */
    interface Job {
        /** Returns the step that applies the result on the shard thread. */
        Runnable run() throws StoreException;
    }

    private final SimCluster cluster;
    private final ArchiveWorkload workload;
    private final SimBroker broker;
    private final SimShard shard;
    private final ShardDisk disk;
    /** Null unless this replica leads. */
    private SimArchiveLeader leader;

    private Optional<CatalogMark> seen = Optional.empty();
    private boolean working;

    SimArchive(SimCluster cluster, ArchiveWorkload workload, SimBroker broker, SimShard shard) {
        this.cluster = cluster;
        this.workload = workload;
        this.broker = broker;
        this.shard = shard;
        this.disk = shard.store().disk();
    }

    ArchiveMarks marks() {
        return shard.store().tables().all.archive;
    }

    /** Returns the applied catalog. */
    Catalog catalog() {
        return disk.archive().catalog();
    }

    /** Returns whether the log names a catalog, and the replica has applied the last one. */
    boolean isCurrent() {
        return marks().catalog()
                .filter(mark -> mark.name().equals(catalog().name()))
                .isPresent();
    }

    /** Schedules the kernel's writeback of a new catalog entry, which takes less than the grace period. */
    void onLogChanged() {
        if (!seen.equals(marks().catalog())) {
            seen = marks().catalog();
            int written = disk.size();
            cluster.timeline.afterUnless(
                    workload.settings.deleteGraceMs() * 900, () -> disk.isForced(written), () -> disk.force(written));
        }
    }

    void poll() {
        int epoch = shard.replica().settled() ? shard.leaderEpoch() : -1;
        if (epoch < 0 || broker.session().image().metadataVersion() < MetadataVersion.ARCHIVE) {
            leader = null;
        } else if (leader == null || leader.epoch != epoch) {
            leader = new SimArchiveLeader(cluster, workload, broker, shard);
        }
        if (leader != null) {
            leader.cut();
        }
        if (!working) {
            Optional.ofNullable(leader)
                    .flatMap(SimArchiveLeader::nextJob)
                    .or(this::follow)
                    .ifPresent(this::start);
        }
    }

    private Optional<Job> follow() {
        return marks().catalog()
                .filter(mark -> !isCurrent() && mark.lsn() < shard.replica().commitLsn())
                .map(mark -> () -> {
                    Catalog loaded =
                            Catalog.load(workload.store.objects, SimObjectStore.keys(shard.shardId()), mark.name());
                    return () -> apply(loaded, mark.lsn());
                });
    }

    private void apply(Catalog catalog, long lsn) {
        cluster.trace.log("shard %d: broker %d applies catalog %s", shard.shardId(), broker.id(), catalog.name());
        disk.archive(disk.archive().with(catalog, lsn));
        workload.oracle.onApplied(shard.shardId(), disk);
    }

    /** Runs a job after a delay, even if the replica has lost its role by then. The next tick retries after a failure. */
    private void start(Job job) {
        working = true;
        broker.after(
                cluster.chance.between(1, !cluster.healed() && cluster.chance.oneIn(10) ? SLOW_JOB_MS : 10), () -> {
                    working = false;
                    try {
                        Runnable result = job.run();
                        if (!shard.offline()) {
                            result.run();
                            poll();
                        }
                    } catch (StoreException e) {
                        cluster.tally.count("archive jobs failed");
                    }
                });
    }
}
