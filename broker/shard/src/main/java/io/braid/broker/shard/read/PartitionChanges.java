package io.braid.broker.shard.read;

import io.braid.broker.feed.ChangeJournal;

/** The changes of a shard, and the leader epoch in which they were read. */
public record PartitionChanges(int leaderEpoch, ChangeJournal.Page<PartitionId> page) {
    /** A topic id and a partition. */
    public record PartitionId(long idMsb, long idLsb, int partition) {}
}
