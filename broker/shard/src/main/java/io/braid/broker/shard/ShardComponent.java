package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.RowPrefetch;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** A part of a {@link ShardHost}. Owned by the shard thread. */
abstract class ShardComponent {
    final ShardHost host;
    final SharedLog log;
    final ShardReplica replica;
    final ShardHost.Context context;

    /** The host must already have its log, replica and context, but may lack its other components. */
    ShardComponent(ShardHost host) {
        this.host = host;
        this.log = host.log();
        this.replica = host.replica();
        this.context = host.context();
    }

    /** Returns the row of a partition, or -1 if it is not cached. */
    final int cachedRow(Uuid topicId, int storedAs) {
        return log.partitions().cached(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), storedAs);
    }

    /** Returns false if the runs certainly lack a partition. */
    final boolean mayBeStored(Uuid topicId, int storedAs) {
        return log.partitions()
                .mayBeStored(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), storedAs);
    }

    final Uuid topicIdOf(int row) {
        return new Uuid(log.partitions().topicIdMsb(row), log.partitions().topicIdLsb(row));
    }

    /** Requests the rows of the partitions whose log start offsets will advance. */
    final RowPrefetch prefetch(List<LogStartAdvance> advances) {
        RowPrefetch rows = log.prefetch();
        advances.forEach(one -> rows.add(one.topicIdMsb(), one.topicIdLsb(), one.partition(), RowPrefetch.NO_PRODUCER));
        return rows;
    }
}
