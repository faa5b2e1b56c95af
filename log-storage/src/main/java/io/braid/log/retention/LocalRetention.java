package io.braid.log.retention;

/**
 * Determines how long replicas keep their own copy of a topic's archived records.
 *
 * @param ms {@code local.retention.ms}, counted from the time of writing; -1 when unlimited
 * @param bytes {@code local.retention.bytes} of each partition; -1 when unlimited
 */
public record LocalRetention(long ms, long bytes) {
    public static final LocalRetention UNLIMITED = new LocalRetention(-1, -1);

    /** Returns the time at which a segment's records may leave the disk, or {@code Long.MAX_VALUE}. */
    public long expiresMs(long sealedMs) {
        return new Retention(ms, bytes).expiresMs(sealedMs);
    }
}
