package io.braid.log.retention;

import io.braid.log.index.BatchLocation;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Selects the batches that survive a merge. It is called once per input batch, ordered by topic id (unsigned),
 * partition and offset. Called by one background thread; may block.
 *
 * <p>A partition's segments are linked through its directory entries. Dropping all of a partition's input batches would
 * therefore make its older live batches unreachable, so keep one batch, replaced by an empty batch if necessary. This
 * cannot happen when dropping by log start offset or dropping an entire topic.
 */
public interface BatchSelector {
    /** Keeps every batch. */
    BatchSelector KEEP_ALL = batch -> Verdict.KEEP;

    Verdict select(Candidate batch) throws IOException;

    /** The batch under consideration. Valid until the selector returns. */
    interface Candidate {
        long topicIdMsb();

        long topicIdLsb();

        int partition();

        /** Returns the batch's location and index fields in the source segment. */
        BatchLocation at();

        /** Returns the LSN of the batch's entry, which may require reading the entry header. */
        long lsn() throws IOException;

        /**
         * Reads and verifies the entire batch on demand, and returns it between position and limit. Do not modify it.
         */
        ByteBuffer bytes() throws IOException;
    }

    /** The decision for a batch. Immutable except for the position of the replacement buffer. */
    final class Verdict {
        /** Copies the batch unchanged. */
        public static final Verdict KEEP = new Verdict(null);
        /** Omits the batch from the merged segment. */
        public static final Verdict DROP = new Verdict(null);

        private final ByteBuffer bytes;

        private Verdict(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /**
         * Replaces the batch with one that has the same base offset, last offset and leader epoch, and a valid CRC.
         *
         * @param batch the replacement between position and limit; it may be reused once the selector is called for
         *     the next batch
         */
        public static Verdict replace(ByteBuffer batch) {
            return new Verdict(batch);
        }

        /** Returns the replacement, or null for {@link #KEEP} and {@link #DROP}. */
        public ByteBuffer bytes() {
            return bytes;
        }
    }
}
