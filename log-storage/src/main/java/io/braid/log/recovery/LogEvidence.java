package io.braid.log.recovery;

import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.LogPosition;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Determines how far a log is known to have been flushed, from the flush mark and the entry headers in unsealed files.
 * The files are read lazily, because only an anomaly requires them. Used by one thread.
 */
final class LogEvidence {
    private final List<Path> unsealed;
    private final int logTag;
    private long forced;
    private boolean entriesRead;

    LogEvidence(long forcedMark, List<Path> unsealed, int logTag) {
        this.forced = forcedMark;
        this.unsealed = List.copyOf(unsealed);
        this.logTag = logTag;
    }

    /** Returns whether the log was flushed up to and including the byte at a {@link LogPosition}. */
    boolean covers(long place) throws IOException {
        if (place < forced) {
            return true;
        }
        if (!entriesRead) {
            for (Path file : unsealed) {
                readEntries(file);
            }
            entriesRead = true;
        }
        return place < forced;
    }

    private void readEntries(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            EntryScanner scanner = new EntryScanner(channel, logTag);
            while (scanner.next(-1) == EntryScanner.Step.ENTRY || scanner.search(-1)) {
                forced = Math.max(forced, EntryHeader.forced(scanner.buffer(), scanner.header()));
            }
        }
    }
}
