package io.braid.log.retention;

/**
 * The retention settings of a topic. {@link RetentionRule} applies them.
 *
 * @param ms {@code retention.ms}, -1 when unlimited
 * @param bytes {@code retention.bytes} of each partition, -1 when unlimited
 * @param segmentMs {@code segment.ms}: the longest time span of batches that Kafka would delete together
 * @param segmentBytes {@code segment.bytes}: the largest total size of batches that Kafka would delete together
 */
public record Retention(long ms, long bytes, long segmentMs, long segmentBytes) {
    public static final Retention UNLIMITED = new Retention(-1, -1);

    /** Creates settings under which every batch expires individually. */
    public Retention(long ms, long bytes) {
        this(ms, bytes, 0, 0);
    }

    boolean endsByTime() {
        return ms != -1;
    }

    boolean endsBySize() {
        return bytes != -1;
    }
}
