package io.braid.log.merge;

import io.braid.log.segment.CompactedSet;
import io.braid.log.sorted.SortedWriter;
import java.io.IOException;
import java.util.List;

/** The destination of a compaction pass: the log's own directory or the archive. Used by one thread; blocks. */
public interface RunTarget {
    /** Returns false if the pass must not start now. Otherwise {@link #end} must follow. */
    boolean begin();

    /** Returns whether the result of the pass is no longer wanted. Any thread. */
    boolean isCanceled();

    /** Returns whether each segment takes effect as soon as it is complete. */
    boolean isImmediate();

    /** Starts the next segment of the run. */
    SortedWriter create() throws IOException;

    /**
     * Completes the segment that was started last.
     *
     * @param earlier the run's previous segments
     */
    CompactedSet.Member complete(SortedWriter writer, List<CompactedSet.Member> earlier, long nowMs) throws IOException;

    void end(boolean succeeded) throws IOException;
}
