package io.braid.log.recovery;

import io.braid.log.disk.RangeReader;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.LogPosition;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Determines how far a log is known to have been flushed, from the flush mark, the commit mark and the entry headers in unsealed files.
 * The files are read lazily, because they matter only if recovery finds an entry missing. Used by one thread.
 */
final class FlushEvidence {
    private final LogFiles files;
    private final List<Path> unsealed;
    private final int logTag;
    private final long forcedMark;
    private final long committedLsn;
    private long forced;
    private boolean entriesRead;

    FlushEvidence(LogFiles files, long forcedMark, long committedLsn, List<Path> unsealed, int logTag) {
        this.files = files;
        this.forcedMark = forcedMark;
        this.committedLsn = committedLsn;
        this.forced = forcedMark;
        this.unsealed = List.copyOf(unsealed);
        this.logTag = logTag;
    }

    /** Like {@link #covers}, without reading any entries. */
    boolean isBelowMark(long logPosition) {
        return logPosition < forcedMark;
    }

    /** Returns whether the log was flushed up to and including the byte at a {@link LogPosition}, or the entry that is expected next. */
    boolean covers(long logPosition, long nextLsn) throws IOException {
        if (logPosition < forced || (nextLsn != EntryScanner.ANY_LSN && nextLsn < committedLsn)) {
            return true;
        }
        if (!entriesRead) {
            for (Path file : unsealed) {
                readEntries(file);
            }
            entriesRead = true;
        }
        return logPosition < forced;
    }

    private void readEntries(Path file) throws IOException {
        try (RangeReader reader = files.open(file)) {
            EntryScanner scanner = new EntryScanner(reader, logTag);
            while (scanner.nextValid()) {
                forced = Math.max(forced, EntryHeader.forced(scanner.buffer(), scanner.header()));
            }
        }
    }
}
