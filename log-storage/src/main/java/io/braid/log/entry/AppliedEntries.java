package io.braid.log.entry;

/** Receives the entries of a replicated run, in order, as they are applied. Called on the shard thread. */
public interface AppliedEntries {
    AppliedEntries NONE = new AppliedEntries() {};

    /** Called after a batch has advanced the log end offset from {@code startOffset} to {@code endOffset}. */
    default void onBatch(long lsn, int row, long startOffset, long endOffset, int bytes) {}

    /** Called before a partition's log start offset is advanced. */
    default void onLogStart(long lsn, long topicIdMsb, long topicIdLsb, int partition, long logStart) {}

    /** Called before a topic's partitions are removed from the log's tables. */
    default void onTopicDeleted(long lsn, long topicIdMsb, long topicIdLsb) {}
}
