package io.braid.log.compact;

/**
 * The compaction settings of a topic.
 *
 * @param minDirtyRatio the fraction of a partition's bytes that must be dirty before it is compacted again
 *     ({@code min.cleanable.dirty.ratio})
 * @param minLagMs the age below which a record is not compacted ({@code min.compaction.lag.ms})
 * @param maxLagMs the age at which a record is compacted regardless of the ratio ({@code max.compaction.lag.ms})
 * @param deleteRetentionMs how long a tombstone is retained after its first compaction
 *     ({@code delete.retention.ms})
 * @param sealMs the age of the active segment's first record at which the segment is sealed so that it can be
 *     compacted ({@code segment.ms}, at most {@code maxLagMs})
 */
public record TopicCompaction(
        double minDirtyRatio, long minLagMs, long maxLagMs, long deleteRetentionMs, long sealMs) {}
