package io.braid.log.keys;

import io.braid.log.read.EntryView;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The state of a log that its key index works from. Immutable.
 *
 * @param compacted an object that is replaced when compaction changes the log
 * @param contents present only on request, because it makes later appends copy parts of the tables
 */
public record KeySnapshot(
        KeyIndex index,
        KeyIndexPolicy policy,
        EntryView entries,
        long commitLsn,
        int truncations,
        Object compacted,
        Optional<LogContents> contents)
        implements KeyIndexView {

    @Override
    public KeyLookup open(Uuid topicId, boolean mayBlock) throws IOException {
        return index.lookup(this, topicId, mayBlock);
    }

    /** Returns whether all entries of this or an earlier snapshot are committed. */
    boolean commits(KeySnapshot earlier) {
        return earlier.truncations == truncations && earlier.entries.nextLsn() <= commitLsn;
    }
}
