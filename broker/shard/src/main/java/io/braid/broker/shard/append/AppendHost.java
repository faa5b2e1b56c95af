package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.CopyStaging;

/** What the stages of an append need besides a {@link ComponentHost}. Owned by the shard thread. */
public interface AppendHost extends ComponentHost {
    /** Other threads may use the result only for {@link ShardAppends#onAppendDropped}. */
    ShardAppends appends();

    ShardSnapshots reads();

    TransactionParticipant transactions();

    MovingPartitions moves();

    ClosedTopics closed();

    void onBatchesAppended(int batches, long records, long bytes);

    /** Withdraws from the ISR if the disk is full. Any other failure takes the shard offline. */
    void onAppendFailed(Exception failure, long nowMs);

    /** Called after an entry other than a client's batch was appended. */
    void onControlEntry();

    CopyStaging staging();
}
