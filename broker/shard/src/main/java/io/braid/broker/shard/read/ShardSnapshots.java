package io.braid.broker.shard.read;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.log.keys.KeyIndexView;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.ReadableRecords;
import io.braid.log.read.TopicRanges;
import io.braid.protocol.keys.KeyPlacement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** The state of one shard's partitions. No method waits for the disk. */
public interface ShardSnapshots {
    /** Returns the LSN below which all records are in the object store, or -1 if the shard is not archived. */
    long archivedLsn();

    /** Starts to load a partition into the cache, which {@link #take} never does. */
    default void cache(Uuid topicId, int storedAs) {}

    /**
     * Passes the state of a partition, or an error, to a receiver. If the partition is not cached, that happens
     * later, in {@link ColdPartitions#load}.
     *
     * @param clientLeaderEpoch the client's leader epoch, or -1 if it sent none
     * @param fromFollower whether a follower may serve the records that it knows to be committed (KIP-392)
     * @param interest stays registered for updates unless the result is an error; null for none
     */
    void take(
            Uuid topicId,
            int partition,
            int clientLeaderEpoch,
            boolean fromFollower,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver);

    /** Like {@code take} on the leader, but also for a copy that a move has left behind. Not for clients' reads. */
    void takeCopy(Uuid topicId, int storedAs, ColdPartitions cold, Consumer<PartitionSnapshot> receiver);

    /**
     * Returns the leader's state of the shard's entire log. A non-null {@code interest} stays registered for all
     * commits.
     *
     * @param topicId the id of the view that reads the log
     * @param fromOffset the lowest log offset that will be read
     * @param reading creates the readable records from the log
     */
    PartitionSnapshot sharedLog(
            Uuid topicId,
            int clientLeaderEpoch,
            long fromOffset,
            Function<SharedLogSnapshot, ReadableRecords> reading,
            FetchInterest interest);

    /**
     * Like {@link #sharedLog} for a scan. Returns empty unless this broker is the shard's settled leader.
     *
     * @param interest null for none; remove it with the zero topic id
     */
    Optional<CommittedLog> committedLog(long fromOffset, FetchInterest interest);

    /** Returns the shard's key index as of the current commit LSN. Cheap. */
    KeyIndexView keyIndex();

    /** Returns the erasures whose records all readers must hide. Any thread may use the result. */
    ErasureIndex erasures();

    /** Returns the state of many partitions. Requires that {@link #committedLog} is present. */
    RangeSnapshot range(TopicRanges selected);

    /** Registers an interest in {@link FetchInterest#ALL_PARTITIONS} of a topic. */
    void watchTopic(Uuid topicId, FetchInterest interest);

    /** Returns false if a partition is not cached, which implies that it has no open transaction. */
    boolean isCached(Uuid topicId, int storedAs);

    /** Returns whether this broker leads the shard, and knows everything that earlier leaders committed. */
    boolean isSettledLeader();

    /**
     * Returns whether every batch that the leader accepted under an earlier key placement is committed. The caller
     * must have found the placement in this broker's metadata.
     */
    boolean hasCommittedBefore(Uuid topicId, KeyPlacement placement);

    /** Returns the first offset of each transaction that holds back a partition's last stable offset, by producer id. */
    Map<Long, Long> undecided(Uuid topicId, int storedAs);

    /** Returns all partitions of the shard that an open transaction blocks. */
    List<HeldPartition> held();

    /** Returns the producers that have written to a partition, or empty if it is known to have no data. */
    Optional<PartitionProducers> producers(Uuid topicId, int partition);
}
