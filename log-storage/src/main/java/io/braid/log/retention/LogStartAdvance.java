package io.braid.log.retention;

/**
 * A new log start offset computed by retention.
 *
 * @param topicIdMsb the high half of the topic id
 * @param topicIdLsb the low half of the topic id
 * @param partition the partition index
 * @param newLogStart the first offset to retain
 */
public record LogStartAdvance(long topicIdMsb, long topicIdLsb, int partition, long newLogStart) {}
