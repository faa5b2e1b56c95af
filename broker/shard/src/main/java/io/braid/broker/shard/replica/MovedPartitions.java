package io.braid.broker.shard.replica;

import org.apache.kafka.common.Uuid;

/** The effects of partition moves on a leader's appends. Called on the shard thread. */
public interface MovedPartitions {
    MovedPartitions NONE = new MovedPartitions() {};

    /** Returns false if a partition's home is elsewhere, or may be. */
    default boolean isWritable(Uuid topicId, int storedAs) {
        return true;
    }

    /** Returns whether a move is filling a row's partition or switching away from it. */
    default boolean isInTransit(int row) {
        return false;
    }

    /** Returns the difference between the leader epoch of a row's partition and that of the shard. */
    default int epochOffset(int row) {
        return 0;
    }
}
