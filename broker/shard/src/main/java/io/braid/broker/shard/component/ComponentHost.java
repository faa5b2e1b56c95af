package io.braid.broker.shard.component;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.log.table.RowPrefetch;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/** What every {@link ShardComponent} may ask of its shard. Owned by the shard thread. */
public interface ComponentHost {
    /** Appends entries other than clients' batches. */
    @FunctionalInterface
    interface ControlAppend {
        void run() throws IOException;
    }

    int shardId();

    SharedLog log();

    ShardReplica replica();

    ShardContext context();

    /** Returns whether the log has failed or is about to be replaced, and so allows no more reads or appends. */
    boolean offline();

    /** Returns the leader epoch, or -1 if this broker does not lead the shard or its log is offline. */
    int leaderEpoch();

    /** Runs a step on the shard thread, passing the time in milliseconds. Callable from any thread. */
    void submit(LongConsumer step);

    /** Makes the thread append and commit at the end of this poll. */
    void markDirty();

    /** Reads rows on a reader thread, and then runs a step on the shard thread. */
    void readRows(RowPrefetch rows, ShardMessage then);

    /** Runs a step once the rows that it requests are cached, possibly immediately. Keeps no order with other work. */
    void afterLoading(Consumer<RowPrefetch> request, LongConsumer step, long nowMs);

    /** Appends the accepted batches that are not in the log yet. */
    void appendPending(long nowMs);

    /** Reports NONE once the entries below the LSN are committed, or an error if the outcome is unknown. */
    void whenCommitted(long lsn, Consumer<Errors> response);

    /** Runs an append and returns its failure, if any. A failure other than a full disk takes the shard offline. */
    Optional<Exception> appendControl(ControlAppend append);
}
