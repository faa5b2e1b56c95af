package io.braid.broker.shard;

import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.shard.read.PartitionChanges;
import io.braid.log.table.TableSnapshot;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads which partitions of this broker's shards have changed or have data, for the links of other clusters.
 * Thread-safe. Futures complete on a shard thread, and are empty unless this broker leads the shard and knows
 * everything that earlier leaders committed.
 */
public final class ShardChanges {

    private final OpenShards open;

    public ShardChanges(Shards shards) {
        this.open = shards.open();
    }

    /** Returns the partitions whose high watermark or log start offset has moved after a cursor. */
    public CompletableFuture<Optional<PartitionChanges>> changes(int shardId, ChangeJournal.Read read) {
        return open.query(shardId, host -> host.reads().changes(read));
    }

    /** Returns the state of all partitions, unless the shard's journal is no longer the given one. */
    public CompletableFuture<Optional<TableSnapshot>> table(int shardId, long journal) {
        return open.query(shardId, host -> host.reads().table(journal));
    }
}
