package io.braid.broker.keyread;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.image.TopicImage;
import io.braid.log.keys.KeyIndexView;
import io.braid.log.keys.KeyLookup;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyReadException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The key index and the partition snapshots of one shard, for one request. Used by one thread at a time. */
final class ShardRead {
    private final int shardId;
    private final TopicImage topic;
    private final ReadWork work;

    /** The header whose values take the place of keys, or empty. */
    private final String header;

    private final List<PartitionRead> partitions = new ArrayList<>(2);
    private final ColdPartitions cold = new ColdPartitions();

    /** Null unless this broker was the shard's settled leader. */
    private KeyIndexView index;

    private ErasureIndex erasures;
    private boolean hasErasures;
    private int capturedPartitions;
    private KeyLookup lookup;
    private boolean lookupMayBlock;

    ShardRead(int shardId, TopicImage topic, ReadWork work) {
        this(shardId, topic, "", work);
    }

    ShardRead(int shardId, TopicImage topic, String header, ReadWork work) {
        this.header = header;
        this.shardId = shardId;
        this.topic = topic;
        this.work = work;
    }

    int shardId() {
        return shardId;
    }

    String header() {
        return header;
    }

    ReadWork work() {
        return work;
    }

    /** Adds a partition to the next {@link #capture}. */
    PartitionRead add(int partition) {
        PartitionRead added = new PartitionRead(topic, partition, this);
        partitions.add(added);
        return added;
    }

    boolean hasPartitions() {
        return !partitions.isEmpty();
    }

    /** Takes the snapshots, with exclusive access to the shard. */
    void capture(ShardSnapshots shard) {
        KeyPlacement placement = topic.keyPlacement();
        // A version must not ignore a record that was misplaced just before the partitioner was set.
        boolean mayHaveMisplaced = placement.hasHomes() && !placement.isHomeComplete();
        if (shard.isSettledLeader() && (!mayHaveMisplaced || shard.hasCommittedBefore(topic.id(), placement))) {
            partitions.forEach(partition -> partition.capture(shard, cold));
            if (!cold.isEmpty() && partitions.size() <= Cursor.NARROW_PARTITIONS) {
                partitions.forEach(
                        partition -> partition.cache(shard)); // The next reads then stay on their event loop.
            }
            capturedPartitions = partitions.size();
            index = shard.keyIndex();
            erasures = shard.erasures();
            hasErasures = erasures.topicIds().contains(topic.id());
        }
    }

    /** Completes the snapshots, and catches the index up to them. */
    void open() throws IOException {
        if (!cold.isEmpty()) {
            work.requireReader();
            cold.load();
        }
        if (index == null) {
            throw new KeyReadException(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "the leader of shard " + shardId + ", which has a part of topic " + topic.name()
                            + ", is not ready");
        }
        for (int i = 0; i < capturedPartitions; i++) {
            partitions.get(i).requireReadable();
        }
        var unused = lookup();
    }

    /** Returns the open index, which is replaced when the request leaves the event loop. */
    KeyLookup lookup() throws IOException {
        if (lookup == null || lookupMayBlock != work.mayBlock()) {
            KeyLookup earlier = lookup;
            lookup = index.open(topic.id(), header, work.mayBlock());
            lookupMayBlock = work.mayBlock();
            if (earlier != null) {
                earlier.close();
            }
        }
        return lookup;
    }

    /** Adds the partitions that may have a key and whose home is this shard, in any order. */
    void findPartitions(byte[] key, List<Integer> found) throws IOException {
        work.checkSlice();
        for (int storedAs : lookup().partitions(key)) {
            int partition = partitionAt(storedAs);
            if (partition >= 0) {
                found.add(partition);
            }
        }
        work.spend(lookup.takeCost());
    }

    /** Returns the partition that clients read from a copy in this shard, or -1. */
    int partitionAt(int storedAs) {
        int partition = topic.partitionAt(storedAs);
        return partition >= 0 && partition < topic.partitionCount() && topic.shardOf(partition) == shardId
                ? partition
                : -1;
    }

    /** Returns whether a listing may omit keys of this shard. */
    boolean mayLackKeys() {
        return index.lacksRecords() || index.hasGivenUp(topic.id());
    }

    /** Returns whether an unfinished erasure covers all candidates of a key in this shard. */
    boolean isErased(byte[] key) throws IOException {
        if (!hasErasures) {
            return false;
        }
        work.spend(ReadWork.LOOKUP_BYTES);
        for (int storedAs : lookup().partitions(key)) {
            int partition = topic.partitionAt(storedAs);
            if (partition >= 0
                    && lookup().descending(key, storedAs, Long.MAX_VALUE).next()
                            >= erasures.erasedBelow(topic.id(), partition, key)) {
                return false;
            }
        }
        return true;
    }

    /** Releases the snapshots. Another {@link #capture} may follow. */
    void close() {
        cold.discard();
        index = null;
        if (lookup != null) {
            lookup.close();
            lookup = null;
        }
    }
}
