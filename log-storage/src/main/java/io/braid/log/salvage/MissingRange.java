package io.braid.log.salvage;

import org.apache.kafka.common.Uuid;

/**
 * Offsets whose records a salvaged log may lack.
 *
 * @param storedAs the partition's number in the log
 * @param lastOffset inclusive, or {@link #UNKNOWN} if the end of the partition is lost
 */
public record MissingRange(Uuid topicId, int storedAs, long firstOffset, long lastOffset) {
    public static final long UNKNOWN = Long.MAX_VALUE;
}
