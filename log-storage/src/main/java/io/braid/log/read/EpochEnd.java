package io.braid.log.read;

/**
 * The end of a leader epoch in a partition.
 *
 * @param leaderEpoch the highest epoch with data that does not exceed the requested epoch, or the requested epoch
 *     if there is none
 * @param endOffset the offset after the epoch's last record
 */
public record EpochEnd(int leaderEpoch, long endOffset) {}
