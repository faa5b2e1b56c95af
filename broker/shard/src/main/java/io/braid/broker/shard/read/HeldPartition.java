package io.braid.broker.shard.read;

import io.braid.log.read.PartitionView;

/**
 * A partition in which an open transaction holds back read_committed consumers. Immutable.
 *
 * @param fromOffset the offset at which those consumers must stop
 */
public record HeldPartition(long topicIdMsb, long topicIdLsb, int storedAs, PartitionView records, long fromOffset) {}
