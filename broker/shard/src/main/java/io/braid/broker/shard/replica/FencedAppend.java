package io.braid.broker.shard.replica;

import io.braid.image.placement.Relocation;
import io.braid.log.config.Durability;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** An append to a topic that can be deleted, moved or restored while the batch waits. Owned like any {@link PartitionAppend}. */
public abstract sealed class FencedAppend extends PartitionAppend permits ClientAppend, CopyAppend {
    /** Null until the append is submitted. */
    private MetadataFence fence;

    FencedAppend(Uuid topicId, int partition, ByteBuffer batch, Durability durability, long logAppendTimeMs) {
        super(topicId, partition, batch, durability, logAppendTimeMs);
    }

    /** Makes the append depend on the metadata against which the batch was validated. */
    public final PartitionAppend fencedBy(MetadataFence metadata) {
        fence = metadata;
        return this;
    }

    final MetadataFence fence() {
        return fence;
    }

    /** Returns whether the batch must be validated and routed again. */
    boolean isFenced(int leaderEpoch) {
        return fence != null && fence.fences(leaderEpoch);
    }

    final boolean isTopicDeleted() {
        return fence != null && fence.isDeleted(topicId());
    }

    /** Returns a value if the partition is moving or has ever moved. */
    public final Optional<Relocation> relocation() {
        return fence == null ? Optional.empty() : fence.relocation(topicId(), partition());
    }
}
