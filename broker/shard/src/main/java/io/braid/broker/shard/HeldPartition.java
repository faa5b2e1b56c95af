package io.braid.broker.shard;

import io.braid.log.read.PartitionView;

/**
 * A partition in which an open transaction keeps readers of committed ones from the end. Immutable.
 *
 * @param fromOffset where they have to stop
 */
public record HeldPartition(long topicIdMsb, long topicIdLsb, PartitionView records, long fromOffset) {}
