package io.braid.broker.shard;

import io.braid.broker.handler.Futures;
import io.braid.broker.operator.ShardStatus;
import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.ShardCall.Delivery;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.component.InSyncProposer;
import io.braid.broker.shard.component.ShardEvents;
import io.braid.broker.shard.component.ShardMessage;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.directory.MissedErasures;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.InterestRemoval;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.shard.retention.LogStartCallback;
import io.braid.image.ClusterImage;
import io.braid.image.placement.Location;
import io.braid.log.LogScrub;
import io.braid.log.SharedLog;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.CompactionScan;
import io.braid.log.keys.KeyIndex;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.remote.RemoteScans;
import io.braid.log.retention.RetentionHolds;
import io.braid.log.retention.RetentionPolicy;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The shards of this broker. This is the entry point for request handlers and for the code that opens, maintains and
 * closes the shards. Replication uses a separate interface, {@link #replication}.
 *
 * <p>Handlers submit work from any thread, and it runs on the thread of its shard. Every future that this class returns
 * completes, even if the shard is <em>unavailable</em>; see {@link ShardCall}. One thread at a time applies the
 * metadata image ({@link #apply}), which opens logs, assigns leadership to hosts and removes deleted topics.
 */
public final class Shards implements ShardAccess, AutoCloseable {
    /** The limits of a request that an event loop may append itself. */
    private static final int MAX_INLINE_BATCHES = 128;

    private static final int MAX_INLINE_BYTES = 64 << 10;

    private static final long MAX_QUIESCE_MS = 1000;

    /** The number of partitions of one request that a shard handles per poll, in about half a millisecond. */
    private static final int READ_SLICE = 1024;

    private final NodeRuntime runtime;
    private final LogDirectories directories;

    private final OfflineShards offline;
    private final OpenShards open;
    private final AssignedShards assigned;
    private final ShardReplication replication;
    private final ShardRebuilds rebuilds;
    private final RemoteScans remoteScans;
    private final Map<Integer, CompletableFuture<Optional<ShardStatus>>> pendingStatuses = new ConcurrentHashMap<>();
    private volatile ShardServices services;

    /**
     * Creates the shards and starts their threads.
     *
     * @param proposer submits ISR changes to the controllers; called on shard threads
     */
    public Shards(
            NodeRuntime runtime,
            ReplicaConfig replicaConfig,
            LogDirectories directories,
            int shardThreads,
            InSyncProposer proposer,
            ShardEvents events) {
        this.runtime = runtime;
        this.remoteScans = new RemoteScans(runtime);
        this.directories = directories;
        int brokerId = replicaConfig.brokerId();

        this.offline = new OfflineShards(runtime, brokerId, proposer);
        this.open = new OpenShards(runtime, replicaConfig, directories, shardThreads, proposer, events, () -> services);
        this.assigned = new AssignedShards(brokerId, directories, open, () -> services.following(), offline);
        this.replication = new ShardReplication(runtime, directories, open, assigned);
        this.rebuilds = new ShardRebuilds(runtime, open, assigned);
        open.start();
    }

    public ErasureIndex erasures() {
        return open().context().erasures();
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public RemoteScans remoteScans() {
        return remoteScans;
    }

    /** Returns the limit on open transactions, across all shards. */
    public OpenTransactionLimit transactionLimit() {
        return open.context().transactionLimit();
    }

    public ExpiryKeys expiryKeys() {
        return open.expiryKeys();
    }

    public StateCounters counters() {
        return open.context().counters();
    }

    /** Returns the replication interface. */
    public ShardReplication replication() {
        return replication;
    }

    MissedErasures missedErasures() {
        return assigned.missedErasures();
    }

    OpenShards open() {
        return open;
    }

    /**
     * Opens and recovers all shards on disk, up to {@code threads} at a time. Blocks. A shard that cannot read the
     * object store stays offline, and {@link #pollDirectories} starts to retry it.
     *
     * @throws IOException if a shard cannot be opened for another reason
     */
    public void recover(ShardServices services, int threads) throws IOException {
        this.services = services;
        open.recover(threads, assigned::defer);
    }

    /** Returns the number of shards that are offline until a background recovery succeeds. Any thread. */
    public int recovering() {
        return assigned.suspendedCount();
    }

    /**
     * Checks the log directories, takes the shards of failed ones offline, and starts the due
     * {@link ShardRebuilds}. One background thread calls this about once per second.
     */
    public void pollDirectories() {
        for (int id : directories.pollSpace()) {
            open.submitControl(id, (host, nowMs) -> host.onDirectoryFailed());
        }
        offline.tick(runtime.wallMs());
        rebuilds.poll();
    }

    /** Runs a step on a shard's moves, unless the shard is not on this broker or its queue is full. Any thread. */
    public void moves(int shardId, ObjLongConsumer<ShardMoves> step) {
        open.submit(shardId, (host, nowMs) -> step.accept(host.moves(), nowMs));
    }

    /** Handles a move's request from the leader of another shard. Any thread. */
    public CompletableFuture<MoveResponse> serve(MoveRequest request) {
        return open.call(
                request.location().shardId(),
                new MoveResponse(Errors.NOT_LEADER_OR_FOLLOWER),
                (host, respond, nowMs) -> host.moves().handle(request, respond, nowMs));
    }

    /** Applies a new metadata image. Calls must not overlap, and may block while a log is opened. */
    public void apply(ClusterImage image) {
        assigned.apply(image);
    }

    /** Removes the data of deleted topics from a shard, if it is on this broker, and wakes the fetches that wait for them. */
    public void deleteTopics(int shardId, Set<Uuid> topicIds) {
        open.submitControl(shardId, (host, nowMs) -> host.onTopicsDeleted(topicIds, nowMs));
    }

    /** Wakes the fetches that wait at the former home of a partition. */
    public void onMovedAway(Uuid topicId, Location home) {
        ShardHost host = open.find(home.shardId());
        if (host != null) {
            host.submit(nowMs -> host.reads().onMovedAway(topicId, home.storedAs()));
        }
    }

    /** Stops the threads and closes every log cleanly. */
    @Override
    public void close() {
        rebuilds.close();
        assigned.stopWrites();
        open.close();
    }

    /**
     * Scans some shards for expired data in the background and moves the log start offsets. Skips shards in which the
     * previous scan is still running.
     *
     * @param selected tests the id of a shard
     */
    public void retain(RetentionPolicy policy, IntPredicate selected, IntFunction<RetentionHolds> holds) {
        open.submitToAll((host, nowMs) -> {
            if (selected.test(host.shardId())) {
                host.deletions().retain(policy.with(holds.apply(host.shardId())), nowMs);
                host.log().archive().policy(policy);
            }
        });
    }

    /** See {@link SharedLog#compactionScan}. The result is also empty if the shard is unavailable. Any thread. */
    public CompletableFuture<Optional<CompactionScan>> compactionScan(int shardId) {
        return open.query(shardId, ShardHost::compactionScan);
    }

    /** Selects the topics that have a key index. Call this before the shards serve reads. */
    public void keyPolicy(KeyIndexPolicy policy) {
        open.keyPolicy(policy);
    }

    /** Returns a shard's scrub, or empty if the shard is not on this broker. Any thread. */
    public Optional<LogScrub> scrub(int shardId) {
        return Optional.ofNullable(open.find(shardId)).map(host -> host.log().scrub());
    }

    @Override
    public boolean isBeyondRepair(int shardId) {
        ShardHost host = open.find(shardId);
        return host != null && host.log().damage().isBeyondRepair();
    }

    /** Returns a shard's key index, or empty if the shard is not on this broker. Any thread. */
    public Optional<KeyIndex> keyIndex(int shardId) {
        return Optional.ofNullable(open.find(shardId)).map(host -> host.log().keyIndex());
    }

    /**
     * Takes a snapshot for the background work of a key index, without waking an idle shard thread. The result is empty if
     * the shard is absent or offline, or its queue is full. Any thread.
     */
    public CompletableFuture<Optional<KeySnapshot>> keySnapshot(int shardId, boolean forMaintenance) {
        return open.query(
                shardId,
                Delivery.INLINE,
                Optional.empty(),
                host -> host.offline()
                        ? Optional.empty()
                        : Optional.of(host.reads().keys(forMaintenance)));
    }

    /** Passes the result of a compaction to its shard. Any thread. */
    public void onCompacted(int shardId, CompactionResult result) {
        ShardHost host = open.find(shardId);
        if (host != null) {
            host.submit(nowMs -> host.log().onCompacted(result));
        }
    }

    /**
     * Returns, for each topic, the sum of the end offsets of its partitions in the shard, or -1 if one of them has
     * records. An unchanged sum means that nothing was written. The result is empty if the shard is not on this broker.
     * Any thread.
     */
    public CompletableFuture<long[]> ends(int shardId, List<Uuid> topics) {
        return open.call(
                shardId, new long[0], (host, respond, nowMs) -> host.closed().ends(topics, respond, nowMs));
    }

    /**
     * Makes the leader of a shard reject writes for a topic that is empty there, until {@link #reopen} is called or
     * the leader of this shard or of the deletion owner's shard changes. Any thread.
     *
     * @param decider the owner of the deletion, which deletes or reopens the topic
     * @param due tests, given the result of {@link #ends}, whether the topic has been empty for long enough; called
     *     on the shard thread
     * @return the leader epoch, or -1 if the topic was not closed
     */
    public CompletableFuture<Integer> closeEmpty(
            int shardId, Uuid topic, DeletionOwner decider, LongPredicate due, Supplier<ClusterImage> image) {
        return open.call(
                shardId,
                -1,
                (host, respond, nowMs) -> respond.accept(host.closed().close(topic, decider, due, image, nowMs)));
    }

    /** Undoes a {@link #closeEmpty} by the same owner. The result is false if the caller must retry. Any thread. */
    public CompletableFuture<Boolean> reopen(int shardId, Uuid topic, DeletionOwner decider) {
        return open.call(shardId, !open.contains(shardId), (host, respond, nowMs) -> {
            host.closed().open(topic, decider, nowMs);
            respond.accept(true);
        });
    }

    /**
     * Reopens the topics whose deletion attempts have ended, and returns whether any topic is still closed. Must be
     * called periodically until none is.
     */
    public CompletableFuture<Boolean> sweepClosed(ClusterImage image) {
        ShardCall.Work<Boolean> sweep = (host, respond, nowMs) -> {
            host.closed().sweep(image, nowMs);
            respond.accept(!host.closed().isEmpty());
        };
        return inEachShard(id -> open.call(id, true, sweep)).thenApply(left -> left.contains(true));
    }

    private <T> CompletableFuture<List<T>> inEachShard(Function<Integer, CompletableFuture<T>> call) {
        return Futures.all(ids().stream().map(call).toList());
    }

    /** Returns whether this broker accepts writes for the shard in that leader epoch. Any thread. */
    public boolean acceptsWrites(int shardId, int leaderEpoch) {
        return assigned.acceptsWrites(shardId, leaderEpoch);
    }

    /** Appends a client's batches, and runs the task's {@code onDone} once they all have results. Any thread. */
    public void append(int shardId, AppendTask task) {
        ShardThread thread =
                enqueue(shardId, task, (host, nowMs) -> host.appends().add(task, nowMs));
        if (thread != null) {
            thread.wake();
        }
    }

    /**
     * Like {@link #append(int, AppendTask)} for a task per shard id. The calling event loop appends a small request itself
     * to shards whose threads are idle, and wakes each other thread only once.
     */
    public void append(Map<Integer, AppendTask> tasks) {
        boolean small = isSmall(tasks.values());
        List<ShardThread> toWake = new ArrayList<>();
        Handoffs handoffs = new Handoffs();
        tasks.forEach((shardId, task) -> {
            if (small && tryAppendInline(shardId, task, handoffs)) {
                return;
            }
            ShardThread thread =
                    enqueue(shardId, task, (host, nowMs) -> host.appends().add(task, nowMs));
            if (thread != null && !toWake.contains(thread)) {
                toWake.add(thread);
            }
        });
        toWake.forEach(ShardThread::wake);
        handoffs.submit();
    }

    private static boolean isSmall(Collection<AppendTask> tasks) {
        int batches = 0;
        long bytes = 0;
        for (AppendTask task : tasks) {
            batches += task.appends().size();
            bytes += task.sizeBytes();
        }
        return batches <= MAX_INLINE_BATCHES && bytes <= MAX_INLINE_BYTES;
    }

    private boolean tryAppendInline(int shardId, AppendTask task, Handoffs handoffs) {
        ShardHost host = open.find(shardId);
        return host != null && host.thread().writeHere(nowMs -> host.tryAppendInline(task, nowMs), handoffs);
    }

    /** Like {@link #append(int, AppendTask)} for a coordinator, whose appends keep their order with its reads. */
    public void appendInternal(int shardId, AppendTask task) {
        ShardThread thread =
                enqueue(shardId, task, (host, nowMs) -> host.appends().addInternal(task, nowMs));
        if (thread != null) {
            thread.wake();
        }
    }

    /** Returns the thread that the caller must wake, or null after rejecting the task. */
    private ShardThread enqueue(int shardId, AppendTask task, OpenShards.HostAction append) {
        ShardHost host = open.find(shardId);
        if (host == null) {
            reject(task, Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (host.thread().enqueue(nowMs -> host.append(task, append, nowMs))) {
            return host.thread();
        } else {
            host.appends().onAppendDropped();
            reject(task, Errors.REQUEST_TIMED_OUT, "the shard's queue is full");
        }
        return null;
    }

    /**
     * Holds appends to shards that this broker leads until {@link #resume} or a leader change, for at most one second.
     * A leader that is elected meanwhile finds no replica with uncommitted entries. Any thread.
     *
     * @param maxWaitMs the maximum time to wait for appends in flight
     * @return the shards whose logs are fully committed
     */
    public CompletableFuture<List<Integer>> quiesce(List<Integer> shardIds, long maxWaitMs) {
        Queue<Integer> quiet = new ConcurrentLinkedQueue<>();
        ShardCall.Work<Boolean> pause =
                (host, respond, nowMs) -> host.appends().quiesce(MAX_QUIESCE_MS, respond, nowMs);
        List<CompletableFuture<Boolean>> all = shardIds.stream()
                .map(id -> open.call(id, false, pause).thenApply(committed -> committed && quiet.add(id)))
                .toList();
        return runtime.completeOnTimeout(Futures.all(all), null, maxWaitMs).thenApply(done -> List.copyOf(quiet));
    }

    /** Returns whether the followers confirm, within the given time, that this broker still leads a shard. Any thread. */
    public CompletableFuture<Boolean> confirmLeader(int shardId, long maxWaitMs) {
        ShardCall.Work<Boolean> confirm =
                (host, respond, nowMs) -> host.appends().confirmLeader(nowMs + maxWaitMs, respond, nowMs);
        return runtime.completeOnTimeout(open.call(shardId, false, confirm), false, maxWaitMs);
    }

    /**
     * Called about twice per second while the controllers are unreachable. Appends that no follower acknowledges fail
     * with NETWORK_EXCEPTION, because another broker may already lead those shards. As after a timeout, they may still
     * be committed. Any thread.
     */
    public void onCutOff() {
        open.submitToAll((host, nowMs) -> host.appends().onCutOff());
    }

    /** Resumes appends to the shards. Any thread. */
    public void resume(List<Integer> shardIds) {
        shardIds.forEach(
                id -> open.submitControl(id, (host, nowMs) -> host.appends().resume(nowMs)));
    }

    /**
     * Reads the partition state of one shard on its thread, then runs {@code onDone} there. Any thread.
     *
     * @param look receives the host's partitions; does not run if the shard is not on this broker or its queue is
     *     full
     */
    @Override
    public void read(int shardId, ShardRead look, Runnable onDone) {
        ShardHost host = open.find(shardId);
        boolean submitted = host != null
                && host.thread().submit(nowMs -> {
                    try {
                        host.read(look);
                    } finally {
                        onDone.run();
                    }
                });
        if (!submitted) {
            onDone.run();
        }
    }

    @Override
    public <T> void readInSlices(int shardId, List<T> items, Function<List<T>, ShardRead> look, Runnable onDone) {
        inSlices(shardId, items, look, onDone, ShardThread::submit);
    }

    @Override
    public <T> void unregister(int shardId, List<T> items, Function<List<T>, ShardRead> removal, Runnable onDone) {
        inSlices(shardId, items, removal, onDone, ShardThread::submitControl);
    }

    private <T> void inSlices(
            int shardId,
            List<T> items,
            Function<List<T>, ShardRead> look,
            Runnable onDone,
            BiPredicate<ShardThread, ShardMessage> submit) {
        ShardHost host = open.find(shardId);
        boolean last = items.size() <= READ_SLICE;
        boolean submitted = host != null
                && submit.test(host.thread(), nowMs -> {
                    try {
                        host.read(look.apply(last ? items : items.subList(0, READ_SLICE)));
                    } finally {
                        if (last) {
                            onDone.run();
                        } else {
                            host.thread().endPoll();
                            inSlices(shardId, items.subList(READ_SLICE, items.size()), look, onDone, submit);
                        }
                    }
                });
        if (!submitted) {
            onDone.run();
        }
    }

    /** Like {@link #run}, but ends the current poll, so that staged batches are appended first. Shard thread. */
    public boolean runInNextPoll(int shardId, LongConsumer task) {
        ShardHost host = open.find(shardId);
        if (host != null) {
            host.thread().endPoll();
        }
        return run(shardId, task);
    }

    /**
     * Like {@link #read}, for a small number of partitions. If the shard thread is idle, the read runs on the calling
     * thread, and {@code onDone} has run when this method returns. Any thread.
     */
    @Override
    public void readInline(int shardId, ShardRead look, Runnable onDone) {
        ShardHost host = open.find(shardId);
        if (host != null && host.thread().runHere(() -> host.read(look))) {
            onDone.run();
        } else {
            read(shardId, look, onDone);
        }
    }

    /** Moves a partition's log start offset; -1 means the high watermark. Any thread. */
    public void moveLogStart(int shardId, Uuid topicId, int partition, long newLogStart, LogStartCallback response) {
        record Result(Errors error, long logStart) {}
        open.call(
                shardId,
                new Result(Errors.NOT_LEADER_OR_FOLLOWER, -1),
                result -> response.onComplete(result.error(), result.logStart()),
                (host, respond, nowMs) -> {
                    LogStartCallback moved = (error, logStart) -> respond.accept(new Result(error, logStart));
                    host.deletions().moveLogStart(topicId, partition, newLogStart, nowMs, moved);
                });
    }

    /** Reads the shard's log on its thread. The result is empty if the shard is unavailable. Any thread. */
    public <T> CompletableFuture<Optional<T>> inspect(int shardId, Function<SharedLog, T> read) {
        return open.query(shardId, host -> Optional.of(read.apply(host.log())));
    }

    /**
     * Runs a task on the shard's thread, after all previously submitted work, and passes it the time in milliseconds.
     * Returns false if the shard is not on this broker or its queue is full. Any thread.
     */
    public boolean run(int shardId, LongConsumer task) {
        return open.submit(shardId, (host, nowMs) -> task.accept(nowMs));
    }

    /**
     * Runs a coordinator's short task and its small append on the calling thread, if the shard thread is idle. Any thread.
     *
     * @return false if the task did not run, and must be passed to {@link #run}
     */
    public boolean runHere(int shardId, LongConsumer task) {
        ShardHost host = open.find(shardId);
        OpenShards.HostAction action = (same, nowMs) -> task.accept(nowMs);
        return host != null
                && host.thread()
                        .writeHere(nowMs -> host.runHere(atMs -> host.run(action, atMs), MAX_INLINE_BYTES, nowMs));
    }

    /**
     * Runs a task on the shard's thread even if the shard is not on this broker, unless the threads have stopped.
     * Blocks while the queue is full, and must not be called on another shard thread.
     */
    public void runBlocking(int shardId, LongConsumer task) {
        ShardHost host = open.find(shardId);
        if (host == null) {
            open.threadOf(shardId).submitBlocking(task::accept);
        } else {
            host.submit(task);
        }
    }

    /**
     * Returns the status of every open shard, sorted by id. Any thread; the future
     * completes on a shard thread or immediately.
     */
    public CompletableFuture<List<ShardStatus>> statuses() {
        return inEachShard(this::status)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Waits if the shard's queue is full. Concurrent callers share one message, because control messages have no limit. */
    private CompletableFuture<Optional<ShardStatus>> status(int shardId) {
        CompletableFuture<Optional<ShardStatus>> result = new CompletableFuture<>();
        CompletableFuture<Optional<ShardStatus>> pending = pendingStatuses.putIfAbsent(shardId, result);
        if (pending != null) {
            return pending;
        }
        ShardCall<Optional<ShardStatus>> call = new ShardCall<>(Optional.empty(), status -> {
            pendingStatuses.remove(shardId);
            result.complete(status);
        });
        call.submit(
                open.find(shardId),
                Delivery.CONTROL,
                (host, respond, nowMs) -> respond.accept(Optional.of(host.status(replication.problem(host)))));
        return result;
    }

    /** Returns the ids of the shards whose logs are open. Any thread. */
    public List<Integer> ids() {
        return open.ids();
    }

    /** Returns the number of shard threads. */
    public int threadCount() {
        return open.threadCount();
    }

    /** Returns the number of queued messages for one thread. Any thread. */
    public int queueDepth(int thread) {
        return open.queueDepth(thread);
    }

    /** Waits until every message submitted so far has run. Must not be called on a shard thread. */
    public void drain() throws InterruptedException {
        open.drain();
    }

    /**
     * Applies {@code value} to every open log on its shard thread, and folds the results starting from 0. A full queue
     * only delays the result, so a periodic caller must wait for it. Any thread.
     */
    public CompletableFuture<Long> fold(ToLongFunction<SharedLog> value, BinaryOperator<Long> fold) {
        return inEachShard(id -> open.query(id, Delivery.CONTROL, 0L, host -> value.applyAsLong(host.log())))
                .thenApply(all -> all.stream().reduce(0L, fold));
    }

    /** Takes snapshots of partitions on the shard thread. */
    @FunctionalInterface
    public interface ShardRead {
        void run(ShardSnapshots snapshots, InterestRemoval removal);
    }

    private static void reject(AppendTask task, Errors error, String message) {
        task.fail(error, message);
        task.onDone().run();
    }
}
