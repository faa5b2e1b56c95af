package io.braid.log.recovery;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.EntryType;
import io.braid.log.files.LogFiles;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.PartitionKey;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentIndexBuilder;
import io.braid.log.index.SegmentIndexes;
import io.braid.log.index.SegmentInfo;
import io.braid.log.index.SortedIndexBuilder;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.SortedFile;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Rebuilds the missing or corrupt index of a sealed segment from its entries. Stateless; blocks. */
public final class IndexRepair {
    private IndexRepair() {}

    /**
     * Writes the index of a segment that has none.
     *
     * @param older the preceding segments
     */
    public static SegmentInfo rebuild(
            SegmentStore store, LogFiles.Sealed sealed, SegmentSet older, int logTag, long nowMs) throws IOException {
        SegmentIndexBuilder builder = builder(sealed.segment(), older);
        Scanned scanned = scan(store, sealed.path(), builder, sealed.firstLsn(), logTag);
        SegmentInfo info = new SegmentInfo(
                sealed.segment(), sealed.segment(), sealed.firstLsn(), scanned.endLsn(), scanned.endPosition(), nowMs);
        builder.write(LogFiles.index(sealed.path()), info, older);
        return info;
    }

    /**
     * Replaces the corrupt index of an open segment.
     *
     * @param segments all segments of the log
     */
    public static void rebuild(Segment segment, SegmentSet segments, int logTag) throws IOException {
        Path file = segment.file().path();
        SegmentStore store = segment.file().store();
        if (segment.isCompacted()) {
            int run = segments.compacted().run(segment.ordinal());
            compacted(store, file, segment.info(), run, segments.compacted(), logTag, (position, reason) -> {});
        } else if (segment.isSorted()) {
            sorted(store, file, segment.info(), segments, logTag, (position, reason) -> {});
        } else {
            SegmentIndexBuilder builder = builder(segment.ordinal(), segments);
            scan(store, file, builder, segment.firstLsn(), logTag);
            builder.write(LogFiles.index(file), segment.info(), segments);
        }
    }

    /** Receives the corrupt ranges of a sorted segment. */
    interface CorruptionListener {
        void found(long position, String reason);
    }

    /** Writes a separate index file for a sorted segment. That file takes precedence over an embedded index. */
    static void sorted(
            SegmentStore store,
            Path file,
            SegmentInfo info,
            SegmentIndexes older,
            int logTag,
            CorruptionListener corruption)
            throws IOException {
        int[] previous = {-1};
        Rebuild rebuild = new Rebuild(
                SortedIndexBuilder.of(
                        info.firstSegment(), (msb, lsb, id) -> previous[0], SortedFile.isPacked(store, file, logTag)),
                previous,
                corruption);
        SortedFile.forEach(store, file, logTag, rebuild);
        rebuild.builder.write(LogFiles.index(file), info, older);
    }

    /**
     * Like {@link #sorted}, for a compacted segment, whose partitions may continue from the previous segment of its
     * run.
     *
     * @return false if the segment has no valid batch, in which case no index is written
     */
    static boolean compacted(
            SegmentStore store,
            Path file,
            SegmentInfo info,
            int run,
            CompactedSet set,
            int logTag,
            CorruptionListener corruption)
            throws IOException {
        int ordinal = info.firstSegment();
        SortedIndexBuilder builder = SortedIndexBuilder.of(
                ordinal,
                (msb, lsb, id) -> set.previous(run, ordinal, new PartitionKey(msb, lsb, id)),
                SortedFile.isPacked(store, file, logTag));
        Rebuild rebuild = new Rebuild(builder, new int[1], corruption);
        SortedFile.forEach(store, file, logTag, rebuild);
        if (rebuild.batches > 0) {
            builder.write(LogFiles.index(file), info, set);
        }
        return rebuild.batches > 0;
    }

    private static final class Rebuild implements SortedFile.Visitor {
        private final SortedIndexBuilder builder;
        private final int[] previous;
        private final CorruptionListener corruption;
        private PartitionKey key;
        private int batches;

        /** @param previous receives the previous segment of the current partition */
        Rebuild(SortedIndexBuilder builder, int[] previous, CorruptionListener corruption) {
            this.builder = builder;
            this.previous = previous;
            this.corruption = corruption;
        }

        @Override
        public void onPartition(long idMsb, long idLsb, int partition, int previousSegment) {
            key = new PartitionKey(idMsb, idLsb, partition);
            previous[0] = previousSegment;
        }

        @Override
        public void onBatch(long lsn, ByteBuffer batch, long position) throws IOException {
            batches++;
            builder.add(
                    key.idMsb(),
                    key.idLsb(),
                    key.partition(),
                    BatchHeader.baseOffset(batch, 0),
                    BatchHeader.lastOffsetDelta(batch, 0),
                    position,
                    BatchHeader.sizeInBytes(batch, 0),
                    BatchHeader.leaderEpoch(batch, 0),
                    BatchHeader.newestTimestamp(batch, 0),
                    lsn);
        }

        @Override
        public void onCorruption(long position, String reason) {
            corruption.found(position, reason);
        }
    }

    /**
     * Reads a segment's metadata from its index. Returns empty if the index is missing or corrupt and must be rebuilt.
     *
     * @param firstLsn the segment's first LSN, for the report
     */
    static Optional<SegmentInfo> read(SegmentStore store, Path segment, long firstLsn, LossReport report)
            throws IOException {
        if (!IndexFile.exists(segment)) {
            return Optional.empty();
        }
        Path separate = LogFiles.index(segment);
        try (SegmentIndex index = IndexFile.open(store, segment, () -> {})) {
            return Optional.of(index.info());
        } catch (CorruptIndexException e) {
            report.corruption(firstLsn, firstLsn, separate, 0, "index: " + e.getMessage());
        }
        Files.deleteIfExists(separate);
        return Optional.empty();
    }

    /** Reports every index with a corrupt page and invalidates it, so that it is rebuilt. */
    static void removeCorrupt(LogFiles files, LossReport report) throws IOException {
        List<Path> all = new ArrayList<>(files.sortedFiles());
        files.sealedSegments().forEach(one -> all.add(one.path()));
        files.lostSegments().forEach(one -> all.add(one.path()));
        for (Path segment : all) {
            if (IndexFile.exists(segment)) {
                try (SegmentIndex index = IndexFile.open(files, segment, () -> {})) {
                    index.verify();
                } catch (CorruptIndexException e) {
                    Path separate = LogFiles.index(segment);
                    report.corruption(0, 0, separate, 0, "index: " + e.getMessage());
                    if (LogFiles.isSorted(segment)) {
                        Files.write(separate, new byte[0]); // takes precedence over the embedded index
                    } else {
                        Files.delete(separate);
                    }
                }
            }
        }
    }

    private static SegmentIndexBuilder builder(int segment, SegmentSet older) {
        List<Segment> before = older.all();
        int oldest = before.isEmpty() ? segment : before.get(0).ordinal();
        SegmentIndexBuilder.PreviousSegment own = SegmentIndexBuilder.searching(older, oldest, segment);
        ArchivedSegments archived = older.list().archived();
        return new SegmentIndexBuilder(segment, (idMsb, idLsb, partition) -> {
            int found = own.of(idMsb, idLsb, partition);
            return found >= 0 ? found : archived.linkTo(new PartitionKey(idMsb, idLsb, partition));
        });
    }

    private record Scanned(long endLsn, long endPosition) {}

    private static Scanned scan(
            SegmentStore store, Path segment, SegmentIndexBuilder builder, long firstLsn, int logTag)
            throws IOException {
        long endLsn = firstLsn;
        long endPosition = 0;
        try (RangeReader reader = store.open(segment)) {
            EntryScanner scanner = new EntryScanner(reader, logTag);
            while (scanner.next(EntryScanner.ANY_LSN) == EntryScanner.Step.ENTRY
                    || scanner.search(EntryScanner.ANY_LSN)) {
                long lsn = EntryHeader.lsn(scanner.buffer(), scanner.header());
                EntryType type = EntryHeader.type(scanner.buffer(), scanner.header());
                endPosition = scanner.endPosition();
                endLsn = EntryHeader.nextLsn(scanner.buffer(), scanner.header());
                if (scanner.frameOfEntry() >= 0 && type != EntryType.TRUNCATION) {
                    builder.mark(lsn, scanner.frameOfEntry());
                }
                if (type == EntryType.BATCH) {
                    add(builder, scanner);
                }
            }
        }
        return new Scanned(endLsn, endPosition);
    }

    private static void add(SegmentIndexBuilder builder, EntryScanner scanner) throws IOException {
        ByteBuffer buffer = scanner.buffer();
        int header = scanner.header();
        int batch = scanner.payload();
        builder.add(
                EntryHeader.topicIdMsb(buffer, header),
                EntryHeader.topicIdLsb(buffer, header),
                EntryHeader.partition(buffer, header),
                BatchHeader.baseOffset(buffer, batch),
                BatchHeader.lastOffsetDelta(buffer, batch),
                scanner.entryPosition() + (batch - header),
                BatchHeader.sizeInBytes(buffer, batch),
                BatchHeader.leaderEpoch(buffer, batch),
                BatchHeader.newestTimestamp(buffer, batch));
    }
}
