package io.braid.broker.shard;

import io.braid.broker.move.MoveHost;
import io.braid.broker.move.Mover;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.append.MovingPartitions;
import io.braid.broker.shard.append.TransactionalWriter;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.AppendRule;
import io.braid.broker.shard.replica.CopyStaging;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.retention.FollowedDeletions;
import io.braid.image.CopyKey;
import io.braid.log.SharedLog;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Connects a shard to its {@link Mover}, and holds the appends and transaction markers that wait for a handover. An append
 * waits before it joins its transaction, so to everything else it looks like a delayed request. Owned by the shard thread.
 */
public final class ShardMoves extends ShardComponent<ShardHost> implements MoveHost, MovingPartitions, AppendRule {
    private static final long MAX_END_WAIT_MS = 1_000;
    /** Exceeds the longest backoff between two attempts of a backup. */
    private static final long YIELD_MS = 5_000;

    private record WaitingEnd(long producerId, LongConsumer retry, Consumer<Errors> giveUp, long untilMs) {}

    private final FollowedDeletions marks;
    private final GroupFlush flush;
    private final Mover mover;

    private final List<AppendTask> held = new ArrayList<>();
    /** The partitions of the held appends, whose later appends must not overtake them. */
    private final Set<CopyKey> heldPartitions = new HashSet<>();

    private final List<WaitingEnd> ends = new ArrayList<>();
    private boolean released;
    private long yieldUntilMs = Long.MIN_VALUE;

    ShardMoves(ShardHost host, FollowedDeletions marks, GroupFlush flush) {
        super(host);
        this.marks = marks;
        this.flush = flush;
        this.mover = new Mover(this, context.moves().get());
    }

    /** See {@link Mover#inherit}. */
    void inherit(ShardMoves previous) {
        mover.inherit(previous.mover);
    }

    /** See {@link Mover#poll}. */
    public void poll(long nowMs) {
        released = true;
        run(mover::poll, nowMs);
    }

    /** Handles a request from the leader of another shard. */
    void handle(MoveRequest request, Consumer<MoveResponse> respond, long nowMs) {
        if (host.offline()) {
            respond.accept(new MoveResponse(Errors.KAFKA_STORAGE_ERROR));
        }
        run(atMs -> mover.handle(request, respond, atMs), nowMs);
    }

    /** Starts no steps for a few seconds, because they fail a backup's cut. Moves still run at least half of the time. */
    public void yieldToBackup(long nowMs) {
        if (nowMs >= yieldUntilMs + YIELD_MS) {
            yieldUntilMs = nowMs + YIELD_MS;
        }
    }

    @Override
    public boolean yieldsToBackup(long nowMs) {
        return nowMs < yieldUntilMs;
    }

    private void run(LongConsumer step, long nowMs) {
        try {
            if (!host.offline()) {
                step.accept(nowMs);
            }
            if (released) {
                released = false;
                release(nowMs);
            }
        } catch (UncheckedIOException e) {
            host.goOffline(e);
        }
    }

    @Override
    public boolean holds(AppendTask task, long nowMs) {
        if (host.offline() || (!mover.hasDepartures() && held.isEmpty())) {
            return false;
        }
        List<CopyKey> keys = task.appends().stream()
                .map(append -> new CopyKey(append.topicId(), append.partition()))
                .toList();
        if (keys.stream().noneMatch(key -> heldPartitions.contains(key) || mover.holdsAppends(key, nowMs))) {
            return false;
        }
        held.add(task);
        heldPartitions.addAll(keys);
        return true;
    }

    private void release(long nowMs) {
        heldPartitions.clear();
        drain(held).forEach(task -> host.appends().resumeAt(this, task, nowMs));
        for (WaitingEnd end : drain(ends)) {
            if (!isUndecided(end.producerId())) {
                end.retry().accept(nowMs);
            } else if (nowMs >= end.untilMs()) {
                end.giveUp().accept(Errors.REQUEST_TIMED_OUT);
            } else {
                ends.add(end);
            }
        }
    }

    /** Also fails the transaction markers that wait. */
    @Override
    public void rejectAll(Errors error) {
        heldPartitions.clear();
        drain(held).forEach(task -> host.transactions().reject(task, error));
        drain(ends).forEach(end -> end.giveUp().accept(error));
    }

    private static <T> List<T> drain(List<T> waiting) {
        List<T> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    @Override
    public void deferEnd(long producerId, LongConsumer retry, Consumer<Errors> giveUp, long nowMs) {
        ends.add(new WaitingEnd(producerId, retry, giveUp, nowMs + MAX_END_WAIT_MS));
    }

    @Override
    public boolean isUndecided(long producerId) {
        boolean[] found = {false};
        log.transactions().forEachOf(producerId, row -> found[0] |= mayAffect(row) && mover.isUndecided(key(row)));
        return found[0];
    }

    @Override
    public int[] prepareMarkers(int[] rows, long nowMs) throws IOException {
        int[] marked = Arrays.stream(rows)
                .filter(row -> !mayAffect(row) || !mover.isIncoming(key(row)))
                .toArray();
        for (int row : marked) {
            if (mayAffect(row) && !mover.isWritable(key(row))) {
                // At the partition's home, the marker's offset may belong to a record.
                copies().retire(row, 0, nowMs);
            }
        }
        return marked;
    }

    @Override
    public boolean isWritable(Uuid topicId, int storedAs) {
        return !mover.mayAffect(storedAs) || mover.isWritable(new CopyKey(topicId, storedAs));
    }

    /** Returns whether a move is filling a row's partition or switching away from it. */
    boolean isInTransit(int row) {
        return mayAffect(row) && (mover.isIncoming(key(row)) || mover.isUndecided(key(row)));
    }

    @Override
    public int epochOffset(int row) {
        return log.partitions().partition(row) < PartitionKey.FIRST_MOVED ? 0 : mover.epochOffset(key(row));
    }

    private boolean mayAffect(int row) {
        return mover.mayAffect(log.partitions().partition(row));
    }

    private CopyKey key(int row) {
        return new CopyKey(topicIdOf(row), log.partitions().partition(row));
    }

    @Override
    public int shardId() {
        return host.shardId();
    }

    @Override
    public int leaderEpoch() {
        return host.leaderEpoch();
    }

    @Override
    public ShardReplica replica() {
        return host.replica();
    }

    @Override
    public CopyStaging copies() {
        return host.copies().staging();
    }

    @Override
    public SharedLog log() {
        return log;
    }

    @Override
    public <T> void then(CompletableFuture<T> future, ObjLongConsumer<MoveHost.Result<T>> step) {
        var unused = future.whenComplete((value, failure) ->
                host.submit(nowMs -> run(atMs -> step.accept(new MoveHost.Result<>(value, failure), atMs), nowMs)));
    }

    @Override
    public void appendPending(long nowMs) {
        host.appendPending(nowMs);
    }

    @Override
    public CompletableFuture<Void> committed() {
        CompletableFuture<Errors> result = new CompletableFuture<>();
        host.whenCommitted(log.nextLsn(), result::complete);
        return result.thenAccept(Errors::maybeThrow);
    }

    @Override
    public CompletableFuture<Void> flushed() {
        return flush.flushed();
    }

    @Override
    public CompletableFuture<byte[]> read(int row, long fromOffset, long endOffset, int maxBytes) {
        return MovedBatches.read(host.log(), row, fromOffset, endOffset, maxBytes, context);
    }

    @Override
    public Executor readers() {
        return context.moveReaders();
    }

    @Override
    public CompletableFuture<Void> append(PartitionCopy copy, long nowMs) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        host.appends().add(new AppendTask(List.of(copy.asAppend()), true, () -> done.complete(null)), nowMs);
        return done;
    }

    @Override
    public CompletableFuture<Void> markExpired(int row, long logStartOffset) {
        PartitionTable partitions = log.partitions();
        return marks.mark(List.of(new LogStartAdvance(
                partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row), logStartOffset)));
    }

    @Override
    public boolean retire(int row, long logStartOffset, long nowMs) {
        return host.leaderEpoch() >= 0
                && host.appendControl(() -> copies().retire(row, logStartOffset, nowMs))
                        .isEmpty();
    }

    @Override
    public Optional<MoveRequest.Writer> writer(long producerId) {
        return host.transactions()
                .membership(producerId)
                .map(member -> new MoveRequest.Writer(member.transactionalId(), producerId, member.epoch()));
    }

    @Override
    public CompletableFuture<Void> join(MoveRequest.Writer writer) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        TransactionalWriter announced = new TransactionalWriter(
                writer.transactionalId(), writer.producerId(), writer.producerEpoch(), true, true);
        host.transactions()
                .add(new AppendTask(
                        List.of(),
                        false,
                        Long.MAX_VALUE,
                        Optional.of(announced),
                        Optional.empty(),
                        () -> done.complete(null)));
        return done;
    }

    @Override
    public void onReleased() {
        released = true;
    }
}
