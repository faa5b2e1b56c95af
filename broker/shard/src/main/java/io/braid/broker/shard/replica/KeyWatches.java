package io.braid.broker.shard.replica;

import io.braid.image.CopyKey;
import io.braid.protocol.invariant.Invariants;
import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Tracks the writes to the keys of a leader's pending conditional appends. The key index covers only committed records, and
 * is read on another thread, so a watch proves that its key has no record beyond the high watermark of that lookup.
 *
 * <p>Writes to other keys never disturb a watch, unless their 32-bit hashes are equal. Memory and work are zero without
 * watches. Owned by the shard thread.
 */
final class KeyWatches {
    private final Map<CopyKey, Partition> partitions = new HashMap<>();

    private static final class Partition {
        final CopyKey id;
        final Int2ObjectHashMap<Watch> byHash = new Int2ObjectHashMap<>();
        /** The offset from which all records have keys that are in {@link #byHash}. */
        long trackedFrom;

        boolean lost;

        Partition(CopyKey id, long trackedFrom) {
            this.id = id;
            this.trackedFrom = trackedFrom;
        }
    }

    /** The state of one key hash, which concurrent appends share. */
    final class Watch {
        private final Partition partition;
        private final int hash;
        private long writtenBelow;
        private int users;

        private Watch(Partition partition, int hash) {
            this.partition = partition;
            this.hash = hash;
            this.writtenBelow = partition.trackedFrom;
        }

        /** Returns an offset that is above every record of the key. Meaningless once the watch {@link #isLost}. */
        long writtenBelow() {
            return writtenBelow;
        }

        /** Returns whether the partition may have received records that this watch has not seen. */
        boolean isLost() {
            return partition.lost;
        }

        void release() {
            Invariants.check(users > 0, "each append releases a watch once");
            if (--users == 0) {
                partition.byHash.remove(hash);
                partition.trackedFrom = Math.max(partition.trackedFrom, writtenBelow);
                if (partition.byHash.isEmpty()) {
                    partitions.remove(partition.id, partition);
                }
            }
        }
    }

    /** @param logEndOffset the partition's log end offset, or 0 if it has no uncommitted records */
    Watch watch(PartitionAppend append, int hash, long logEndOffset) {
        Partition partition = partitions.computeIfAbsent(idOf(append), id -> new Partition(id, logEndOffset));
        Watch watch = partition.byHash.get(hash);
        if (watch == null) {
            watch = new Watch(partition, hash);
            partition.byHash.put(hash, watch);
        }
        watch.users++;
        return watch;
    }

    /** Records a producer's batch that ends at an offset. */
    void onBatch(PartitionAppend append, long endOffset) {
        Partition partition = partitions.isEmpty() ? null : partitions.get(idOf(append));
        if (partition == null) {
            return;
        }
        if (!(append instanceof ClientAppend sent) || sent.keyHashes() == null) {
            onUnknownKeys(append);
            return;
        }
        for (int hash : sent.keyHashes()) {
            Watch watch = partition.byHash.get(hash);
            if (watch == null) {
                partition.trackedFrom = endOffset;
            } else {
                watch.writtenBelow = endOffset;
            }
        }
    }

    void onUnknownKeys(PartitionAppend append) {
        Partition partition = partitions.isEmpty() ? null : partitions.remove(idOf(append));
        if (partition != null) {
            partition.lost = true;
        }
    }

    /** Called for each new leader epoch, because another leader may have changed the log. */
    void loseAll() {
        partitions.values().forEach(partition -> partition.lost = true);
        partitions.clear();
    }

    private static CopyKey idOf(PartitionAppend append) {
        return new CopyKey(append.topicId(), append.partition());
    }
}
