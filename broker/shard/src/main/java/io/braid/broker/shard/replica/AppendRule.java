package io.braid.broker.shard.replica;

import java.io.IOException;
import org.apache.kafka.common.Uuid;

/** The effect of a feature on the batches that a leader appends. Called on the shard thread for every batch. */
public interface AppendRule {
    /** Returns false if clients must not change a partition, because its home is elsewhere, or may be. */
    default boolean isWritable(Uuid topicId, int storedAs) {
        return true;
    }

    /** Appends the entries that must precede a producer's batch. The partition's earlier batches are in the log. */
    default void beforeBatch(PartitionAppend append, int row, long nowMs) throws IOException {}

    /** Returns the difference between the leader epoch of a row's partition and that of the shard. */
    default int epochOffset(int row) {
        return 0;
    }
}
