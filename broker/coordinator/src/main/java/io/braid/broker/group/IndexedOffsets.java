package io.braid.broker.group;

import org.apache.kafka.common.Uuid;

/** A group's offsets for a topic whose partitions with an offset are known on the heap. Owned by the core's thread. */
public abstract sealed class IndexedOffsets extends TopicOffsets permits HeapOffsets, StoredOffsets {
    IndexedOffsets(Uuid topicId) {
        super(topicId);
    }

    abstract int size();

    /** Returns the partitions that have an offset, in ascending order. */
    abstract int[] partitions();
}
