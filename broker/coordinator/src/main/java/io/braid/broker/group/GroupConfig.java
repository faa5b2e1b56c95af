package io.braid.broker.group;

/**
 * Settings of classic groups and offsets. The consumer protocol has separate settings.
 *
 * @param minSessionTimeoutMs group.min.session.timeout.ms
 * @param maxSessionTimeoutMs group.max.session.timeout.ms
 * @param initialRebalanceDelayMs group.initial.rebalance.delay.ms
 * @param maxSize group.max.size, the maximum number of members
 * @param offsetsRetentionMs offsets.retention.minutes, in ms
 * @param offsetsCheckIntervalMs offsets.retention.check.interval.ms
 * @param maxOffsetMetadataLength offset.metadata.max.bytes, which Kafka counts in characters (UTF-16)
 */
public record GroupConfig(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int maxSize,
        long offsetsRetentionMs,
        long offsetsCheckIntervalMs,
        int maxOffsetMetadataLength) {

    /** Returns whether an offset's metadata, which may be null, exceeds the limit. */
    public boolean isMetadataTooLarge(String metadata) {
        return metadata != null && metadata.length() > maxOffsetMetadataLength;
    }
}
