package io.braid.client.producer;

/**
 * The location and timestamp of an acknowledged record.
 *
 * @param offset the record's offset, or -1 if the producer uses {@link Acks#NONE}, or if the broker recognized the
 *     record as a duplicate but no longer knows its offset
 * @param timestampMs the record's timestamp, or the broker's if the topic uses LogAppendTime
 */
public record RecordMetadata(String topic, int partition, long offset, long timestampMs) {
    /** The value of {@code offset} when the offset is unknown. */
    public static final long UNKNOWN_OFFSET = -1;
}
