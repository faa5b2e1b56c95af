package io.braid.log.segment;

import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Converts the Chronicle file of a rolled segment into a sealed segment file. Stateless. */
public final class SealedFiles {
    private SealedFiles() {}

    /**
     * Truncates the file after its last entry, fsyncs it, and moves it out of Chronicle's directory. Blocks. The caller
     * must ensure that Chronicle no longer writes to the file.
     */
    public static void cutAndMove(LogFiles files, Segment segment) throws IOException {
        segment.file().truncateAndForce(segment.endPosition());
        Path queue = segment.file().path().getParent();
        segment.file().move(files.sealed(segment.firstLsn(), segment.ordinal()));
        DurableFiles.force(files.directory());
        DurableFiles.force(queue);
    }
}
