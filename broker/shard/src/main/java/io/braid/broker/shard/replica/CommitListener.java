package io.braid.broker.shard.replica;

/**
 * Receives the changes that an advancing commit LSN makes visible to readers. Called on the shard thread; must not
 * block.
 */
public interface CommitListener {
    /** A byte count that is large enough to complete any waiting fetch. */
    int ENOUGH_BYTES = 1 << 30;

    CommitListener NONE = new CommitListener() {
        @Override
        public void onAdvance(int partitionRow, int bytes) {}

        @Override
        public void onHighWatermarksKnown() {}
    };

    /** Called when a batch of {@code bytes} becomes readable. */
    void onAdvance(int partitionRow, int bytes);

    /** Called when a higher log start offset becomes visible. */
    default void onLogStart(int partitionRow) {}

    /**
     * Called when all entries that were in the log when it was opened are committed. The high watermark of every
     * partition has risen from its log start offset, even if nothing was appended since.
     */
    void onHighWatermarksKnown();
}
