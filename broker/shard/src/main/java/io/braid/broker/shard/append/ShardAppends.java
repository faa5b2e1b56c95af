package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.CopyStaging;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.retention.FollowedDeletions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.IntHashSet;
import org.apache.kafka.common.protocol.Errors;

/**
 * The path of a shard's appends, from admission to response. An append first passes each {@link AppendStage}. At the end
 * of the poll it is written, unless its topic is closed ({@link ClosedTopics}), and then waits for its commit
 * ({@link Acknowledgements}).
 *
 * <p>Owned by the shard thread.
 */
public final class ShardAppends extends ShardComponent<AppendHost> {
    private final ParkedAppends parked;
    private final HeldAppends held;
    private final List<AppendStage> stages;
    private final Acknowledgements acks;
    private final LeaderIsolation isolation;
    private final WriteSampler writes = new WriteSampler();

    /** The rows of the coordinators' partitions, which stay cached while this broker leads. */
    private final IntHashSet internalRows = new IntHashSet();

    private volatile boolean appendDropped;

    public ShardAppends(AppendHost host, FollowedDeletions followed) {
        super(host);
        this.parked = new ParkedAppends(host);
        this.held = new HeldAppends(host);
        this.stages = List.of(
                KeyedAppend.stage(host),
                parked,
                new LinkAppends(host, followed),
                host.moves(),
                held,
                host.transactions());
        this.acks = new Acknowledgements(replica);
        this.isolation = new LeaderIsolation(replica);
    }

    /** Queues a client's batches. Unless a stage holds them, they are appended at the end of this poll. */
    public void add(AppendTask task, long nowMs) {
        pass(0, task, nowMs);
    }

    /**
     * Queues a coordinator's batches. They are never parked, because a coordinator that reloads its partition must find
     * all its earlier appends in the log, and because transactions must be able to end while flushes are behind.
     */
    public void addInternal(AppendTask task, long nowMs) {
        for (PartitionAppend append : task.appends()) {
            int row = host.leaderEpoch() < 0 ? -1 : cachedRow(append.topicId(), append.partition());
            if (row >= 0) {
                internalRows.add(row);
            }
        }
        resumeAfter(parked, task, nowMs);
    }

    /** Passes a task that a stage has held to the next stage. */
    void resumeAfter(AppendStage stage, AppendTask task, long nowMs) {
        pass(stages.indexOf(stage) + 1, task, nowMs);
    }

    /** Passes a task that a stage has held to that stage again. */
    public void resumeAt(AppendStage stage, AppendTask task, long nowMs) {
        pass(stages.indexOf(stage), task, nowMs);
    }

    private void pass(int firstStage, AppendTask task, long nowMs) {
        for (int i = firstStage; i < stages.size(); i++) {
            if (stages.get(i).holds(task, nowMs)) {
                return;
            }
        }
        take(task);
    }

    /** Accepts batches that have passed every stage. */
    void take(AppendTask task) {
        acks.add(task);
        host.markDirty();
    }

    /** Records that an append was rejected because the shard thread's queue was full. Any thread. */
    public void onAppendDropped() {
        appendDropped = true;
    }

    /** Appends the batches that arrived in this poll. Also called before appending an entry that must follow them. */
    public void appendPending(long nowMs) {
        if (acks.pending().isEmpty()) {
            return;
        }
        if (appendDropped) {
            appendDropped = false;
            replica.onBatchesDropped();
        }
        List<PartitionAppend> batches = new ArrayList<>();
        for (AppendTask task : acks.pending()) {
            admit(task, batches);
        }
        if (!batches.isEmpty()) {
            append(batches, nowMs);
        }
        acks.onAppended();
    }

    private void admit(AppendTask task, List<PartitionAppend> batches) {
        if (host.offline()) {
            task.fail(Errors.KAFKA_STORAGE_ERROR, "the log of shard " + host.shardId() + " is offline");
        } else if (task.waitForCommit() && isolation.isIsolated()) {
            task.fail(Errors.NETWORK_EXCEPTION, "this broker is isolated from the cluster");
            replica.onBatchesDropped();
        } else {
            host.closed().admit(task.appends(), batches);
        }
    }

    private void append(List<PartitionAppend> batches, long nowMs) {
        long countBefore = replica.appendedBatches();
        long recordsBefore = replica.appendedRecords();
        long bytesBefore = replica.appendedBytes();
        long lsnBefore = replica.nextLsn();
        Exception failure = null;
        try {
            if (CopyStaging.hasCopies(batches)) {
                host.staging().append(batches, nowMs);
            } else {
                replica.append(batches, nowMs);
            }
        } catch (IOException | RuntimeException e) {
            failure = e;
        }
        if (replica.appendedBatches() > countBefore) {
            writes.onAppended(batches);
            host.onBatchesAppended(
                    (int) (replica.appendedBatches() - countBefore),
                    replica.appendedRecords() - recordsBefore,
                    replica.appendedBytes() - bytesBefore);
        } else if (replica.nextLsn() > lsnBefore) {
            host.onControlEntry();
        }
        if (failure != null) {
            host.onAppendFailed(failure, nowMs);
        }
    }

    /** Like {@code ComponentHost.whenCommitted} with a deadline. */
    public void whenCommitted(long lsn, long deadlineMs, Consumer<Errors> response) {
        acks.whenCommitted(lsn, deadlineMs, response);
    }

    /**
     * Pauses appends for at most {@code maxMs}, and calls back once the entire log is committed. Another leader can
     * then be elected without any replica having to truncate. Calls back with false if this broker does not lead, or
     * stops leading.
     */
    public void quiesce(long maxMs, Consumer<Boolean> committed, long nowMs) {
        appendPending(nowMs);
        if (host.leaderEpoch() < 0) {
            committed.accept(false);
            return;
        }
        held.quiet(nowMs + maxMs);
        whenCommitted(replica.nextLsn(), Long.MAX_VALUE, error -> committed.accept(error == Errors.NONE));
    }

    /**
     * Calls back with true once an entry that was appended after this call is committed, which proves that no other
     * broker had replaced this leader. A log that cannot commit grows by at most one entry.
     */
    public void confirmLeader(long deadlineMs, Consumer<Boolean> confirmed, long nowMs) {
        if (host.leaderEpoch() < 0 || replica.awaited().length <= 1) {
            confirmed.accept(host.leaderEpoch() >= 0);
            return;
        }
        long lsn = replica.nextLsn();
        whenCommitted(lsn, deadlineMs, earlier -> {
            if (earlier == Errors.NONE && ensureEntryAt(lsn, nowMs)) {
                whenCommitted(lsn + 1, deadlineMs, error -> confirmed.accept(error == Errors.NONE));
            } else {
                confirmed.accept(false);
            }
        });
    }

    private boolean ensureEntryAt(long lsn, long nowMs) {
        try {
            if (host.leaderEpoch() >= 0 && replica.nextLsn() == lsn) {
                replica.appendAlone(entries -> entries.addEpochStart(replica.leaderEpoch()), nowMs);
                host.onControlEntry();
            }
        } catch (IOException e) {
            host.onAppendFailed(e, nowMs);
        }
        return host.leaderEpoch() >= 0 && replica.nextLsn() > lsn;
    }

    /** Ends the pause of {@link #quiesce} if this broker still leads. */
    public void resume(long nowMs) {
        if (host.leaderEpoch() >= 0) {
            settleHeld(nowMs);
        }
    }

    /** Releases the held appends if this broker leads, and otherwise rejects them. */
    public void settleHeld(long nowMs) {
        if (replica.leads()) {
            held.release(nowMs);
        } else {
            held.rejectAll(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /**
     * Called periodically while no controller is reachable. If no follower responds either, requests that wait for a
     * commit fail with NETWORK_EXCEPTION.
     */
    public void onCutOff() {
        if (!host.offline() && isolation.check()) {
            acks.giveUpOnCommits(Errors.NETWORK_EXCEPTION);
        }
    }

    public WriteSampler writes() {
        return writes;
    }

    /** Returns whether a row belongs to a coordinator's partition, and so must not be evicted. */
    public boolean pins(int row) {
        return internalRows.contains(row);
    }

    /** See {@link Acknowledgements#onlyResponsesWait}. */
    public boolean onlyResponsesWait() {
        return acks.onlyResponsesWait();
    }

    /** Completes the appends that are now committed or flushed. */
    public void advance() {
        acks.advance();
    }

    /** Releases the appends that wait for a flush if it has caught up. Called after the log's maintenance. */
    public void onMaintained(long nowMs) {
        parked.resume(nowMs);
    }

    /** Ends the waits that have timed out. */
    public void tick(long nowMs) {
        acks.expire(nowMs);
        for (int i = stages.size() - 1; i >= 0; i--) {
            stages.get(i).tick(nowMs);
        }
    }

    /** Fails the waiting appends after another broker was elected. */
    public void onLeadLost() {
        internalRows.clear();
        held.onLeadLost();
        failAll(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /** Fails every append that waits for anything, starting with those that have come furthest. */
    public void failAll(Errors error) {
        acks.fail(error);
        for (int i = stages.size() - 1; i >= 0; i--) {
            stages.get(i).rejectAll(error);
        }
    }
}
