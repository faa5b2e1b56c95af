package io.braid.broker.shard;

import io.braid.broker.operator.ShardStatus;
import io.braid.broker.shard.append.AppendHost;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.append.ClosedTopics;
import io.braid.broker.shard.append.EpochResumption;
import io.braid.broker.shard.append.ShardAppends;
import io.braid.broker.shard.append.TransactionParticipant;
import io.braid.broker.shard.component.ShardContext;
import io.braid.broker.shard.component.ShardMessage;
import io.braid.broker.shard.erasure.ErasedOffsets;
import io.braid.broker.shard.read.FetchNotifier;
import io.braid.broker.shard.read.ShardReads;
import io.braid.broker.shard.replica.CopyStaging;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.retention.DeletedTopicSweep;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.shard.retention.FollowedDeletions;
import io.braid.broker.shard.retention.ShardDeletions;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.compact.CompactionScan;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.EntryRun;
import io.braid.log.entry.LostEntries;
import io.braid.log.entry.RunRows;
import io.braid.log.table.RowPrefetch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One shard on this broker. It holds the replica core ({@link ShardReplica}) and its log, and drives them in a fixed
 * order during each poll of the shard thread. The components around the core handle appends ({@link ShardAppends}),
 * client reads ({@link ShardReads}), fetches from followers ({@link ReplicaServing}), following the leader
 * ({@link ReplicaFollowing}), deletions ({@link ShardDeletions}), ISR changes ({@link InSyncChanges}), fsyncs
 * ({@link GroupFlush}) and log maintenance ({@link LogMaintenance}).
 *
 * <p>The host and its components are owned by the shard thread; other threads use {@link Shards} and
 * {@link ShardReplication}. A log failure takes only this shard offline. So does an unexpected exception, after which
 * {@link ShardRebuilds} recovers the shard from its files.
 */
public final class ShardHost implements AppendHost {
    private static final Logger LOG = LoggerFactory.getLogger(ShardHost.class);

    /** The number of uncommitted LSNs up to which an event loop may commit them. */
    private static final long MAX_INLINE_COMMIT = 1024;

    private final int shardId;
    private final SharedLog log;
    private final ShardReplica replica;
    private final FetchNotifier notifier;
    private final ShardReads reads;
    private final ReplicaServing followers;
    private final ReplicaFollowing following;
    private final ShardAppends appends;
    private final RowReads rowReads;
    private final OpenTransactionLimit.Account openTransactions;
    private final TransactionParticipant transactions;
    private final ShardDeletions deletions;
    private final DeletedTopicSweep sweep;
    private final ClosedTopics closed;
    private final CopiedPartitions copies;
    private final ShardMoves moves;
    private final EpochResumption resumption;
    private final InSyncWithdrawal withdrawal;
    private final InSyncChanges inSync;
    private final LogMaintenance maintenance;
    private final ShardArchiving archive;
    private final GroupFlush flush;
    private final FollowerWakeups wakeups;
    private final ShardThread thread;
    private final ShardContext context;

    /** The calls that did not respond immediately. */
    private final ArrayDeque<ShardCall<?>> calls = new ArrayDeque<>(0);

    /** Maintenance starts with the first assignment, so that it does not slow down the recovery of other shards. */
    private boolean assigned;

    private boolean dirty;
    private boolean offline;
    private volatile boolean defective;
    private volatile boolean awaitsRebuild;

    ShardHost(
            int shardId,
            SharedLog log,
            ShardThread thread,
            RowReads rowReads,
            FlushThread flushThread,
            ExpiryKeys expiryKeys,
            ShardContext context) {
        this.shardId = shardId;
        this.log = log;
        this.thread = thread;
        this.rowReads = rowReads;
        this.context = context;
        this.notifier = new FetchNotifier(log);
        this.replica = new ShardReplica(shardId, context.config(), new SharedLogStore(log), notifier);
        this.reads = new ShardReads(this, notifier);
        this.followers = new ReplicaServing(this);
        this.following = new ReplicaFollowing(this, notifier);
        this.openTransactions = context.transactionLimit().open();
        replica.limitTransactions(openTransactions);
        this.transactions = new TransactionParticipant(this);
        FollowedDeletions followed = new FollowedDeletions(this, expiryKeys);
        this.deletions = new ShardDeletions(this, followed, row -> moves().isInTransit(row));
        this.sweep = new DeletedTopicSweep(this, deletions);
        this.closed = new ClosedTopics(this);
        this.copies = new CopiedPartitions(this);
        this.flush = new GroupFlush(this, flushThread);
        this.moves = new ShardMoves(this, followed, flush);
        replica.useRules(moves, copies, new ErasedOffsets(context.erasures(), log, replica));
        this.appends = new ShardAppends(this, followed);
        this.resumption = new EpochResumption(context.config().brokerId(), closed, transactions);
        this.withdrawal = new InSyncWithdrawal(
                context.config().brokerId(), log.lostEntries().isPresent(), log.lacksCommittedEntries());
        this.inSync = new InSyncChanges(this, withdrawal);
        this.maintenance = new LogMaintenance(this);
        this.archive = new ShardArchiving(this);
        this.wakeups = new FollowerWakeups(context.config().brokerId());
        log.rowUsers(row -> !replica.holds(row) && !appends.pins(row));
    }

    @Override
    public int shardId() {
        return shardId;
    }

    ShardThread thread() {
        return thread;
    }

    @Override
    public void submit(LongConsumer step) {
        thread.submitBlocking(nowMs -> run((host, atMs) -> step.accept(atMs), nowMs));
    }

    /** Runs an action on this shard. Returns false if it threw, in which case the caller must fail its request. */
    boolean run(OpenShards.HostAction action, long nowMs) {
        try {
            thread.checkOwner();
            action.run(this, nowMs);
            return true;
        } catch (RuntimeException e) {
            onException(e);
            return false;
        }
    }

    /** Fails a call if this shard goes offline or is closed before the call has responded. */
    void track(ShardCall<?> call) {
        calls.add(call);
    }

    private void failCalls() {
        while (!calls.isEmpty()) {
            calls.remove().fail();
        }
    }

    /** Handles an exception that has interrupted a change of this shard at an unknown point. */
    void onException(RuntimeException e) {
        if (offline || e instanceof RejectedExecutionException) {
            LOG.warn("event=shard_message_failed shard={}", shardId, e); // The log is closed, or the node is stopping.
        } else {
            // The next recovery decides about an I/O error, unless the log already knows that it has failed.
            defective = !log.stateIsCorrupt() && !log.stateHasFailed();
            goOffline(e);
        }
    }

    /** Returns whether an unexpected exception has taken the shard offline. Any thread. */
    boolean isDefective() {
        return defective;
    }

    @Override
    public SharedLog log() {
        return log;
    }

    @Override
    public ShardContext context() {
        return context;
    }

    @Override
    public ShardReplica replica() {
        return replica;
    }

    @Override
    public void readRows(RowPrefetch rows, ShardMessage then) {
        rowReads.read(rows, nowMs -> run((host, atMs) -> then.run(atMs), nowMs));
    }

    RowReads rowReads() {
        return rowReads;
    }

    @Override
    public ShardAppends appends() {
        return appends;
    }

    @Override
    public ShardReads reads() {
        return reads;
    }

    /** Like {@link #run} for a read, without an allocation. */
    void read(Shards.ShardRead read) {
        try {
            read.run(reads, reads);
        } catch (RuntimeException e) {
            onException(e);
        }
    }

    /** May be called from any thread. */
    FollowerWakeups wakeups() {
        return wakeups;
    }

    ReplicaFollowing following() {
        return following;
    }

    @Override
    public TransactionParticipant transactions() {
        return transactions;
    }

    ShardDeletions deletions() {
        return deletions;
    }

    public DeletedTopicSweep sweep() {
        return sweep;
    }

    ShardArchiving archive() {
        return archive;
    }

    @Override
    public CopyStaging staging() {
        return copies.staging();
    }

    CopiedPartitions copies() {
        return copies;
    }

    @Override
    public ShardMoves moves() {
        return moves;
    }

    @Override
    public ClosedTopics closed() {
        return closed;
    }

    /** Ends the fetches of topics that were deleted from the metadata and, on the leader, deletes their data. */
    public void onTopicsDeleted(Set<Uuid> topics, long nowMs) {
        notifier.onTopicsDeleted(topics);
        deletions.deleteTopics(topics.iterator(), nowMs);
    }

    @Override
    public boolean offline() {
        return offline;
    }

    /** Applies a newer assignment. */
    void assign(ShardAssignment assignment, long nowMs) {
        assigned = true;
        withdrawal.onImage(assignment);
        if (offline) {
            return;
        }
        int epochBefore = replica.leaderEpoch();
        boolean led = replica.leads();
        if (assignment.leader() == context.config().brokerId() && withdrawal.refusesToLead()) {
            logLeadershipRejected(assignment);
            resign();
            return;
        }
        if (assignment.leader() == context.config().brokerId()) {
            // A leader that continues in a new epoch keeps its log, so pending appends will be committed and still
            // need a response.
            appendPending(nowMs);
            if (offline) {
                return;
            }
        }
        try {
            if (assignment.leader() != ShardImage.NO_LEADER && !withdrawal.refusesToLead()) {
                log.acceptLoss();
            }
            replica.assign(assignment, nowMs);
        } catch (IOException | RuntimeException e) {
            goOffline(e);
            return;
        }
        if (led && !replica.leads()) {
            appends.onLeadLost();
            moves.poll(nowMs); // Resumes suspended queues now, because the shard may be dropped before the next tick.
        }
        if (replica.leads() != led || replica.leaderEpoch() != epochBefore) {
            appends.settleHeld(nowMs);
            logRole(assignment);
            notifier.onRoleChanged();
            followers.onRoleChanged(nowMs);
        } else {
            followers.serveWaiting();
        }
        flush.request();
        markDirty();
    }

    /**
     * Applies the first assignment after a rebuild.
     *
     * @return whether this leader continues in the same epoch
     */
    public boolean assignAfter(Optional<ShardHost> previous, ShardAssignment assignment, long nowMs) {
        boolean continues = previous.isPresent() && resumption.inherit(previous.get().resumption, assignment);
        previous.ifPresent(host -> moves.inherit(host.moves));
        assign(assignment, nowMs);
        if (continues) {
            replica.onEpochResumed();
        }
        return continues;
    }

    /** Returns whether the shard is offline for a reason that recovery fixes, and may be reopened now. Any thread. */
    public boolean awaitsRebuild() {
        return awaitsRebuild;
    }

    private void logRole(ShardAssignment assignment) {
        // Role changes of empty shards are of no interest to operators.
        LOG.atLevel(log.nextLsn() > 0 ? Level.INFO : Level.DEBUG)
                .log(
                        "event=shard_role shard={} role={} leader={} epoch={} in_sync={} end={} committed={}",
                        shardId,
                        replica.leads() ? "leader" : replica.isFollower() ? "follower" : "none",
                        assignment.leader(),
                        assignment.leaderEpoch(),
                        assignment.inSync(),
                        replica.nextLsn(),
                        replica.commitLsn());
    }

    private void logLeadershipRejected(ShardAssignment assignment) {
        LostEntries lost = log.lostAtRecovery().orElseThrow();
        LOG.error(
                "event=leadership_refused shard={} epoch={} lost_from={} lost_to={} reason=\"{}\"",
                shardId,
                assignment.leaderEpoch(),
                lost.fromLsn(),
                lost.toLsn(),
                lost.reason());
    }

    void resign() {
        replica.resign();
        wakeups.stopLeading();
        failWrites(Errors.NOT_LEADER_OR_FOLLOWER);
        notifier.onRoleChanged();
        followers.serveWaiting();
    }

    @Override
    public int leaderEpoch() {
        return !offline && replica.leads() ? replica.leaderEpoch() : -1;
    }

    ShardStatus status(String problem) {
        return new ShardStatus(
                shardId,
                leaderEpoch() >= 0,
                log.sizeBytes(),
                replica.nextLsn(),
                replica.commitLsn(),
                replica.appendedBytes(),
                log.lastEpoch(),
                problem);
    }

    @Override
    public void afterLoading(Consumer<RowPrefetch> request, LongConsumer step, long nowMs) {
        RowPrefetch rows = log.prefetch();
        if (!offline) {
            request.accept(rows);
        }
        if (rows.isEmpty()) {
            step.accept(nowMs);
            return;
        }
        readRows(rows, laterMs -> {
            if (!offline) {
                run((host, atMs) -> rows.install(), laterMs);
            }
            step.accept(laterMs);
        });
    }

    /** Ends a poll: appends the pending batches, advances the commit LSN and completes the waiting requests. */
    void finish(long nowMs) {
        dirty = false;
        appendAndCommit(nowMs);
        run(ShardHost::maintain, nowMs);
    }

    /**
     * Appends a client's batches in place of the idle shard thread; see {@link ShardThread#writeHere}.
     *
     * @return false, without any effect, if the append would have to wait for the file system
     */
    boolean tryAppendInline(AppendTask task, long nowMs) {
        return writeHere(
                task.appends().size(),
                task.sizeBytes(),
                () -> append(task, (host, atMs) -> appends.add(task, atMs), nowMs),
                nowMs);
    }

    /** Runs an action that queues a task, and completes the task even if the action throws. */
    void append(AppendTask task, OpenShards.HostAction queue, long nowMs) {
        // If the task was already queued, going offline has failed its batches.
        if (!run(queue, nowMs) && task.appends().stream().anyMatch(append -> append.error() == Errors.NONE)) {
            task.fail(Errors.KAFKA_STORAGE_ERROR, "the log of shard " + shardId + " is offline");
            task.onDone().run();
        }
    }

    /** Like {@link #tryAppendInline} for a coordinator's task, which appends one batch of at most {@code bytes}. */
    boolean runHere(ShardMessage task, long bytes, long nowMs) {
        return writeHere(1, bytes, () -> thread.runWithFollowUps(task, nowMs), nowMs);
    }

    /** Like {@link #tryAppendInline} for a follower's fetch or acknowledgement, which may commit entries. */
    boolean tryServeInline(ReplicaFetch fetch, ShardMessage message, long nowMs) {
        if (!canCommitInline() || !appends.onlyResponsesWait()) {
            return false;
        }
        wakeups.record(fetch);
        pollInline(() -> thread.run(message, nowMs), nowMs);
        return true;
    }

    /** Like {@link #tryAppendInline} for a leader's response; see {@link ReplicaFollowing#apply}. */
    boolean tryApplyInline(FetchResult response, Consumer<FollowerPosition> next, long nowMs) {
        if (!canCommitInline() || !replica.isFollower() || !response.matches()) {
            return false;
        }
        EntryRun entries = response.entries();
        int batches = RunRows.countIfOnlyBatches(entries);
        if (batches < 0 || (batches > 0 && !log.hasRoom(batches, entries.sizeInBytes(), nowMs))) {
            return false;
        }
        pollInline(() -> apply(response, next, nowMs), nowMs);
        onInlineAppend(batches, nowMs);
        return true;
    }

    /** See {@link ReplicaFollowing#apply}. */
    void apply(FetchResult response, Consumer<FollowerPosition> next, long nowMs) {
        if (!run((host, atMs) -> following.apply(response, next, atMs), nowMs)) {
            next.accept(FollowerPosition.failed(shardId, Errors.KAFKA_STORAGE_ERROR));
        }
    }

    void onLostEntries() {
        withdrawal.onLostEntries();
    }

    /** Returns whether the log has lost entries, and this replica has not left the ISR since. */
    boolean awaitsWithdrawal() {
        return withdrawal.refusesToLead();
    }

    /** A flush that is behind waits for commits, and then needs the shard thread's maintenance immediately. */
    private boolean canCommitInline() {
        return canPollInline() && replica.nextLsn() - replica.commitLsn() <= MAX_INLINE_COMMIT && !log.isFlushBehind();
    }

    private boolean canPollInline() {
        return !dirty && !offline;
    }

    private boolean writeHere(int batches, long bytes, Runnable stage, long nowMs) {
        if (!canPollInline() || !replica.leads() || !log.hasRoom(batches, bytes, nowMs)) {
            return false;
        }
        pollInline(stage, nowMs);
        onInlineAppend(batches, nowMs);
        return true;
    }

    private void pollInline(Runnable step, long nowMs) {
        dirty = true; // The step completes below, so the shard thread has nothing to finish.
        step.run();
        dirty = false;
        appendAndCommit(nowMs);
    }

    private void onInlineAppend(int batches, long nowMs) {
        if (!offline && batches > 0) {
            maintenance.onInlineAppend(batches, nowMs);
        }
    }

    private void appendAndCommit(long nowMs) {
        try {
            appendPending(nowMs);
            if (!offline) {
                replica.advanceCommit();
                appends.advance();
                followers.finish();
                publishCommits();
            }
        } catch (UncheckedIOException e) {
            goOffline(e);
        } catch (RuntimeException e) {
            onException(e);
        }
    }

    private void publishCommits() {
        if (replica.leads()) {
            wakeups.publish(replica.nextLsn(), replica.commitLsn(), replica.awaited());
        } else {
            wakeups.stopLeading();
        }
    }

    @Override
    public void appendPending(long nowMs) {
        appends.appendPending(nowMs);
    }

    @Override
    public void whenCommitted(long lsn, Consumer<Errors> response) {
        appends.whenCommitted(lsn, Long.MAX_VALUE, response);
    }

    @Override
    public void onBatchesAppended(int batches, long records, long bytes) {
        withdrawal.onAppended();
        context.events().appended(batches, records, bytes);
        flush.request();
    }

    @Override
    public void onAppendFailed(Exception failure, long nowMs) {
        if (failure instanceof LogFullException) {
            LOG.warn("event=append_refused shard={} reason=\"{}\"", shardId, failure.getMessage());
            onFull(nowMs);
        } else {
            goOffline(failure);
        }
    }

    @Override
    public Optional<Exception> appendControl(ControlAppend append) {
        long lsnBefore = replica.nextLsn();
        try {
            append.run();
            return Optional.empty();
        } catch (LogFullException e) {
            return Optional.of(e);
        } catch (IOException | RuntimeException e) {
            goOffline(e);
            return Optional.of(e);
        } finally {
            if (!offline && replica.nextLsn() > lsnBefore) {
                onControlEntry();
            }
        }
    }

    @Override
    public void onControlEntry() {
        flush.request();
        markDirty();
    }

    /** Returns a scan for compaction. Without an archive, followers compact their logs in the same way as the leader. */
    Optional<CompactionScan> compactionScan() {
        return offline ? Optional.empty() : log.compactionScan();
    }

    ReplicaServing followers() {
        return followers;
    }

    /** Called when entries from the leader may have been appended or committed. */
    void onReplicated() {
        withdrawal.onAppended();
        flush.request();
        markDirty();
    }

    /** See {@link ShardReplication#wantCopy}. */
    void wantCopy(boolean wanted, long nowMs) {
        withdrawal.wantCopy(wanted);
        inSync.withdraw(nowMs);
    }

    boolean wantsCopy() {
        return withdrawal.wantsCopy();
    }

    /** Withdraws this replica from the ISR because the disk is full. It rejoins once it has caught up. */
    void onFull(long nowMs) {
        withdrawal.onFull();
        inSync.withdraw(nowMs);
    }

    /**
     * Reports that the requested fsync has completed. Called on the thread that ran it.
     *
     * @param idle whether that thread has time to commit the entries itself, which saves a thread switch
     */
    void flushed(boolean idle) {
        if (!idle || !thread.writeHere(this::tryCommitFlushed)) {
            thread.submitControl(nowMs -> run((host, atMs) -> onFlushed(), nowMs));
        }
    }

    private boolean tryCommitFlushed(long nowMs) {
        if (!canCommitInline() || !appends.onlyResponsesWait() || flush.hasWaiters()) {
            return false;
        }
        pollInline(() -> run((host, atMs) -> onFlushed(), nowMs), nowMs);
        return true;
    }

    /** Takes the shard offline after a failed fsync, which leaves the disk state unknown. Any thread. */
    void flushFailed(Exception e) {
        thread.submitControl(nowMs -> goOffline(e));
    }

    private void onFlushed() {
        flush.onFlushed();
        if (offline) {
            return;
        }
        FollowerPosition position = replica.position();
        if (position.follows()) {
            context.acked().accept(position);
        }
        markDirty();
    }

    void tick(long nowMs) {
        run(ShardHost::runTimers, nowMs);
    }

    private void runTimers(long nowMs) {
        if (!replica.isSole() || !calls.isEmpty() || replica.commitLsn() < replica.nextLsn()) {
            thread.keepTicking();
        }
        inSync.withdraw(nowMs);
        deletions.tick();
        following.tick();
        if (offline) {
            failCalls(); // Not in goOffline, so that a failing step can report its own error first.
            awaitsRebuild = (defective
                            || log.stateIsCorrupt()
                            || log.failedOnStore()
                            || log.repairs().awaitsReplay())
                    && !withdrawal.isPending();
        } else {
            calls.removeIf(ShardCall::isDone);
            replica.tick(nowMs);
            sweep.tick(nowMs);
            inSync.propose(nowMs);
            appends.tick(nowMs);
            moves.poll(nowMs);
        }
        maintain(nowMs);
    }

    private void maintain(long nowMs) {
        if (!offline && log.stateIsCorrupt()) {
            goOffline(new IOException("the state on disk is corrupt and will be rebuilt from the log"));
        } else if (!offline && log.stateHasFailed()) {
            goOffline(new IOException("the state on disk cannot be read"));
        }
        if (offline || !assigned) {
            return;
        }
        try {
            maintenance.poll(nowMs);
            openTransactions.update(log.transactions());
            appends.onMaintained(nowMs);
            archive.maintain(nowMs);
        } catch (UncheckedIOException e) {
            goOffline(e);
        }
    }

    /** Waits for the log's background jobs. Called from another thread after {@link #retire}. */
    void awaitBackgroundJobs() throws InterruptedException {
        maintenance.awaitJobs();
    }

    /** Stops all use of the log, which is about to be closed and replaced. */
    void retire() {
        if (!offline) {
            offline = true;
            resign();
            followers.fail(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    void onDirectoryFailed() {
        goOffline(new IOException("the log directory has failed"));
    }

    void close() throws IOException {
        // An offline host has nothing waiting, and the shard thread may still be rejecting late messages for it.
        if (!offline) {
            failWrites(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        failCalls();
        openTransactions.clear();
        log.close();
    }

    /** Fails every write that waits for anything. */
    private void failWrites(Errors error) {
        appends.failAll(error);
        following.dropWaiting();
    }

    @Override
    public void markDirty() {
        if (!dirty) {
            dirty = true;
            thread.markDirty(this);
        }
    }

    /** Takes the shard offline. Its log can no longer be trusted, and will only be closed. */
    void goOffline(Exception e) {
        if (offline) {
            return;
        }
        offline = true;
        if (e instanceof RuntimeException unexpected && (defective || !(e instanceof UncheckedIOException))) {
            defective = true;
            log.distrust(unexpected);
            context.counters().defects().increment();
        }
        withdrawal.onFailed();
        LOG.error("event=shard_offline shard={}", shardId, e);
        if (replica.leads()) {
            resumption.onInterrupted(replica.leaderEpoch());
        }
        replica.resign();
        wakeups.stopLeading();
        followers.fail(Errors.KAFKA_STORAGE_ERROR);
        failWrites(Errors.KAFKA_STORAGE_ERROR);
        notifier.onRoleChanged();
    }
}
