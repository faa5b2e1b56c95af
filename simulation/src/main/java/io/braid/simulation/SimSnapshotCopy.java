package io.braid.simulation;

import io.braid.log.catalog.ArchiveState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies a snapshot file by file to a follower that needs entries from the rewritten part of its leader's log, which
 * cannot be fetched. Copied files survive a restart, and none is used until the copy is complete.
 */
final class SimSnapshotCopy {
    private static final int ENTRIES_PER_FILE = 12;
    private static final long TIMEOUT_MS = 1_000;
    private static final long BACKOFF_MS = 150;

    /**
     * The leader's snapshot: its entries up to the commit LSN or the last catalog entry, split into files.
     *
     * @param id identifies the state of the log
     * @param startLsn the start LSN of the leader's log
     */
    record Manifest(String id, List<LogEntry> entries, long startLsn, ArchiveState archive) {
        int files() {
            return entries.size() / ENTRIES_PER_FILE + 1;
        }

        List<LogEntry> file(int i) {
            int from = i * ENTRIES_PER_FILE;
            return entries.subList(from, Math.min(entries.size(), from + ENTRIES_PER_FILE));
        }
    }

    /** The files that are already on the follower's disk. */
    static final class Partial {
        private final String id;
        private final List<List<LogEntry>> files = new ArrayList<>();

        Partial(String id) {
            this.id = id;
        }

        int files() {
            return files.size();
        }
    }

    private final SimCluster cluster;
    private final SimBroker broker;
    private final int shardId;
    private final int leader;
    private final Consumer<ShardDisk> onDone;
    private final Runnable onFailed;

    /** @param onFailed runs if the leader has changed or is unreachable */
    SimSnapshotCopy(
            SimCluster cluster,
            SimBroker broker,
            int shardId,
            int leader,
            Consumer<ShardDisk> onDone,
            Runnable onFailed) {
        this.cluster = cluster;
        this.broker = broker;
        this.shardId = shardId;
        this.leader = leader;
        this.onDone = onDone;
        this.onFailed = onFailed;
    }

    void start() {
        cluster.network.<SimBroker, Manifest>call(
                broker,
                leader,
                () -> cluster.broker(leader),
                (target, response) -> target.snapshot(shardId, response),
                TIMEOUT_MS,
                manifest -> {
                    SimMachine host = cluster.machine(broker.id());
                    Partial partial = host.partialCopy(shardId);
                    if (partial == null || !partial.id.equals(manifest.id())) {
                        partial = new Partial(manifest.id());
                        host.partialCopy(shardId, partial);
                    } else {
                        cluster.tally.count("snapshot copies resumed");
                    }
                    next(manifest, partial);
                },
                onFailed);
    }

    private void next(Manifest manifest, Partial partial) {
        int file = partial.files.size();
        if (cluster.machine(broker.id()).partialCopy(shardId) != partial) {
            onFailed.run(); // A newer copy has superseded this one.
            return;
        }
        if (file == manifest.files()) {
            install(manifest, partial);
            return;
        }
        cluster.network.<SimBroker, List<LogEntry>>call(
                broker,
                leader,
                () -> cluster.broker(leader),
                (target, response) -> response.accept(manifest.file(file)),
                TIMEOUT_MS,
                entries -> {
                    if (partial.files.size() > file) {
                        next(manifest, partial);
                        return;
                    }
                    partial.files.add(entries);
                    cluster.trace.log("shard %d: broker %d has copied file %d", shardId, broker.id(), file);
                    broker.after(cluster.chance.between(1, BACKOFF_MS), () -> next(manifest, partial));
                },
                onFailed);
    }

    private void install(Manifest manifest, Partial partial) {
        ShardDisk disk = new ShardDisk();
        SimTables tables = new SimTables();
        for (List<LogEntry> file : partial.files) {
            for (LogEntry entry : file) {
                disk.write(entry);
                tables.apply(entry);
            }
        }
        disk.rewriteBelow(manifest.startLsn());
        disk.archive(manifest.archive());
        disk.checkpoint(new ShardDisk.Checkpoint(Lsns.end(disk.live()), disk.size(), tables));
        cluster.machine(broker.id()).partialCopy(shardId, null);
        cluster.tally.count("snapshots installed");
        onDone.accept(disk);
    }
}
