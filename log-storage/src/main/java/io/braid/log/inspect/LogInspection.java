package io.braid.log.inspect;

import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import io.braid.log.keys.KeyIndex;
import io.braid.log.recovery.LogTag;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.ManifestFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.StateBudget;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Inspects the files of a shard's log without opening the log or changing anything. Reads every file, verifies every
 * checksum, and checks that the files are consistent with each other. If the log is in use, the newest files may change
 * during the inspection. Used once, by one thread; blocks.
 */
public final class LogInspection {
    private static final long INDEX_BUDGET_BYTES = 256 << 20;

    private final LogFiles files;
    private final LogVisitor visitor;

    private LogInspection(Path directory, LogVisitor visitor) {
        this.files = new LogFiles(directory);
        this.visitor = visitor;
    }

    /**
     * Inspects all files in a shard's directory.
     *
     * @param directory the {@code shards/ID} subdirectory of a data directory
     * @throws IOException if a file cannot be read at all; corrupt contents are reported to the visitor
     */
    public static void inspect(Path directory, LogVisitor visitor) throws IOException {
        new LogInspection(directory, visitor).inspect();
    }

    /**
     * Returns the shard directories of a data directory, or the directory itself if it is a shard directory.
     *
     * @throws IOException if it is neither
     */
    public static List<Path> shardDirectories(Path directory) throws IOException {
        Path shards = directory.resolve("shards");
        if (Files.isDirectory(shards)) {
            return DurableFiles.list(shards).stream()
                    .filter(path -> path.getFileName().toString().matches("\\d{1,9}"))
                    .sorted(Comparator.comparingInt(
                            path -> Integer.parseInt(path.getFileName().toString())))
                    .toList();
        }
        LogFiles files = new LogFiles(directory);
        if (!files.exists()
                && files.sealedSegments().isEmpty()
                && files.unsealedSegments().isEmpty()) {
            throw new IOException(directory + " is neither a data directory nor a shard directory");
        }
        return List.of(directory);
    }

    private void inspect() throws IOException {
        int tag = tag();
        KeyIndex.verify(files)
                .ifPresent(problem -> visitor.onProblem(
                        new LogProblem(files.keyManifest(), 0, problem + "; the node will rebuild the key index")));
        Optional<Checkpoint> checkpoint = checkpoints();
        try {
            inspect(tag, checkpoint);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            checkpoint.ifPresent(read -> read.tables().close());
        }
    }

    private void inspect(int tag, Optional<Checkpoint> checkpoint) throws IOException {
        ArchiveInspection archive = new ArchiveInspection(files, visitor);
        SegmentManifest listed = manifest();
        SegmentManifest manifest = listed.without(listed.segments().stream()
                .filter(segment -> archive.replaces(segment.lastOrdinal()))
                .map(SegmentManifest.Sorted::firstOrdinal)
                .toList());
        List<SegmentPath> segments = segments(manifest);
        segments.removeIf(segment -> archive.replaces(segment.ordinal()));
        List<SegmentManifest.Sorted> compacted = manifest.segments().stream()
                .filter(segment -> segment.isCompacted() && Files.exists(path(segment)))
                .toList();
        InspectedCompactedEnds ends = InspectedCompactedEnds.read(files, compacted, tag);
        archive.inspect(ends);
        InspectedLogStarts starts = InspectedLogStarts.read(files, segments, checkpoint, tag);
        int firstUnindexed =
                checkpoint.map(read -> read.at().firstUnindexedSegment()).orElse(0);
        SegmentInspection inspection = new SegmentInspection(
                files,
                visitor,
                tag,
                starts,
                ends,
                checkpoint,
                segments.stream()
                        .filter(segment -> !segment.is(SegmentPath.UNSEALED) && IndexFile.exists(segment.path()))
                        .mapToInt(segment -> segment.ordinal() + 1)
                        .reduce(firstUnindexed, Math::max));
        for (SegmentPath segment : segments) {
            inspection.inspect(segment);
        }
        for (LogFiles.Sealed lost : files.lostSegments()) {
            if (manifest.isCurrent(lost) && !archive.replaces(lost.segment())) {
                inspection.inspectLost(lost);
            }
        }
        for (SegmentManifest.Sorted one : compacted) {
            inspection.inspect(
                    new SegmentPath(path(one), SegmentPath.COMPACTED, one.firstOrdinal(), one.run(), one.firstLsn()));
        }
    }

    private Path path(SegmentManifest.Sorted segment) {
        return files.directory().resolve(segment.file());
    }

    private int tag() throws IOException {
        OptionalInt read;
        try {
            read = files.readTag();
        } catch (IOException e) {
            visitor.onProblem(new LogProblem(files.properties(), 0, String.valueOf(e.getMessage())));
            read = OptionalInt.empty();
        }
        if (read.isPresent()) {
            return read.getAsInt();
        }
        OptionalInt found = LogTag.find(files);
        if (found.isPresent()
                || !files.sealedSegments().isEmpty()
                || !files.sortedFiles().isEmpty()) {
            visitor.onProblem(new LogProblem(files.properties(), 0, "missing or corrupt; the node will rewrite it"));
        }
        return found.orElse(0);
    }

    /** Reports all checkpoints and returns the newest readable one. */
    private Optional<Checkpoint> checkpoints() throws IOException {
        Optional<Checkpoint> newest = Optional.empty();
        for (Path path : files.checkpoints()) {
            Checkpoint.Loaded loaded = Checkpoint.read(
                    path,
                    files.runs((run, reason) -> {}),
                    new StateBudget(INDEX_BUDGET_BYTES),
                    1,
                    Checkpoint.Spill.NEVER);
            loaded.corruption().ifPresent(corruption -> visitor.onProblem(new LogProblem(path, 0, corruption)));
            if (loaded.checkpoint().isPresent()) {
                Checkpoint read = loaded.checkpoint().get();
                if (read.at().lsn() != LogFiles.checkpointLsn(path)) {
                    visitor.onProblem(new LogProblem(
                            path, 0, "contains LSN " + read.at().lsn() + ", which does not match its name"));
                }
                if (report(path, read) && newest.isEmpty()) {
                    newest = Optional.of(read);
                } else {
                    read.tables().close();
                }
            }
        }
        return newest;
    }

    /** Reads a checkpoint's runs, reports the checkpoint, and returns whether it is intact. */
    private boolean report(Path path, Checkpoint read) throws IOException {
        int[] producers = {0};
        try (TableReader reader = read.tables().snapshot().reader()) {
            reader.verify();
            reader.forEach(state -> {
                reader.forEachProducer(state.idMsb(), state.idLsb(), state.partition(), producer -> producers[0]++);
                return true;
            });
        } catch (CorruptStateException e) {
            visitor.onProblem(new LogProblem(path, 0, e.getMessage()));
            return false;
        }
        visitor.onCheckpoint(new InspectedCheckpoint(
                path,
                read.at().lsn(),
                Files.size(path) + read.tables().runs().fileBytes(),
                read.tables().partitions.size(),
                producers[0],
                read.tables().epochs.size()));
        return true;
    }

    private SegmentManifest manifest() throws IOException {
        Path path = files.manifest();
        Optional<SegmentManifest> read = ManifestFile.read(files);
        if (read.isEmpty()) {
            visitor.onProblem(new LogProblem(path, 0, "corrupt; the node will rebuild it from the segments"));
            return SegmentManifest.EMPTY;
        }
        if (Files.exists(path)) {
            visitor.onManifest(path, read.get().next(), read.get().segments().size());
        }
        return read.get();
    }

    /** Returns the valid segment files in log order. */
    private List<SegmentPath> segments(SegmentManifest manifest) throws IOException {
        List<SegmentPath> found = new ArrayList<>();
        for (SegmentManifest.Sorted segment : manifest.segments()) {
            if (!Files.exists(path(segment))) {
                visitor.onProblem(new LogProblem(path(segment), 0, "missing, but listed in the manifest"));
            } else if (!segment.isCompacted()) {
                found.add(new SegmentPath(
                        path(segment), SegmentPath.REWRITTEN, segment.firstOrdinal(), 0, segment.firstLsn()));
            }
        }
        for (LogFiles.Sealed sealed : files.sealedSegments()) {
            if (!sealed.isRewritten() && manifest.isCurrent(sealed)) {
                found.add(new SegmentPath(sealed.path(), SegmentPath.SEALED, sealed.segment(), 0, sealed.firstLsn()));
            }
        }
        for (LogFiles.Unsealed unsealed : files.unsealedSegments()) {
            found.add(new SegmentPath(unsealed.path(), SegmentPath.UNSEALED, unsealed.segment(), 0, -1));
        }
        found.sort(Comparator.comparingInt(SegmentPath::ordinal));
        return found;
    }
}
