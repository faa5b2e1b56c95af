package io.braid.log.damage;

import io.braid.log.disk.RangeReader;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive entries that an unsorted segment lacks, and the bytes between their valid neighbors. Both ends are exclusive. A hole
 * without LSNs stands for corrupt frames.
 */
public record Hole(Segment segment, long from, long to, long fromLsn, long toLsn) {
    /** A repair holds a hole's entries in memory. A larger hole needs a copy of the log, or a {@link GapFile}. */
    public static final int MAX_BYTES = 16 << 20;

    /** Finds the holes of a sealed segment, without relying on its frames. Blocks. */
    static List<Hole> find(Segment segment, RangeReader reader, int logTag) throws IOException {
        List<Hole> holes = new ArrayList<>();
        EntryScanner scanner = EntryScanner.onHeap(reader, logTag, 0);
        long lsn = segment.firstLsn();
        long end = 0;
        while (scanner.search(lsn - 1) && scanner.endPosition() <= segment.endPosition()) {
            if (scanner.lsn() > lsn) {
                holes.add(new Hole(segment, end, scanner.entryPosition(), lsn, scanner.lsn()));
            }
            lsn = EntryHeader.nextLsn(scanner.buffer(), scanner.header());
            end = scanner.endPosition();
        }
        if (lsn < segment.endLsn()) {
            holes.add(new Hole(segment, end, segment.endPosition(), lsn, segment.endLsn()));
        }
        return holes;
    }

    /** Returns whether the valid entries of a file skip an LSN. Blocks. */
    static boolean isAnyIn(RangeReader reader, long firstLsn, int logTag) throws IOException {
        EntryScanner scanner = EntryScanner.onHeap(reader, logTag, 0);
        for (long lsn = firstLsn;
                scanner.search(lsn - 1);
                lsn = EntryHeader.nextLsn(scanner.buffer(), scanner.header())) {
            if (scanner.lsn() > lsn) {
                return true;
            }
        }
        return false;
    }

    public boolean lacksEntries() {
        return toLsn > fromLsn;
    }

    @Override
    public String toString() {
        return segment.file().path().getFileName()
                + (lacksEntries() ? " LSNs " + fromLsn + ".." + (toLsn - 1) : " frames");
    }
}
