package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * The batches of one request for one shard.
 *
 * <p>Owned by the shard thread from submission until {@code onDone} has run.
 *
 * @param waitForCommit true for acks=all, which completes when every batch is committed; otherwise the task
 *     completes when the batches are appended, and flushed if their topics require it
 * @param deadlineMs the {@link NodeRuntime#steadyMs} time at which the task fails with REQUEST_TIMED_OUT
 * @param writer the producer of the transactional batches, if there are any
 * @param keyLookup present if the task is a single batch with acks=all and conditions on keys
 * @param onDone called once when every batch has a result, on the shard thread or the submitting thread
 */
public record AppendTask(
        List<PartitionAppend> appends,
        boolean waitForCommit,
        long deadlineMs,
        Optional<TransactionalWriter> writer,
        Optional<Function<byte[], KeyedAppend.Lookup>> keyLookup,
        Runnable onDone) {
    /** An {@code onDone} that only responds to a client, so that any event loop may run it in place of the shard thread. */
    public interface Response extends Runnable {}

    /** Creates a task without transactional batches or a condition on a key. */
    public AppendTask(List<PartitionAppend> appends, boolean waitForCommit, long deadlineMs, Runnable onDone) {
        this(appends, waitForCommit, deadlineMs, Optional.empty(), Optional.empty(), onDone);
    }

    /** Creates a task without a deadline. */
    public AppendTask(List<PartitionAppend> appends, boolean waitForCommit, Runnable onDone) {
        this(appends, waitForCommit, Long.MAX_VALUE, onDone);
    }

    public long sizeBytes() {
        long bytes = 0;
        for (int i = 0; i < appends.size(); i++) {
            bytes += appends.get(i).batch().remaining();
        }
        return bytes;
    }

    /** Returns whether any batch may need an fsync. */
    boolean flushes() {
        return appends.stream().anyMatch(append -> append.durability().flushes());
    }

    /** Fails each batch that has not failed already. */
    public void fail(Errors error, String message) {
        appends.forEach(append -> append.fail(error, message));
    }

    /** Completes the task with a retriable error; see {@link ShardReplica#reject}. */
    void reject(ShardReplica replica, Errors error, String message) {
        appends.forEach(append -> replica.reject(append, error, message));
        onDone.run();
    }

    /** Returns the LSN below which entries must be committed to complete this task, or -1 if none were appended. */
    long ackLsn() {
        long max = -1;
        for (PartitionAppend a : appends) {
            max = Math.max(max, a.ackLsn());
        }
        return max;
    }
}
