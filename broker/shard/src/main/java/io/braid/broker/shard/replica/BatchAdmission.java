package io.braid.broker.shard.replica;

import io.braid.log.entry.EntryBatch;
import java.io.UncheckedIOException;
import org.apache.kafka.common.protocol.Errors;

/** Rejects the batches and copies that a replica must not append, regardless of their sequence. Owned by the shard thread. */
record BatchAdmission(ShardReplica replica, ShardStore store, RejectedBatches rejected) {
    /** Returns false after rejecting the batch. The leader is null if this broker does not lead. */
    boolean admit(PartitionAppend append, LeaderState leader) {
        if (leader == null
                || leader.isLeaving()
                || (append instanceof FencedAppend fenced && fenced.isFenced(leader.leaderEpoch()))
                || (!append.isCopy() && !replica.isWritable(append.topicId(), append.partition()))) {
            reject(append, Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if ((append instanceof FencedAppend fenced && fenced.isTopicDeleted())
                || replica.isDying(append.topicId())) {
            append.fail(Errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic has been deleted");
        } else if (append instanceof ClientAppend sent && sent.awaitsRestore()) {
            reject(append, Errors.NOT_ENOUGH_REPLICAS, "the partition is being restored; see braid topics restores");
        } else if (!leader.hasEnoughInSync(append.durability())) {
            reject(append, Errors.NOT_ENOUGH_REPLICAS, notEnough(append, leader));
        } else if (!append.isCopy() && append.batch().remaining() > EntryBatch.MAX_BATCH_BYTES) {
            append.fail(Errors.MESSAGE_TOO_LARGE, tooLarge(append));
        } else {
            return true;
        }
        return false;
    }

    /** See {@link ShardReplica#reject}. */
    void reject(PartitionAppend append, Errors error, String message) {
        if (!append.isCopy() && !tryRecordRejection(append)) {
            rejected.invalidateProbes();
        }
        append.fail(error, message);
    }

    private boolean tryRecordRejection(PartitionAppend append) {
        long producerId = append.producerId();
        try {
            if (!store.isCached(append.topicId(), append.partition(), producerId)) {
                return false;
            }
            int row = replica.find(append.topicId(), append.partition());
            rejected.add(append, row, store.producers());
            append.onLogStart(row < 0 ? 0 : store.partitions().logStartOffset(row));
            return true;
        } catch (UncheckedIOException e) {
            return false; // The log has failed or is closed, which may be the reason for the rejection.
        }
    }

    private static String tooLarge(PartitionAppend append) {
        return "the batch has " + append.batch().remaining()
                + " bytes, but regardless of max.message.bytes, the broker stores at most "
                + EntryBatch.MAX_BATCH_BYTES;
    }

    static String notEnough(PartitionAppend append, LeaderState leader) {
        return "min.insync.replicas=" + leader.minInSync(append.durability()) + ", but the ISR size is "
                + leader.inSyncCount();
    }
}
