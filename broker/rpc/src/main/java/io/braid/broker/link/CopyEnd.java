package io.braid.broker.link;

/**
 * The committed end of a mirrored partition.
 *
 * @param firstOpenOffset the first offset of the oldest open transaction, or {@code endOffset} if there is none
 * @param lastTimestampMs the timestamp of the last copied batch, or -1
 * @param fault the problem that has stopped the partition, or ""
 * @param sourceEpoch the source's leader epoch of the last copied batch, or -1
 * @param lastCrc the CRC of the last copied batch, or 0 if it is unknown or the batch has no records
 */
public record CopyEnd(
        long endOffset,
        int openTransactions,
        long firstOpenOffset,
        long lastTimestampMs,
        String fault,
        int sourceEpoch,
        int lastCrc) {

    /** Describes a copy whose last batch is unknown. */
    public CopyEnd(long endOffset, int openTransactions, long firstOpenOffset, long lastTimestampMs, String fault) {
        this(endOffset, openTransactions, firstOpenOffset, lastTimestampMs, fault, -1, 0);
    }

    public CopyEnd withLastBatch(int epoch, int crc) {
        return new CopyEnd(endOffset, openTransactions, firstOpenOffset, lastTimestampMs, fault, epoch, crc);
    }
}
