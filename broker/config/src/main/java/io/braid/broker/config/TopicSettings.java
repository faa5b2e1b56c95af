package io.braid.broker.config;

import io.braid.log.compact.TopicCompaction;

/**
 * The effective settings of one topic that the data path acts on. Immutable.
 *
 * @param compact whether cleanup.policy holds compact
 * @param delete whether cleanup.policy holds delete: without it neither retention applies
 * @param retentionMs -1 for unlimited
 * @param retentionBytes of a partition; -1 for unlimited
 * @param logAppendTime whether the broker sets the timestamps
 * @param timestampBeforeMaxMs how far a timestamp may lie in the past
 * @param timestampAfterMaxMs how far a timestamp may lie in the future
 * @param segmentMs time span of the expired records that retention keeps before the first retained one
 * @param segmentBytes size of the expired records that retention keeps before the first retained one
 * @param compressionType a codec's name, or "producer" for whatever the producer chose
 * @param compaction how it is compacted if {@code compact}
 */
public record TopicSettings(
        boolean compact,
        boolean delete,
        long retentionMs,
        long retentionBytes,
        int maxMessageBytes,
        int maxDecompressedMessageBytes,
        int minInsyncReplicas,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        long segmentMs,
        int segmentBytes,
        String compressionType,
        TopicCompaction compaction) {}
