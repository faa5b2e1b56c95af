package io.braid.broker.shard.component;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.RowPrefetch;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** A part of a shard, which sees the rest only as a host of type {@code H}. Owned by the shard thread. */
public abstract class ShardComponent<H extends ComponentHost> {
    protected final H host;
    protected final SharedLog log;
    protected final ShardReplica replica;
    protected final ShardContext context;

    /** The host must already have its log, replica and context, but may lack its other components. */
    protected ShardComponent(H host) {
        this.host = host;
        this.log = host.log();
        this.replica = host.replica();
        this.context = host.context();
    }

    /** Returns the row of a partition, or -1 if it is not cached. */
    protected final int cachedRow(Uuid topicId, int storedAs) {
        return log.partitions().cached(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), storedAs);
    }

    /** Returns false if the runs certainly lack a partition. */
    protected final boolean mayBeStored(Uuid topicId, int storedAs) {
        return log.partitions()
                .mayBeStored(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), storedAs);
    }

    protected final Uuid topicIdOf(int row) {
        return new Uuid(log.partitions().topicIdMsb(row), log.partitions().topicIdLsb(row));
    }

    /** Requests the rows of the partitions whose log start offsets will advance. */
    protected final RowPrefetch prefetch(List<LogStartAdvance> advances) {
        RowPrefetch rows = log.prefetch();
        advances.forEach(one -> rows.add(one.topicIdMsb(), one.topicIdLsb(), one.partition(), RowPrefetch.NO_PRODUCER));
        return rows;
    }
}
