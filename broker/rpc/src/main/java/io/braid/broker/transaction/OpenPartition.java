package io.braid.broker.transaction;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/** A partition in which a transaction has batches but no marker yet. */
public record OpenPartition(Uuid topicId, int partition) {
    /**
     * The topic under which DescribeTransactions lists the shards that did not report their partitions. No real topic can have this
     * name. An error would instead hide the transaction's state, and prevent its abort, during an outage.
     */
    public static final String UNAVAILABLE_SHARD = "(unavailable shard)";

    public OpenPartition {
        Objects.requireNonNull(topicId);
    }

    /** Returns the placeholder for the unknown partitions of a shard. */
    public static OpenPartition ofUnavailableShard(int shardId) {
        return new OpenPartition(Uuid.ZERO_UUID, shardId);
    }

    public boolean isUnavailableShard() {
        return topicId.equals(Uuid.ZERO_UUID);
    }
}
