package io.braid.log.retention;

import io.braid.log.index.BatchLocation;
import io.braid.log.table.PartitionKey;
import java.io.IOException;

/**
 * Selects the batches that survive a merge. It is called once per input batch, ordered by topic id (unsigned),
 * partition and offset. Called by one background thread; may block.
 *
 * <p>A partition's segments are linked through its directory entries. Dropping all of a partition's input batches would
 * therefore make its older live batches unreachable. This cannot happen when dropping by log start offset or dropping an
 * entire topic.
 */
public interface BatchSelector {
    boolean keeps(Candidate batch) throws IOException;

    /** The batch under consideration. Valid until the selector returns. */
    interface Candidate {
        PartitionKey key();

        /** Returns the batch's location and index fields in the source segment. */
        BatchLocation at();

        /** Returns the LSN of the batch's entry, which may require reading the entry header. */
        long lsn() throws IOException;
    }
}
