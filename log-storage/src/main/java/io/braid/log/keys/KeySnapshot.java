package io.braid.log.keys;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.EntryView;
import io.braid.log.segment.CompactedSet;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The state of a log that its key index works from. Immutable.
 *
 * @param generation see {@link KeyIndex#generation}
 * @param contents present only on request, because it makes later appends copy parts of the tables
 */
public record KeySnapshot(
        KeyIndex index,
        KeyIndexPolicy policy,
        EntryView entries,
        long commitLsn,
        int generation,
        CompactedSet compacted,
        Optional<LogContents> contents)
        implements KeyIndexView {

    @Override
    public KeyLookup open(Uuid topicId, String header, boolean mayBlock) throws IOException {
        return index.lookup(this, topicId, header, mayBlock);
    }

    @Override
    public boolean hasGivenUp(Uuid topicId) {
        return entries.givenUp().keySet().stream().anyMatch(key -> key.topicId().equals(topicId));
    }

    @Override
    public boolean lacksRecords() {
        return entries.lacksRecords() || compacted.isIncomplete();
    }

    /** Fails if the snapshot may show records that have since been truncated or erased. */
    void requireCurrent() throws SegmentDeletedException {
        if (generation != index.generation()) {
            throw new SegmentDeletedException("the log was truncated, or an erasure has rewritten it");
        }
    }

    /** Returns whether all entries of this or an earlier snapshot are committed. */
    boolean commits(KeySnapshot earlier) {
        return earlier.generation == generation && earlier.entries.nextLsn() <= commitLsn;
    }
}
