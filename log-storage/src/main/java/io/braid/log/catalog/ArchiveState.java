package io.braid.log.catalog;

import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardObjects;
import io.braid.log.rows.BinarySearch;
import io.braid.log.segment.ArchivedSegments.Replaced;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The contents of a replica's file {@code archive}. Writing that file is the point at which archived segments replace
 * the replica's own. Immutable.
 *
 * @param catalogLsn the LSN of the entry that named the catalog, or -1 before the first one
 * @param frontierLsn below this LSN, the replica reads the archive. No segment of either kind spans it
 */
public record ArchiveState(Catalog catalog, long catalogLsn, long frontierLsn, List<Replaced> replaced) {
    public static final ArchiveState NONE = new ArchiveState(Catalog.empty(new ObjectName(-1, 0)), -1, 0, List.of());

    private static final Envelope ENVELOPE = new Envelope("BRAIDARC");
    private static final int HEADER_BYTES = 20;
    private static final int RANGE_BYTES = 12;

    public boolean exists() {
        return catalogLsn >= 0;
    }

    /** Returns whether the replica's readers use an entry. */
    public boolean reads(CatalogEntry entry) {
        return entry.isCompacted() || entry.info().endLsn() <= frontierLsn;
    }

    /** Returns the state with a newer catalog, whose segments may span the frontier until {@link #advancedTo}. */
    public ArchiveState with(Catalog newer, long lsn) {
        return new ArchiveState(newer, lsn, frontierLsn, replaced);
    }

    /**
     * Returns the first LSN from this one on that no segment spans. It may be beyond the archive's end.
     *
     * @param own the replica's own segments
     */
    public long boundaryFrom(long lsn, List<Segment> own) {
        List<CatalogEntry> archived = catalog.inLogOrder();
        for (long boundary = lsn; ; ) {
            long at = boundary;
            int i = BinarySearch.first(archived, entry -> entry.info().firstLsn() >= at);
            int k = BinarySearch.first(own, segment -> segment.firstLsn() >= at);
            boundary = Math.max(
                    i == 0 ? 0 : archived.get(i - 1).info().endLsn(),
                    k == 0 ? 0 : own.get(k - 1).endLsn());
            if (boundary <= at) {
                return at;
            }
        }
    }

    /** Returns the highest possible frontier that does not exceed a limit, or else the current one. */
    public long boundaryUpTo(long limitLsn, List<Segment> own) {
        long limit = Math.min(limitLsn, catalog.endLsn());
        for (int i = own.size() - 1; i >= 0; i--) {
            long boundary = boundaryFrom(own.get(i).endLsn(), own);
            if (boundary <= limit) {
                return Math.max(boundary, frontierLsn);
            }
        }
        return frontierLsn;
    }

    /** Returns the state in which the archive has replaced the replica's own segments below an LSN. */
    public ArchiveState advancedTo(long lsn, List<Segment> own) {
        List<Replaced> ranges = new ArrayList<>(replaced);
        own.stream()
                .filter(segment -> segment.firstLsn() < lsn)
                .forEach(segment -> ranges.add(new Replaced(segment.lastOrdinal(), segment.endLsn())));
        // Ranges that end in the same archived segment are joined, so that their number follows the archive's size.
        List<CatalogEntry> archived = catalog.inLogOrder();
        Map<Integer, Replaced> joined = new TreeMap<>();
        for (Replaced range : ranges) {
            joined.put(BinarySearch.first(archived, entry -> entry.info().firstLsn() >= range.endLsn()), range);
        }
        return new ArchiveState(catalog, catalogLsn, lsn, List.copyOf(joined.values()));
    }

    public byte[] bytes() {
        byte[] listed = catalog.bytes();
        ByteBuffer out = ENVELOPE.start(HEADER_BYTES + replaced.size() * RANGE_BYTES + listed.length);
        out.putLong(catalogLsn).putLong(frontierLsn).putInt(replaced.size());
        replaced.forEach(range -> out.putInt(range.lastOrdinal()).putLong(range.endLsn()));
        return ENVELOPE.finish(out.put(listed));
    }

    /** Writes the file twice, because nothing else records which of the replica's segments are gone. */
    public void write(LogFiles files) throws IOException {
        for (Path file : copies(files)) {
            DurableFiles.writeAtomically(file, new String(bytes(), StandardCharsets.ISO_8859_1));
        }
    }

    private static List<Path> copies(LogFiles files) {
        return List.of(files.archive(), files.archive().resolveSibling("archive.copy"));
    }

    /** Returns whether both copies of the file hold this state. */
    public boolean isWritten(LogFiles files) throws IOException {
        for (Path file : copies(files)) {
            if (!read(file).equals(Optional.of(this))) {
                return false;
            }
        }
        return true;
    }

    /** Reads a log's state. Returns {@link #NONE} if the log has no archive, and empty if both copies are lost or corrupt. */
    public static Optional<ArchiveState> read(LogFiles files) throws IOException {
        for (Path file : copies(files)) {
            Optional<ArchiveState> state = read(file);
            if (state.isPresent()) {
                return state;
            }
        }
        boolean hasObjects = DurableFiles.list(files.directory()).stream()
                .anyMatch(file ->
                        ShardObjects.ownerOf(file.getFileName().toString()).isPresent());
        return hasObjects || Files.exists(files.archive()) ? Optional.empty() : Optional.of(NONE);
    }

    private static Optional<ArchiveState> read(Path file) throws IOException {
        return Files.exists(file)
                ? ENVELOPE.open(Files.readAllBytes(file)).flatMap(ArchiveState::parse)
                : Optional.empty();
    }

    private static Optional<ArchiveState> parse(ByteBuffer in) {
        long catalogLsn = in.getLong();
        long frontierLsn = in.getLong();
        List<Replaced> replaced = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            replaced.add(new Replaced(in.getInt(), in.getLong()));
        }
        byte[] listed = new byte[in.remaining()];
        in.get(listed);
        return Catalog.parse(listed)
                .map(catalog -> new ArchiveState(catalog, catalogLsn, frontierLsn, List.copyOf(replaced)));
    }
}
