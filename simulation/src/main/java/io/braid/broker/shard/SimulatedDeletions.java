package io.braid.broker.shard;

import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.replica.ShardStore;
import io.braid.image.ClusterImage;
import io.braid.log.retention.RetentionChecks;
import io.braid.log.retention.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Gives the simulation access to the package-private {@link ClosedTopics} and {@link ShardDeletions} of one shard. Has
 * no logic itself.
 */
public final class SimulatedDeletions {
    private final ShardStore store;
    private final ClosedTopics closed;
    private final ShardDeletions deletions;

    public SimulatedDeletions(
            TransactionParticipant.Host host,
            ShardStore store,
            ShardReplica replica,
            RetentionChecks checks,
            Executor background) {
        this.store = store;
        this.closed = new ClosedTopics(host, store, replica);
        this.deletions = new ShardDeletions(host, store, replica, checks, background);
    }

    public boolean isEmpty(Uuid topic) {
        return ClosedTopics.ends(store.partitions(), topic) != ClosedTopics.NOT_EMPTY;
    }

    /**
     * Closes an empty topic to writes. Returns the leader epoch in which it was closed, or -1. As in {@code EmptyTopics},
     * the topic must be in the broker's metadata.
     */
    public int close(Uuid topic, DeletionOwner decider, Supplier<ClusterImage> image, long nowMs) {
        return closed.close(topic, decider, ends -> image.get().topic(topic).isPresent(), image, nowMs);
    }

    public void open(Uuid topic, DeletionOwner decider, long nowMs) {
        closed.open(topic, decider, nowMs);
    }

    public void sweep(ClusterImage image, long nowMs) {
        closed.sweep(image, nowMs);
    }

    /** Rejects the batches of closed topics and returns the others. */
    public List<PartitionAppend> admit(List<PartitionAppend> appends) {
        List<PartitionAppend> admitted = new ArrayList<>();
        closed.admit(appends, admitted);
        return admitted;
    }

    public void deleteRecords(Uuid topic, int partition, long logStartOffset, long nowMs) {
        deletions.moveLogStart(topic, partition, logStartOffset, nowMs, (error, offset) -> {});
    }

    public void retain(RetentionPolicy policy, long nowMs) {
        deletions.retain(policy, nowMs);
    }

    public void deleteTopic(Uuid topic, long nowMs) {
        deletions.deleteTopic(topic, nowMs);
    }

    public void deleteTopicsMissingIn(ClusterImage image) {
        deletions.deleteTopicsMissingIn(image);
    }
}
