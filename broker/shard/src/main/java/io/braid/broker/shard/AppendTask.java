package io.braid.broker.shard;

import io.braid.broker.shard.replica.PartitionAppend;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The batches of one request that go to one shard.
 *
 * <p>Owned by the shard thread from submission until {@code onDone} has run.
 *
 * @param waitForCommit acks=all: done when every batch is committed; otherwise when it is appended (and forced to disk
 *                      where the flush mode says so)
 * @param deadlineMs    {@link SteadyClock} time at which the task fails with REQUEST_TIMED_OUT
 * @param writer        who writes the transactional batches, if there are any
 * @param onDone        called once on the shard thread when each batch has its answer
 */
public record AppendTask(
        List<PartitionAppend> appends,
        boolean waitForCommit,
        long deadlineMs,
        Optional<TransactionalWriter> writer,
        Runnable onDone) {
    /** Without transactional batches. */
    public AppendTask(List<PartitionAppend> appends, boolean waitForCommit, long deadlineMs, Runnable onDone) {
        this(appends, waitForCommit, deadlineMs, Optional.empty(), onDone);
    }

    /** Waits for as long as it takes. */
    public AppendTask(List<PartitionAppend> appends, boolean waitForCommit, Runnable onDone) {
        this(appends, waitForCommit, Long.MAX_VALUE, onDone);
    }

    /** Answers each batch with an error, unless it has one. */
    void fail(Errors error, String message) {
        appends.forEach(append -> append.fail(error, message));
    }

    /** LSN below which all must be committed for this task, or -1 when nothing was appended. */
    long ackLsn() {
        long max = -1;
        for (PartitionAppend a : appends) {
            max = Math.max(max, a.ackLsn());
        }
        return max;
    }
}
