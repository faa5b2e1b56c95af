package io.braid.log.damage;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.IoFunction;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.files.LogContext;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A way to write an unsorted segment again, with constant memory: the start of its present file, and then entries from any replica.
 *
 * @param keptBytes the number of bytes to copy from the present file
 * @param fromLsn the entry after those bytes
 */
public record GapFile(int ordinal, long firstLsn, long keptBytes, long fromLsn, long endLsn) {
    /** Positions in a segment have 32 bits. */
    private static final long MAX_BYTES = 3L << 30;

    /** Returns the ways to extend a present file to an LSN, starting with the one that replaces the most holes. Blocks. */
    public static List<GapFile> completing(Segment segment, long endLsn, int logTag) throws IOException {
        List<GapFile> ways = new ArrayList<>();
        try (RangeReader reader = segment.file().store().open(segment.file().path())) {
            for (Hole hole : Hole.find(segment, reader, logTag)) {
                ways.add(new GapFile(segment.ordinal(), segment.firstLsn(), hole.from(), hole.fromLsn(), endLsn));
            }
        }
        if (segment.endLsn() < endLsn) {
            ways.add(new GapFile(
                    segment.ordinal(), segment.firstLsn(), segment.endPosition(), segment.endLsn(), endLsn));
        }
        return ways;
    }

    public Path path(LogContext context) {
        return context.files().sealed(firstLsn, ordinal);
    }

    /**
     * Returns a durable temporary file. Blocks.
     *
     * @param sources each returns padded entries that start at an LSN, and may omit some
     * @throws IOException if no source has one of the entries
     */
    public Path write(LogContext context, int logTag, List<IoFunction<Long, ByteBuffer>> sources) throws IOException {
        Path file = context.files().createTemporary(path(context));
        try {
            if (keptBytes > 0) {
                Files.copy(path(context), file, StandardCopyOption.REPLACE_EXISTING);
                DurableFiles.truncate(file, keptBytes);
            }
            for (long lsn = fromLsn; lsn < endLsn; ) {
                if (Files.size(file) > MAX_BYTES || !context.directory().hasSpace(Hole.MAX_BYTES)) {
                    throw new IOException("there is no space for the entries from LSN " + lsn + " to " + endLsn);
                }
                lsn = appendAny(file, lsn, logTag, sources);
            }
            if (keptBytes > 0) {
                mendFrames(file, logTag);
            }
            return file;
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private long appendAny(Path file, long fromLsn, int logTag, List<IoFunction<Long, ByteBuffer>> sources)
            throws IOException {
        CRC32C crc = new CRC32C();
        for (IoFunction<Long, ByteBuffer> source : sources) {
            ByteBuffer entries = source.apply(fromLsn).slice();
            long lsn = fromLsn;
            int end = 0;
            while (HoleEntries.isIntact(entries, end)
                    && EntryHeader.lsn(entries, end) == lsn
                    && EntryHeader.nextLsn(entries, end) <= endLsn) {
                EntryHeader.restamp(entries, end, logTag, 0, crc);
                lsn = EntryHeader.nextLsn(entries, end);
                end += EntryHeader.paddedLength(entries, end);
            }
            if (lsn > fromLsn) {
                DurableFiles.overwrite(file, Files.size(file), Frames.around(entries.limit(end)));
                return lsn;
            }
        }
        throw new IOException("no replica has the entry at LSN " + fromLsn + " in an unmerged segment");
    }

    /** The kept bytes can end within a document. Frames would hide the remains of an earlier hole from erasures. */
    private void mendFrames(Path file, int logTag) throws IOException {
        try (RangeReader reader = SegmentStore.LOCAL.open(file)) {
            if (!Hole.isAnyIn(reader, firstLsn, logTag)) {
                Frames.restore(SegmentStore.LOCAL, file, logTag);
            }
        }
    }
}
