package io.braid.log.disk;

import java.io.IOException;

/** Flushes a shared log to disk. Thread-safe; concurrent callers share one fsync. */
public interface LogFlusher {
    /**
     * Flushes everything appended before the call. Blocks for the fsync, so never call this on a shard thread or event
     * loop.
     *
     * @return the LSN below which every entry survives a power failure; at least the log's next LSN at the time of
     *     the call
     * @throws IOException if the disk has failed. All later calls fail too, because unflushed data may be lost even
     *     if a later fsync succeeds
     */
    long flush() throws IOException;
}
