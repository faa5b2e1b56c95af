package io.braid.broker.link;

/**
 * The committed end of a mirrored partition.
 *
 * @param firstOpenOffset the first offset of the oldest open transaction, or {@code endOffset} if there is none
 * @param lastTimestampMs the timestamp of the last copied batch, or -1
 * @param fault the problem that has stopped the partition, or ""
 */
public record CopyEnd(long endOffset, int openTransactions, long firstOpenOffset, long lastTimestampMs, String fault) {}
