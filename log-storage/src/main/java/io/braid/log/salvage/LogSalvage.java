package io.braid.log.salvage;

import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.SharedLog;
import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentStore;
import io.braid.log.files.LogFiles;
import io.braid.log.remote.DamagedObject;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.store.ObjectStore;
import io.braid.log.table.TableReader;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Derives a usable archive from one with damaged objects, in a scratch copy of a restored log. Equal inputs give equal
 * results, so each replica's node runs it independently. Owned by one thread; blocks.
 */
public final class LogSalvage implements AutoCloseable {
    /** The state that replaces the one in the log's snapshot, and the records that are lost with it. */
    public record Result(ArchiveState state, List<MissingRange> missing) {}

    private final int shard;
    private final RemoteStorage remote;
    private final LogDirectory scratch;

    /** @param target a store that has the intact objects under the cluster id, and receives the replacements */
    public LogSalvage(
            NodeRuntime runtime, DiskDriver disk, Path directory, ObjectStore target, String clusterId, int shard)
            throws IOException {
        this.shard = shard;
        this.remote = new RemoteStorage(
                runtime, target, RemoteSettings.DEFAULTS, () -> directory.resolve("cache"), () -> clusterId, () -> 0);
        try {
            this.scratch = LogDirectory.open(
                    directory,
                    LogConfig.defaults().withRemote(remote),
                    LogListener.NONE,
                    SegmentStore.LOCAL,
                    runtime,
                    disk);
        } catch (LogDirectoryException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the directory in which the caller installs the snapshot. */
    public LogDirectory scratch() {
        return scratch;
    }

    /** Returns the archive of the installed snapshot. */
    public ArchiveState state() throws IOException {
        return ArchiveState.read(files(scratch)).orElseThrow();
    }

    /** Stores the state in a directory's log, which is created if it had no snapshot. */
    public void apply(ArchiveState state, LogDirectory directory) throws IOException {
        if (state.exists()) {
            LogFiles files = files(directory);
            Files.createDirectories(files.directory());
            if (files.readTag().isEmpty()) {
                files.writeTag(shard, (int) state.catalog().name().id() | 1);
            }
            state.write(files);
            DurableFiles.force(files.directory().getParent());
        }
    }

    private LogFiles files(LogDirectory directory) {
        return new LogFiles(directory.path().resolve("shards").resolve(Integer.toString(shard)));
    }

    /**
     * Replaces the damaged objects of the installed snapshot.
     *
     * @param compacted tests whether a topic's cleanup policy includes compaction
     */
    public Result replace(Map<ObjectName, DamagedObject> damaged, Predicate<Uuid> compacted) throws IOException {
        ArchiveState state = state();
        Catalog catalog = state.catalog();
        List<CatalogEntry> duplicates =
                catalog.entries().stream().filter(entry -> !state.reads(entry)).toList();
        if (catalog.entries().stream()
                .anyMatch(entry -> damaged.containsKey(entry.name()) && (entry.isCompacted() || !state.reads(entry)))) {
            // The snapshot has these records too, and the leader uploads them again. Even an intact object omits the
            // batches that a compacted one has superseded, so it must not replace their last copies.
            catalog = catalog.next(catalog.name(), state.frontierLsn(), duplicates, List.of());
        }
        List<CatalogEntry> broken = catalog.entries().stream()
                .filter(entry -> damaged.containsKey(entry.name()))
                .toList();
        List<CatalogEntry> lost = new ArrayList<>();
        Path directory = files(scratch).directory();
        for (CatalogEntry entry : broken) {
            if (!damaged.get(entry.name()).downloadIndex(directory)) {
                lost.add(entry);
            }
        }
        apply(state.with(catalog.next(catalog.name(), catalog.endLsn(), lost, List.of()), state.catalogLsn()), scratch);
        Gaps gaps;
        List<MissingRange> missing = new ArrayList<>();
        try (SharedLog log = scratch.open(shard);
                Replacements replacements = new Replacements(log, directory, remote, shard)) {
            gaps = new Gaps(log.contents(), lost);
            for (CatalogEntry entry : broken) {
                if (lost.contains(entry)) {
                    replacements.fill(entry, damaged.get(entry.name()), gaps.in(entry));
                } else {
                    replacements.rewrite(entry, damaged.get(entry.name()));
                }
            }
            catalog = catalog.next(catalog.name(), catalog.endLsn(), broken, replacements.entries());
            missing.addAll(replacements.missing());
        }
        ArchiveState usable =
                new ArchiveState(catalog, state.catalogLsn(), state.frontierLsn(), joined(state.replaced(), lost));
        List<CatalogEntry> lostCompacted =
                lost.stream().filter(CatalogEntry::isCompacted).toList();
        if (lostCompacted.isEmpty()) {
            return new Result(usable, missing);
        }
        apply(usable, scratch);
        try (SharedLog log = scratch.open(shard);
                Replacements replacements = new Replacements(log, directory, remote, shard)) {
            long endLsn = lostCompacted.stream()
                    .mapToLong(entry -> entry.info().endLsn())
                    .max()
                    .orElseThrow();
            for (CatalogEntry entry : lostCompacted) {
                replacements.hideAborts(entry, damaged.get(entry.name()), gaps.in(entry), compacted, endLsn);
            }
            catalog = replacements.withoutDoubtful(catalog);
            missing.addAll(replacements.missing());
            return new Result(usable.with(catalog, state.catalogLsn()), missing);
        }
    }

    /** A partition's last gap is filled in the last lost object, so its row's link must cover all of them. */
    private static List<ArchivedSegments.Replaced> joined(
            List<ArchivedSegments.Replaced> ranges, List<CatalogEntry> lost) {
        LongSummaryStatistics starts = lost.stream()
                .filter(entry -> !entry.isCompacted())
                .mapToLong(entry -> entry.info().firstLsn())
                .summaryStatistics();
        return ranges.stream()
                .filter(range -> range.endLsn() <= starts.getMin() || range.endLsn() > starts.getMax())
                .toList();
    }

    /**
     * Builds a log without a snapshot, which recovery replays from the objects before the first damaged one. The result has
     * one range for each partition that the log knows.
     */
    public Result fromArchive(Catalog catalog, Set<ObjectName> damaged) throws IOException {
        long endLsn = catalog.inLogOrder().stream()
                .filter(entry -> damaged.contains(entry.name()))
                .mapToLong(entry -> entry.info().firstLsn())
                .findFirst()
                .orElse(catalog.endLsn());
        if (endLsn == 0) {
            return new Result(ArchiveState.NONE, List.of());
        }
        List<CatalogEntry> dropped = catalog.entries().stream()
                .filter(entry -> damaged.contains(entry.name()) || entry.info().endLsn() > endLsn)
                .toList();
        boolean lacksRun = dropped.stream().anyMatch(CatalogEntry::isCompacted);
        ArchiveState state = new ArchiveState(
                catalog.next(catalog.name(), endLsn, dropped, List.of()),
                endLsn - 1,
                endLsn,
                List.of(new ArchivedSegments.Replaced(0, endLsn)));
        apply(state, scratch);
        List<MissingRange> missing = new ArrayList<>();
        try (SharedLog log = scratch.open(shard);
                TableReader partitions = log.tableSnapshot().reader();
                Replacements replacements = new Replacements(log, files(scratch).directory(), remote, shard)) {
            partitions.forEach(one -> {
                if (lacksRun) {
                    replacements.findDoubtful(one);
                }
                return missing.add(new MissingRange(
                        one.topicId(), one.partition(), lacksRun ? 0 : one.firstOpenOffset(), MissingRange.UNKNOWN));
            });
            return new Result(state.with(replacements.withoutDoubtful(state.catalog()), state.catalogLsn()), missing);
        }
    }

    @Override
    public void close() throws IOException {
        try (remote) {
            scratch.close();
        }
    }
}
