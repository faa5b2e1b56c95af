package io.braid.log.copy;

import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.files.LogContext;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.SortedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Verifies the checksum of every entry in a sealed segment. Used by one thread; blocks. */
record SegmentCheck(LogContext context, int logTag, Segment segment) implements SortedFile.Visitor {
    /** Reports the first corrupt entry to the log's listener, and throws. */
    void run() throws IOException {
        if (segment.isSorted() || segment.isCompacted()) {
            SortedFile.forEach(segment.file().store(), segment.file().path(), logTag, this);
            return;
        }
        EntryScanner scanner = new EntryScanner(segment.file().reader(), logTag);
        while (scanner.endPosition() < segment.endPosition()) {
            if (scanner.next(EntryScanner.ANY_LSN) != EntryScanner.Step.ENTRY) {
                onCorruption(scanner.position(), "no valid entry");
            }
        }
    }

    @Override
    public void onControl(ByteBuffer entry) throws IOException {
        if (!EntryHeader.isIntactControl(entry, 0, new CRC32C())) {
            onCorruption(0, "a non-batch entry has a checksum mismatch");
        }
    }

    @Override
    public void onCorruption(long position, String reason) throws IOException {
        Path file = segment.file().path();
        context.onCorruption(segment.firstLsn(), segment.endLsn(), file, position, "cannot be moved: " + reason);
        throw new IOException("the leader's " + file.getFileName() + " is corrupt at position " + position
                + "; replace the leader's disk, or elect another leader");
    }
}
