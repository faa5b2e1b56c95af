package io.braid.log.retention;

import java.io.IOException;
import java.util.List;

/**
 * One retention check of an immutable view of a log. It is divided into short slices, so that its memory is bounded and
 * other background work can run in between. The caller alternates between {@link #next} on a background thread and
 * appending the result on the shard thread, and then calls {@link #finish}.
 */
public interface RetentionScan {
    /** The maximum number of log start offsets in a slice. */
    int MAX_ADVANCES = 1024;

    /**
     * A part of a scan's result.
     *
     * @param advances the log start offsets to append; may be empty, and may repeat those of an earlier slice
     * @param last whether the scan is complete
     */
    record Slice(List<LogStartAdvance> advances, boolean last) {}

    /**
     * Continues the scan. Reads segment indexes and may block on the disk. All calls must pass the same arguments.
     *
     * @param nowMs the wall-clock time
     * @throws IOException if a file is unreadable or has been replaced since the scan started; the scan cannot continue
     */
    Slice next(RetentionPolicy policy, long nowMs) throws IOException;

    /**
     * Ends the scan. Must be called on the shard thread.
     *
     * @param applied whether all slices were appended, so that the next scan need not repeat this one's work
     */
    default void finish(boolean applied) {}
}
