package io.braid.broker.shard;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.ClientAppend;
import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.shard.retention.LogStartCallback;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.TransactionalShards;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.log.config.Durability;
import io.braid.log.read.PartitionProducers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A client's partition, resolved to the copy that serves it. Its operations translate the partition number and the leader
 * epoch of a moved partition, so that handlers see only the client's values.
 *
 * <p>The state that a request keeps for each partition extends this class, so resolving needs no additional object. Owned
 * by the request.
 */
public class ResolvedPartition {
    public static final int NO_SHARD = -1;

    private final int partition;
    private Uuid topicId = Uuid.ZERO_UUID;
    private int shardId = NO_SHARD;

    /** Null if the partition follows its topic's placement. */
    private Relocation relocation;

    /** Creates a partition that has no shard until {@link #resolve} is called. */
    protected ResolvedPartition(int partition) {
        this.partition = partition;
    }

    /** Resolves a partition that the topic has. */
    public ResolvedPartition(TopicImage topic, int partition) {
        this(partition);
        resolve(topic, topic.id());
    }

    /**
     * Finds the partition's current home.
     *
     * @param id the topic's id, which the partitions of a request can share
     * @throws IndexOutOfBoundsException if the topic has no such partition
     */
    public final void resolve(TopicImage topic, Uuid id) {
        shardId = topic.shardOf(partition);
        topicId = id;
        relocation = topic.relocations().get(partition);
    }

    /** Leaves the partition without a shard. The topic id is zero if it is unknown. */
    protected final void unresolve(Uuid id) {
        shardId = NO_SHARD;
        topicId = id;
        relocation = null;
    }

    /** Returns the number that clients use. */
    public final int partition() {
        return partition;
    }

    public final Uuid topicId() {
        return topicId;
    }

    public final int shardId() {
        return shardId;
    }

    /** Returns the number in the shard's log, for a subclass that must track its registrations without an object for each. */
    protected final int storedAs() {
        return relocation == null ? partition : relocation.home().storedAs();
    }

    /** Returns the leader epoch that clients see, given that of the shard. */
    public final int leaderEpoch(int shardEpoch) {
        return relocation == null ? shardEpoch : relocation.leaderEpoch(shardEpoch);
    }

    /** Returns whether a move was in progress when the partition was resolved. */
    public final boolean isMoving() {
        return relocation != null && relocation.move().isPresent();
    }

    /** Returns whether the partition has moved since it was resolved. */
    public final boolean isOutdatedIn(ClusterImage image) {
        return shardId != NO_SHARD
                && image.topic(topicId)
                        .filter(topic -> topic.storedAs(partition) != storedAs())
                        .isPresent();
    }

    /** Orders partitions by shard, and then like the shard's index. */
    public static int compareByKey(ResolvedPartition one, ResolvedPartition other) {
        int order = Integer.compare(one.shardId, other.shardId);
        order = order != 0 ? order : one.topicId.compareTo(other.topicId);
        return order != 0 ? order : Integer.compare(one.storedAs(), other.storedAs());
    }

    /** Like {@link #takeStored}, for a reader that passes the records to a client. It gets no erased ones. */
    public final void takeVisible(
            ShardSnapshots shard,
            int clientLeaderEpoch,
            boolean fromFollower,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        ErasureIndex erasures = shard.erasures();
        takeStored(
                shard,
                clientLeaderEpoch,
                fromFollower,
                interest,
                cold,
                erasures.affects(topicId)
                        ? now -> receiver.accept(now.hiding(erasures, topicId, storedAs()))
                        : receiver);
    }

    /** Like {@link ShardSnapshots#take}, with the epochs that clients see. A view stores nothing, so it appears empty. */
    public final void takeStored(
            ShardSnapshots shard,
            int clientLeaderEpoch,
            boolean fromFollower,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        int epochOffset = relocation == null ? 0 : relocation.epochOffset();
        if (epochOffset == 0) {
            shard.take(topicId, storedAs(), clientLeaderEpoch, fromFollower, interest, cold, receiver);
        } else {
            shard.take(
                    topicId,
                    storedAs(),
                    -1,
                    fromFollower,
                    interest,
                    cold,
                    now -> receiver.accept(now.withEpochOffset(epochOffset, clientLeaderEpoch)));
        }
    }

    /** See {@link ShardSnapshots#producers}. */
    public final Optional<PartitionProducers> producers(ShardSnapshots shard) {
        return shard.producers(topicId, storedAs());
    }

    /** Creates the append of a producer's batch. */
    public final ClientAppend newAppend(ByteBuffer batch, Durability durability, long logAppendTimeMs) {
        return new ClientAppend(topicId, storedAs(), batch, durability, logAppendTimeMs);
    }

    /** Creates the append of batches that keep their offsets. */
    public final PartitionCopy newCopy(CopiedBatches batches, Durability durability) {
        return new PartitionCopy(topicId, storedAs(), batches, durability);
    }

    /** See {@link Shards#moveLogStart}. */
    public final void moveLogStart(Shards shards, long newLogStart, LogStartCallback response) {
        shards.moveLogStart(shardId, topicId, storedAs(), newLogStart, response);
    }

    /** See {@link TransactionalShards#endIn}. */
    public final void endTransaction(TransactionalShards shards, TransactionEnd end, Consumer<Errors> response) {
        shards.endIn(shardId, List.of(new OpenPartition(topicId, storedAs())), end, response);
    }
}
