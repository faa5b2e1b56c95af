package io.braid.broker.mirror.fetch;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A partition in the active set: its core, and where its requests go. Owned by the link's thread. */
final class ActivePartition {
    final TopicPartition name;
    final Uuid topicId;
    final int shardId;
    final int shardEpoch;
    final PartitionFetcher core;

    /** The source broker that serves the partition, or null. */
    SourceBroker leader;

    int leaderEpoch;
    /** The topic's id in the source's metadata, or zero. */
    Uuid fetchId = Uuid.ZERO_UUID;

    /** Whether a request for the core's step, other than a fetch, is in flight. */
    boolean waiting;

    /** Whether only a revisit has activated the partition, and the feed has reported no change since. */
    boolean revisited;

    boolean removed;
    /** The time of the activation, or of the last record or reported change. */
    long usedMs;
    /** The time at which the last fetch that the source has responded to was sent. */
    long checkedMs;

    ActivePartition(TopicPartition name, Uuid topicId, int shardId, int shardEpoch, PartitionFetcher core) {
        this.name = name;
        this.topicId = topicId;
        this.shardId = shardId;
        this.shardEpoch = shardEpoch;
        this.core = core;
    }
}
