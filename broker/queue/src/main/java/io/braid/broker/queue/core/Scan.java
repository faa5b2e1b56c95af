package io.braid.broker.queue.core;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.share.DelaySyntax;

/**
 * A request to summarize a part of a queue's log. Immutable.
 *
 * @param endOffset exclusive
 * @param maxItems the size limit of the result; also limits the bytes to read
 */
public record Scan(Kind kind, long fromOffset, long endOffset, int maxItems, Mode mode) {
    /** The purpose of a scan. */
    public enum Kind {
        /** Reads new records, and stops at an open transaction if the mode says so. */
        FORWARD,
        /** Reads records below the cursor again. */
        AGAIN,
        /** Like {@link #AGAIN}, but reads the entire range and returns only the records with a delay header. */
        DELAYED
    }

    /**
     * The settings that determine the result of a scan.
     *
     * @param deadLetterTopic a topic whose records a view omits, so that dead letters do not return to their queue
     */
    public record Mode(QueueOrdering ordering, DelaySyntax delays, boolean readCommitted, String deadLetterTopic) {}
}
