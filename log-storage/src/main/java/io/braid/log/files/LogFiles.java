package io.braid.log.files;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.remote.ShardObjects;
import io.braid.log.state.RunFiles;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file names and small metadata files in a shard's directory, and the one place where the log opens its segments
 * and indexes for reading. Immutable and thread-safe.
 */
public record LogFiles(Path directory, SegmentStore store, RandomGenerator random) implements SegmentStore {
    public static final String LOG_SUFFIX = ".log";
    static final String INDEX_SUFFIX = ".idx";
    static final String PROPERTIES = "log.properties";
    /** The file that lists the valid sorted segments. */
    public static final String MANIFEST = "manifest";

    /** The file in which release 83ae5b0 listed the expected compacted segments. */
    public static final String LEGACY_COMPACTED = "compacted";

    private static final String ARCHIVE = "archive";
    private static final String QUEUE_PREFIX = "queue-";
    private static final String VERSION = "version";
    private static final String FIRST_VERSION = "1";
    /**
     * The format version of a log with sorted segments. It makes release 83ae5b0 reject the log instead of deleting
     * those segments as leftovers.
     */
    private static final String SORTED_VERSION = "2";

    /** The format version of a log that may have runs, and other formats that release 0.2.0 cannot read. */
    private static final String NEWEST_VERSION = "3";

    private static final String RUN_PREFIX = "state-";
    private static final String KEY_MANIFEST = "keys";
    private static final String KEY_RUN_PREFIX = "keys-";

    /** The suffix of files that are deleted on restart. */
    public static final String TEMPORARY = ".tmp";

    private static final Pattern SEALED = Pattern.compile("(\\d{20})-(\\d{10})(?:-(\\d{10}))?\\.log");
    private static final Pattern INDEX = Pattern.compile("(\\d{20})-(\\d{10})(?:-(\\d{10}))?\\.idx");
    private static final Pattern SORTED = Pattern.compile("sorted-\\d{10}\\.(log|idx)");
    private static final Pattern COMPACTED = Pattern.compile("compacted-\\d{10}-\\d{10}\\.(log|idx)");
    private static final Pattern RUN = Pattern.compile("(" + RUN_PREFIX + "|" + KEY_RUN_PREFIX + ")[0-9a-f]{16}");
    private static final Pattern TAG = Pattern.compile("[0-9a-f]{8}");
    private static final Pattern CHECKPOINT = Pattern.compile("checkpoint-(\\d{20})");

    private static final Set<String> SNAPSHOT_NAMES =
            Set.of(PROPERTIES, MANIFEST, ARCHIVE, KEY_MANIFEST, LEGACY_COMPACTED);
    private static final List<Pattern> SNAPSHOT_PATTERNS = List.of(SORTED, COMPACTED, SEALED, INDEX, RUN, CHECKPOINT);

    /** Describes a log whose files are all read from the local file system. */
    public LogFiles(Path directory) {
        this(directory, SegmentStore.LOCAL, NodeRuntime.SYSTEM.random());
    }

    /** Opens sealed segments and their indexes through the store, and all other files locally. */
    @Override
    public RangeReader open(Path file) throws IOException {
        String name = file.getFileName().toString();
        boolean sealed = name.endsWith(LOG_SUFFIX) || name.endsWith(INDEX_SUFFIX);
        return (sealed ? store : SegmentStore.LOCAL).open(file);
    }

    /**
     * The file of a sealed segment.
     *
     * @param segment the ordinal; for a rewritten segment, the first ordinal that it covers
     * @param rewrite the number of the rewrite that produced it, or 0 if it has not been rewritten
     */
    public record Sealed(long firstLsn, int segment, int rewrite, Path path) {
        public boolean isRewritten() {
            return rewrite > 0;
        }
    }

    /** The file of an unsealed segment in one of Chronicle's directories. */
    public record Unsealed(int segment, Path path) {}

    /**
     * Returns a Chronicle queue directory, which holds the active and other unsealed segments. Each newly opened queue
     * gets a fresh directory named after its first segment, because Chronicle would write to any files that it finds.
     */
    public Path queue(int firstSegment) {
        return directory.resolve(String.format(Locale.ROOT, "%s%010d", QUEUE_PREFIX, firstSegment));
    }

    public Path properties() {
        return directory.resolve(PROPERTIES);
    }

    /** Returns whether a file with this name can be part of a log snapshot. */
    public static boolean isSnapshotName(String name) {
        return SNAPSHOT_NAMES.contains(name)
                || SNAPSHOT_PATTERNS.stream()
                        .anyMatch(pattern -> pattern.matcher(name).matches())
                || ShardObjects.ownerOf(name).isPresent();
    }

    public Path flushMark() {
        return directory.resolve("forced");
    }

    public Path sealed(long firstLsn, int segment) {
        return directory.resolve(String.format(Locale.ROOT, "%020d-%010d%s", firstLsn, segment, LOG_SUFFIX));
    }

    /** Returns the file of a sorted segment. */
    public Path sorted(int number) {
        return directory.resolve(String.format(Locale.ROOT, "sorted-%010d%s", number, LOG_SUFFIX));
    }

    /** Returns whether the file is a sorted segment with an embedded index. */
    public static boolean isSorted(Path file) {
        String name = file.getFileName().toString();
        return name.endsWith(LOG_SUFFIX) && SORTED.matcher(name).matches();
    }

    /** Returns all sorted segment files in numeric order, including those that the manifest does not list. */
    public List<Path> sortedFiles() throws IOException {
        List<Path> found = DurableFiles.list(directory);
        found.removeIf(path -> !isSorted(path));
        found.sort(null);
        return found;
    }

    /** Returns the file name of a segment rewritten by release 83ae5b0. */
    public static String rewrittenName(long firstLsn, int segment, int rewrite) {
        return String.format(Locale.ROOT, "%020d-%010d-%010d%s", firstLsn, segment, rewrite, LOG_SUFFIX);
    }

    /** Returns the file that records how far the archive has replaced the segments. */
    public Path archive() {
        return directory.resolve(ARCHIVE);
    }

    public Path manifest() {
        return directory.resolve(MANIFEST);
    }

    /** Returns the second copy of the manifest's lost ranges and given-up offsets. */
    public Path manifestMarks() {
        return directory.resolve("manifest.marks");
    }

    public static Path index(Path sealed) {
        String name = sealed.getFileName().toString();
        return sealed.resolveSibling(name.substring(0, name.length() - LOG_SUFFIX.length()) + INDEX_SUFFIX);
    }

    public Path checkpoint(long lsn) {
        return directory.resolve(String.format(Locale.ROOT, "checkpoint-%020d", lsn));
    }

    /** Returns the store of the runs that hold the log's tables; see {@link RunFiles#RunFiles}. */
    public RunFiles runs(BiConsumer<Path, String> onCorrupt) {
        return new RunFiles(directory, RUN_PREFIX, random, onCorrupt);
    }

    /** Returns the file that names the runs of the key index. */
    public Path keyManifest() {
        return directory.resolve(KEY_MANIFEST);
    }

    /** Like {@link #runs}, for the key index. */
    public RunFiles keyRuns(BiConsumer<Path, String> onCorrupt) {
        return new RunFiles(directory, KEY_RUN_PREFIX, random, onCorrupt);
    }

    /** Returns the checkpoint files, newest first. */
    public List<Path> checkpoints() throws IOException {
        List<Path> found = DurableFiles.list(directory);
        found.removeIf(
                path -> !CHECKPOINT.matcher(path.getFileName().toString()).matches());
        found.sort(Comparator.reverseOrder());
        return found;
    }

    /** Durably deletes the checkpoints above {@code lsn}. */
    public void removeCheckpointsAbove(long lsn) throws IOException {
        for (Path checkpoint : checkpoints()) {
            if (checkpointLsn(checkpoint) > lsn) {
                Files.delete(checkpoint);
            }
        }
        DurableFiles.force(directory);
    }

    /**
     * Durably deletes the indexes of the present unsorted segments from an ordinal on, newest first. An index links to the segments that have
     * a partition's earlier batches, so it is outdated once an earlier segment gains a batch.
     */
    public void removeIndexesFrom(int ordinal) throws IOException {
        List<Sealed> all = sealedSegments();
        for (int i = all.size() - 1; i >= 0 && all.get(i).segment() >= ordinal; i--) {
            Files.deleteIfExists(index(all.get(i).path()));
            DurableFiles.force(directory);
        }
    }

    public static long checkpointLsn(Path checkpoint) {
        return Long.parseLong(checkpoint.getFileName().toString().substring("checkpoint-".length()));
    }

    /** Returns the sealed segments in log order. */
    public List<Sealed> sealedSegments() throws IOException {
        return segmentsNamedBy(SEALED);
    }

    /** Returns the segments whose data file is missing although their index file exists, in log order. */
    public List<Sealed> lostSegments() throws IOException {
        List<Sealed> found = segmentsNamedBy(INDEX);
        found.removeIf(segment -> Files.exists(segment.path()));
        return found;
    }

    /** Returns the segments that the names of the matching segment files or index files describe, by ordinal. */
    private List<Sealed> segmentsNamedBy(Pattern pattern) throws IOException {
        List<Sealed> found = new ArrayList<>();
        for (Path path : DurableFiles.list(directory)) {
            Matcher name = pattern.matcher(path.getFileName().toString());
            if (name.matches()) {
                int rewrite = name.group(3) == null ? 0 : Integer.parseInt(name.group(3));
                Path log = directory.resolve(name.group().replace(INDEX_SUFFIX, LOG_SUFFIX));
                found.add(new Sealed(Long.parseLong(name.group(1)), Integer.parseInt(name.group(2)), rewrite, log));
            }
        }
        found.sort(Comparator.comparingInt(Sealed::segment));
        return found;
    }

    /** Returns the segments that are still in Chronicle's directories, in log order. */
    public List<Unsealed> unsealedSegments() throws IOException {
        List<Unsealed> found = new ArrayList<>();
        for (Path queue : queues()) {
            for (Path path : DurableFiles.list(queue)) {
                int segment = ChronicleFiles.segmentOf(path.getFileName().toString());
                if (segment >= 0) {
                    found.add(new Unsealed(segment, path));
                }
            }
        }
        found.sort(Comparator.comparingInt(Unsealed::segment));
        return found;
    }

    private List<Path> queues() throws IOException {
        List<Path> found = DurableFiles.list(directory);
        found.removeIf(path -> !path.getFileName().toString().startsWith(QUEUE_PREFIX));
        return found;
    }

    /** Creates an empty temporary file with a unique name next to a file. */
    public Path createTemporary(Path file) throws IOException {
        return Files.createFile(
                file.resolveSibling(file.getFileName() + "-" + Long.toUnsignedString(random.nextLong()) + TEMPORARY));
    }

    /** Returns the directory for the temporary files that need the names of segments. */
    public Path rebuildDirectory() {
        return directory.resolve("rebuild");
    }

    /** Deletes temporary files. */
    public void removeLeftovers() throws IOException {
        DurableFiles.deleteTree(rebuildDirectory());
        for (Path path : DurableFiles.list(directory)) {
            if (path.getFileName().toString().endsWith(TEMPORARY)) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Deletes Chronicle's directories and their contents. */
    public void removeQueues() throws IOException {
        for (Path queue : queues()) {
            removeQueue(queue);
        }
    }

    /** Deletes one of Chronicle's directories unless it still holds a rolled or active segment. */
    public void removeQueueIfUnused(Path queue) throws IOException {
        for (Path path : DurableFiles.list(queue)) {
            if (ChronicleFiles.segmentOf(path.getFileName().toString()) >= 0) {
                return;
            }
        }
        removeQueue(queue);
    }

    private static void removeQueue(Path queue) throws IOException {
        for (Path path : DurableFiles.list(queue)) {
            Files.deleteIfExists(path);
        }
        try {
            Files.deleteIfExists(queue);
        } catch (DirectoryNotEmptyException e) {
            removeQueue(queue); // The preallocator has created or renamed its file meanwhile.
        }
    }

    /**
     * Returns the log tag, creating the directory and its properties file if needed.
     *
     * @throws IOException if the file is corrupt or has an unknown version
     */
    public int readOrCreateTag(int shard, int newTag) throws IOException {
        Path meta = properties();
        if (Files.exists(meta)) {
            return readTag().orElseThrow(() -> new IOException(meta + " is corrupt"));
        }
        DurableFiles.createDirectories(directory);
        writeTag(shard, newTag);
        return newTag;
    }

    /**
     * Returns the log tag, or empty if the file is missing or corrupt.
     *
     * @throws IOException if the file has an unknown version
     */
    public OptionalInt readTag() throws IOException {
        Map<String, String> read = CheckedProperties.readOrEmpty(properties());
        String version = read.get(VERSION);
        String tag = read.getOrDefault("tag", "");
        if (version == null || !TAG.matcher(tag).matches()) {
            return OptionalInt.empty();
        }
        if (!List.of(FIRST_VERSION, SORTED_VERSION, NEWEST_VERSION).contains(version)) {
            throw new IOException(properties() + ": version " + version + " is not supported");
        }
        return OptionalInt.of(Integer.parseUnsignedInt(tag, 16));
    }

    public void writeTag(int shard, int tag) throws IOException {
        CheckedProperties.write(
                properties(),
                Map.of(
                        VERSION,
                        NEWEST_VERSION,
                        "shard",
                        String.valueOf(shard),
                        "tag",
                        String.format(Locale.ROOT, "%08x", tag)));
    }

    /** Raises the format version of an existing log, so that the releases which cannot read the newest formats reject it. */
    public void upgradeVersion() throws IOException {
        Map<String, String> values = CheckedProperties.readOrEmpty(properties());
        if (!NEWEST_VERSION.equals(values.put(VERSION, NEWEST_VERSION))) {
            CheckedProperties.write(properties(), values);
        }
    }

    public boolean exists() {
        return Files.exists(properties());
    }
}
