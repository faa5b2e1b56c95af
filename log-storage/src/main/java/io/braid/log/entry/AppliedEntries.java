package io.braid.log.entry;

/** Receives the entries of a replicated run, in order, as they are applied. Called on the shard thread. */
public interface AppliedEntries {
    AppliedEntries NONE = new AppliedEntries() {
        @Override
        public void onBatch(long lsn, int row, long startOffset, long endOffset, int bytes) {}

        @Override
        public void onLogStart(long lsn, long topicIdMsb, long topicIdLsb, int partition, long logStart) {}

        @Override
        public void onTopicDeleted(long lsn, long topicIdMsb, long topicIdLsb) {}
    };

    /** Called after a batch has advanced the log end offset from {@code startOffset} to {@code endOffset}. */
    void onBatch(long lsn, int row, long startOffset, long endOffset, int bytes);

    /** Called before a partition's log start offset is advanced. */
    void onLogStart(long lsn, long topicIdMsb, long topicIdLsb, int partition, long logStart);

    /** Called before a topic's partitions are removed from the log's tables. */
    void onTopicDeleted(long lsn, long topicIdMsb, long topicIdLsb);
}
