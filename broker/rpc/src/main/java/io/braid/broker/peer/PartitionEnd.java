package io.braid.broker.peer;

/**
 * The end of a partition as its leader reports it.
 *
 * @param highWatermark the high watermark, or {@link HighWatermarksResponse#UNKNOWN}
 * @param records for a view, the number of records after the committed offset in the request; otherwise
 *     {@link #NOT_COUNTED}
 */
public record PartitionEnd(long highWatermark, long records) {
    public static final long NOT_COUNTED = -1;
    public static final PartitionEnd UNKNOWN = at(HighWatermarksResponse.UNKNOWN);

    public static PartitionEnd at(long highWatermark) {
        return new PartitionEnd(highWatermark, NOT_COUNTED);
    }

    /** Returns the lag of the committed offset that the request named; 0 if the end is unknown. */
    public long lag(long committedOffset) {
        return records == NOT_COUNTED ? Math.max(0, highWatermark - committedOffset) : records;
    }
}
