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
    /** A repair holds a hole's entries in memory. A larger hole needs a copy of the log. */
    public static final int MAX_BYTES = 16 << 20;

    /** Returns the hole after a segment whose last entries a recovery has cut off. The file grows to fit them. */
    static Hole after(Segment segment, long toLsn) {
        return new Hole(segment, segment.endPosition(), segment.endPosition(), segment.endLsn(), toLsn);
    }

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

    public boolean lacksEntries() {
        return toLsn > fromLsn;
    }

    boolean lacksFile() {
        return segment.file().isMissing();
    }

    boolean growsFile() {
        return toLsn > segment.endLsn();
    }

    @Override
    public String toString() {
        return segment.file().path().getFileName()
                + (lacksEntries() ? " LSNs " + fromLsn + ".." + (toLsn - 1) : " frames");
    }
}
