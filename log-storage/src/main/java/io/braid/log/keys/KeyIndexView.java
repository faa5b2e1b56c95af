package io.braid.log.keys;

import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * Access to a shard's key index for all entries that were committed when the view was taken. Take it in the same step of
 * the shard thread as the partition snapshots that it is used with, or later. Immutable and thread-safe.
 */
public interface KeyIndexView {
    /** Returns the commit LSN at which the view was taken. */
    long commitLsn();

    /**
     * Catches the index up to {@link #commitLsn}, and opens a topic's entries. The caller must close the result.
     *
     * @param mayBlock false on an event loop. This method and the lookup then throw
     *     {@link io.braid.log.state.WouldBlockException} instead of waiting for the disk or a lock, and the caller repeats
     *     the read on a reader thread
     * @throws KeyIndexBuildingException if the topic's index is incomplete, which is retriable
     * @throws io.braid.log.disk.SegmentDeletedException if the log has changed; retry with a new view
     * @throws IOException if the log cannot be read
     */
    default KeyLookup open(Uuid topicId, boolean mayBlock) throws IOException {
        return open(topicId, "", mayBlock);
    }

    /** Like the other overload, for the values of a header unless its name is empty. */
    KeyLookup open(Uuid topicId, String header, boolean mayBlock) throws IOException;

    /** Returns whether the log has lost records of any topic, whose keys the index may not know. */
    boolean lacksRecords();

    /** Returns whether a forced election has given up records of a topic. */
    boolean hasGivenUp(Uuid topicId);
}
