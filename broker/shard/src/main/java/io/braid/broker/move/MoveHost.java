package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest;
import io.braid.broker.shard.replica.CopyStaging;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;

/** The local replica of a shard, as moves use it. All methods except {@link #then} are called on its thread. */
public interface MoveHost {
    int shardId();

    /** Returns the leader epoch, or -1 if this broker does not lead the shard. */
    int leaderEpoch();

    ShardReplica replica();

    CopyStaging copies();

    SharedLog log();

    /** Passes a future's result and the time to a step on the shard thread, unless the shard is offline by then. */
    <T> void then(CompletableFuture<T> future, ObjLongConsumer<Result<T>> step);

    /** Appends the batches that the shard has already accepted. */
    void appendPending(long nowMs);

    /** Returns a future that completes when all current entries are committed. */
    CompletableFuture<Void> committed();

    /** Returns a future that completes when this replica has fsynced all current entries. */
    CompletableFuture<Void> flushed();

    /** Returns a future that completes when a write has succeeded and this replica has fsynced it. */
    default CompletableFuture<Void> flushedAfter(CompletableFuture<Void> write) {
        CompletableFuture<CompletableFuture<Void>> flush = new CompletableFuture<>();
        then(write, (result, nowMs) -> flush.complete(result.failure() == null ? flushed() : write));
        return flush.thenCompose(started -> started);
    }

    /** Returns whether moves should avoid metadata changes, because a backup is being retried. */
    boolean yieldsToBackup(long nowMs);

    /** Reads complete batches of a partition: at least one, unless their deletion has begun. */
    CompletableFuture<byte[]> read(int row, long fromOffset, long endOffset, int maxBytes);

    /** Returns an executor for work that reads files. */
    Executor readers();

    /** Appends a copy, and completes when it has a result. */
    CompletableFuture<Void> append(PartitionCopy copy, long nowMs);

    /** Appends the expiry marks for a copy's records below an offset, before {@link #retire} deletes them. */
    CompletableFuture<Void> markExpired(int row, long logStartOffset);

    /** Marks a copy as unused and raises its log start offset. Returns false if the log rejected that. */
    boolean retire(int row, long logStartOffset, long nowMs);

    /** Returns a producer whose current transaction this leader has joined. */
    Optional<MoveRequest.Writer> writer(long producerId);

    /** Tries to join a transaction that is already open. {@link #writer} reports the outcome. */
    CompletableFuture<Void> join(MoveRequest.Writer writer);

    /** Called when waiting appends or transaction markers may be able to proceed. */
    void onReleased();

    /** The value of a future, or its failure. */
    record Result<T>(T value, Throwable failure) {}
}
