package io.braid.log.retention;

import java.io.IOException;
import java.util.List;

/** Scans an immutable view of a log for data past its retention. Run it on a background thread. */
public interface RetentionScan {
    /**
     * Finds the log start offsets that should advance. Reads segment indexes and may block on the disk.
     *
     * @param policy the topic settings
     * @param nowMs the wall-clock time
     * @return the advances for the shard thread to append as log start entries; empty if nothing has expired
     */
    List<LogStartAdvance> run(RetentionPolicy policy, long nowMs) throws IOException;

    /**
     * Ensures that the active segment rolls in time for its shortest-lived data to be deleted. {@link #run} does this
     * too; this method is for replicas that do not compute log start offsets.
     */
    void capRoll(RetentionPolicy policy);
}
