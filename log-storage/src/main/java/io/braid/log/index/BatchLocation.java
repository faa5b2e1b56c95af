package io.braid.log.index;

/**
 * The location of a batch.
 *
 * @param segment the segment's ordinal
 * @param position the position of the batch in the segment file
 * @param sizeBytes the size of the entire batch
 * @param lastOffset the last offset, inclusive
 * @param maxTimestamp the batch's largest timestamp in milliseconds
 */
public record BatchLocation(
        int segment,
        long position,
        int sizeBytes,
        long baseOffset,
        long lastOffset,
        int leaderEpoch,
        long maxTimestamp) {}
