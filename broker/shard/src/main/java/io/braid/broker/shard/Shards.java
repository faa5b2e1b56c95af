package io.braid.broker.shard;

import io.braid.broker.operator.ShardStatus;
import io.braid.broker.peer.Decider;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.PartitionBudget;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.TransactionJoins;
import io.braid.image.ClusterImage;
import io.braid.log.SharedLog;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.CompactionScan;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.ReadableRecords;
import io.braid.log.retention.RetentionPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The shards of this broker: the door for request handlers, and for whoever opens, looks after and closes them as a whole. Replication
 * has a door of its own, {@link #replication}.
 *
 * <p>Request handlers submit work here from any thread; each piece runs on the thread of its shard. The cluster image is
 * applied by one thread at a time ({@link #apply}): it opens logs, hands leadership to hosts and ends deleted topics.
 */
public final class Shards implements ShardLooks, AutoCloseable {
    private static final long LONGEST_QUIET_MS = 1000;

    private final LogDirectories directories;
    private final Following following;
    private final OfflineShards offline;
    private final OpenShards open;
    private final AssignedShards assigned;
    private final ShardReplication replication;
    private final PartitionBudget partitionBudget = new PartitionBudget();
    private volatile TransactionJoins transactions = Shards::withoutTransactions;

    /** @param proposer the way to the controllers; used on shard threads */
    public Shards(
            ReplicaConfig replicaConfig,
            LogDirectories directories,
            int shardThreads,
            InSyncProposer proposer,
            ShardEvents events) {
        this.directories = directories;
        int brokerId = replicaConfig.brokerId();
        this.following = new Following(brokerId);
        this.offline = new OfflineShards(brokerId, proposer);
        this.open = new OpenShards(
                replicaConfig, directories, shardThreads, proposer, following::acked, events, this::join);
        this.assigned = new AssignedShards(brokerId, directories, open, following, offline);
        this.replication = new ShardReplication(directories, open, assigned);
        open.start();
    }

    /** The limit on partitions with data, for all shards together. */
    public PartitionBudget partitionBudget() {
        return partitionBudget;
    }

    /** The shards as replication sees them. */
    public ShardReplication replication() {
        return replication;
    }

    OpenShards open() {
        return open;
    }

    private CompletableFuture<Joined> join(Join request) {
        return transactions.join(request);
    }

    /** This broker has no coordinator of transactions, and knows no other. */
    private static CompletableFuture<Joined> withoutTransactions(Join request) {
        return CompletableFuture.completedFuture(Joined.failed(Errors.INVALID_TXN_STATE));
    }

    // ---- life cycle

    /**
     * Opens and recovers every shard that has files here, several at a time. Blocks until all are open.
     *
     * @throws IOException one of them cannot be opened at all
     */
    public void recover() throws IOException {
        open.recover();
    }

    /**
     * Looks at the log directories and takes the shards of one that has failed offline; for one background thread, about every
     * second.
     */
    public void pollDirectories() {
        for (int id : directories.pollSpace()) {
            open.tell(id, (host, nowMs) -> host.onDirectoryFailed());
        }
        offline.tick(System.currentTimeMillis());
    }

    /** Who is told whom to follow; to be set before the first image is applied. */
    public void onFollowing(FollowListener listener) {
        following.listener(listener);
    }

    /** Whom shards ask before they take the first batch of a transaction; to be set before {@link #recover}. */
    public void onTransactions(TransactionJoins joins) {
        transactions = joins;
    }

    /** Follows a new cluster image. One caller at a time; opening a log may block it. */
    public void apply(ClusterImage image) {
        assigned.apply(image);
    }

    /** Ends the data of topics that are gone in every shard that has some of it, and the waits of those who fetch from them. */
    public void deleteTopics(Set<Uuid> topicIds) {
        open.tellAll((host, nowMs) -> host.onTopicsDeleted(topicIds, nowMs));
    }

    /** Stops the threads and closes every log cleanly. */
    @Override
    public void close() {
        assigned.stopWrites();
        open.close();
    }

    /**
     * Looks for data past its retention in every shard, in the background, and moves the log starts that are found. A call
     * while the last one is still at work in a shard skips that shard.
     */
    public void retain(RetentionPolicy policy) {
        open.tellAll((host, nowMs) -> host.deletions().retain(policy, nowMs));
    }

    /**
     * Asks a shard for a look for what is to be compacted, see {@link SharedLog#compactionScan}; false when the shard is not here.
     * Any thread.
     *
     * @param answer called once, on the shard's thread
     */
    public boolean compactionScan(int shardId, Consumer<Optional<CompactionScan>> answer) {
        return open.tell(shardId, (host, nowMs) -> answer.accept(host.compactionScan()));
    }

    /** Hands a shard what a look at it has done. Any thread. */
    public void onCompacted(int shardId, CompactionResult result) {
        ShardHost host = open.find(shardId);
        if (host != null) {
            host.thread().submitSurely(nowMs -> host.log().onCompacted(result));
        }
    }

    // ---- topics that are empty

    /**
     * For topics with partitions in a shard: where these end, added up, or -1 when one has records. As long as the sum stays the same, nothing
     * was written. Any thread; empty when the shard is not here.
     */
    public CompletableFuture<long[]> ends(int shardId, List<Uuid> topics) {
        CompletableFuture<long[]> answer = new CompletableFuture<>();
        boolean asked = open.tell(
                shardId,
                (host, nowMs) -> answer.complete(
                        host.offline()
                                ? new long[0]
                                : topics.stream()
                                        .mapToLong(topic ->
                                                ClosedTopics.ends(host.log().partitions(), topic))
                                        .toArray()));
        if (!asked) {
            answer.complete(new long[0]);
        }
        return answer;
    }

    /**
     * Has the leader of a shard take no more writes for a topic that is empty there, until {@link #openAgain}, or another leader of this shard or of
     * the decider's. Any thread.
     *
     * @param decider who deletes the topic or opens it again
     * @param due whether it has been empty for long enough, given what {@link #ends} says; called on the shard's thread
     * @return the leader's epoch, or -1 if the topic is not closed
     */
    public CompletableFuture<Integer> closeEmpty(
            int shardId, Uuid topic, Decider decider, LongPredicate due, Supplier<ClusterImage> image) {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        if (!open.tell(
                shardId, (host, nowMs) -> answer.complete(host.closed().close(topic, decider, due, image, nowMs)))) {
            answer.complete(-1);
        }
        return answer;
    }

    /** Undoes {@link #closeEmpty} of the same decider. False when the shard's queue is full. Any thread. */
    public boolean openAgain(int shardId, Uuid topic, Decider decider) {
        return open.find(shardId) == null
                || open.tell(shardId, (host, nowMs) -> host.closed().open(topic, decider, nowMs));
    }

    /** Opens what nobody decides about any more, and says whether anything is still closed; to be called now and then while there is. */
    public CompletableFuture<Boolean> sweepClosed(ClusterImage image) {
        List<CompletableFuture<Boolean>> left = new ArrayList<>();
        for (int id : ids()) {
            CompletableFuture<Boolean> one = new CompletableFuture<>();
            left.add(one);
            if (!open.tell(id, (host, nowMs) -> {
                host.closed().sweep(image, nowMs);
                one.complete(!host.closed().isEmpty());
            })) {
                one.complete(true);
            }
        }
        return CompletableFuture.allOf(left.toArray(CompletableFuture[]::new))
                .thenApply(done -> left.stream().anyMatch(CompletableFuture::join));
    }

    // ---- requests

    /** True when this broker takes writes for the shard in that leader epoch. Any thread. */
    public boolean acceptsWrites(int shardId, int leaderEpoch) {
        return assigned.acceptsWrites(shardId, leaderEpoch);
    }

    /** Appends the task's batches; its {@code onDone} runs once they have their answers. Any thread. */
    public void append(int shardId, AppendTask task) {
        ShardHost host = open.find(shardId);
        if (host == null) {
            refuse(task, Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (!host.thread().submit(nowMs -> host.append(task, nowMs))) {
            host.onAppendDropped();
            refuse(task, Errors.REQUEST_TIMED_OUT, "the shard's queue is full");
        }
    }

    /**
     * Has shards that this broker leads take no appends, which wait, until {@link #resume} or another leader, and at most for a second: who is
     * elected meanwhile finds that nobody has more than was committed. Any thread.
     *
     * @param maxWaitMs for what is under way
     * @return those that have everything committed
     */
    public CompletableFuture<List<Integer>> quiesce(List<Integer> shardIds, long maxWaitMs) {
        Queue<Integer> quiet = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] all = shardIds.stream()
                .map(id -> {
                    CompletableFuture<Boolean> one = new CompletableFuture<>();
                    if (!open.tell(id, (host, nowMs) -> host.quiesce(LONGEST_QUIET_MS, one::complete, nowMs))) {
                        one.complete(false);
                    }
                    return one.thenAccept(committed -> {
                        if (committed) {
                            quiet.add(id);
                        }
                    });
                })
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all)
                .completeOnTimeout(null, maxWaitMs, TimeUnit.MILLISECONDS)
                .thenApply(done -> List.copyOf(quiet));
    }

    /**
     * To be called every half a second or so while the controllers are out of reach: appends that nobody helps to commit are answered with
     * NETWORK_EXCEPTION, since another broker may lead those shards by now. They may still be committed, as after a time-out. Any thread.
     */
    public void onCutOff() {
        open.tellAll((host, nowMs) -> host.onCutOff());
    }

    /** Has shards take appends again. Any thread. */
    public void resume(List<Integer> shardIds) {
        shardIds.forEach(id -> open.tell(id, (host, nowMs) -> host.resume(nowMs)));
    }

    /**
     * Looks at partitions of one shard on its thread, then runs {@code onDone} there. Any thread.
     *
     * @param look given the host's partitions; not run when the shard is not here or its queue is full
     */
    @Override
    public void look(int shardId, ShardLook look, Runnable onDone) {
        ShardHost host = open.find(shardId);
        boolean submitted = host != null
                && host.thread().submit(nowMs -> {
                    try {
                        look.at(host.reads(), host.reads());
                    } finally {
                        onDone.run();
                    }
                });
        if (!submitted) {
            onDone.run();
        }
    }

    /**
     * As {@link #look}, for a look at a few partitions: if the shard's thread is idle, the caller looks in its place, and {@code onDone} has run
     * when this returns. Any thread.
     */
    @Override
    public void glance(int shardId, ShardLook look, Runnable onDone) {
        ShardHost host = open.find(shardId);
        if (host != null && host.thread().runHere(() -> look.at(host.reads(), host.reads()))) {
            onDone.run();
        } else {
            look(shardId, look, onDone);
        }
    }

    /** Moves a partition's log start (DeleteRecords, retention); -1 means the high watermark. Any thread. */
    public void moveLogStart(int shardId, Uuid topicId, int partition, long newLogStart, LogStartAnswer answer) {
        boolean submitted = open.tell(shardId, (host, nowMs) -> host.deletions()
                .moveLogStart(topicId, partition, newLogStart, nowMs, answer));
        if (!submitted) {
            answer.answer(Errors.NOT_LEADER_OR_FOLLOWER, -1);
        }
    }

    // ---- inspection

    /** Reads the shard's log on its thread; false when the shard is not here. Any thread. */
    public boolean inspect(int shardId, Consumer<SharedLog> inspection) {
        return open.tell(shardId, (host, nowMs) -> inspection.accept(host.log()));
    }

    /**
     * Runs a task on the shard's thread, with the time in ms, behind everything submitted before; false when the shard is not
     * here or its queue is full. Any thread.
     */
    public boolean run(int shardId, LongConsumer task) {
        return open.tell(shardId, (host, nowMs) -> task.accept(nowMs));
    }

    /**
     * Runs a task on the thread that the shard has or had here, whether it is here or not, unless the threads have ended. Not on another shard's
     * thread; blocks while its queue is full.
     */
    public void runSurely(int shardId, LongConsumer task) {
        open.threadOf(shardId).submitSurely(task::accept);
    }

    /**
     * What is here of every shard, by id; a shard whose queue is full is left out. Any thread; completes on a shard's thread,
     * or at once.
     */
    public CompletableFuture<List<ShardStatus>> statuses() {
        List<CompletableFuture<Optional<ShardStatus>>> asked = new ArrayList<>();
        for (int id : ids()) {
            CompletableFuture<Optional<ShardStatus>> one = new CompletableFuture<>();
            if (!open.tell(id, (host, nowMs) -> one.complete(Optional.of(host.status())))) {
                one.complete(Optional.empty());
            }
            asked.add(one);
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        asked.stream().flatMap(one -> one.join().stream()).toList());
    }

    /** Ids of the shards whose logs are open. Any thread. */
    public List<Integer> ids() {
        return open.ids();
    }

    /** How many threads run the shards. */
    public int threadCount() {
        return open.threadCount();
    }

    /** Messages that wait for one of the threads. Any thread. */
    public int queueDepth(int thread) {
        return open.queueDepth(thread);
    }

    /** Forces that wait. Any thread. */
    public int flushQueueDepth() {
        return open.flushQueueDepth();
    }

    /** Waits until every message submitted so far has run; for tests and shutdown. */
    public void drain() throws InterruptedException {
        open.drain();
    }

    /** Runs {@code sum} over every open log on its own thread and hands the total to {@code done}. Any thread. */
    public void total(ToLongFunction<SharedLog> sum, LongConsumer done) {
        fold(sum, Long::sum, done);
    }

    /** Runs {@code value} over every open log on its own thread, and hands what the values come to, from 0, to {@code done}. Any thread. */
    public void fold(ToLongFunction<SharedLog> value, LongBinaryOperator fold, LongConsumer done) {
        List<ShardHost> all = open.all();
        var left = new java.util.concurrent.atomic.AtomicInteger(all.size());
        var total = new java.util.concurrent.atomic.AtomicLong();
        if (all.isEmpty()) {
            done.accept(0);
        }
        for (ShardHost host : all) {
            host.thread().submit(nowMs -> {
                total.accumulateAndGet(value.applyAsLong(host.log()), fold);
                if (left.decrementAndGet() == 0) {
                    done.accept(total.get());
                }
            });
        }
    }

    /** Takes snapshots of partitions on the shard thread. */
    @FunctionalInterface
    public interface ShardLook {
        void at(Snapshots snapshots, InterestRemoval removal);
    }

    /** The state of partitions. */
    public interface Snapshots {
        /** As the leader knows it; an error when this broker does not lead the shard. */
        PartitionSnapshot of(Uuid topicId, int partition, int clientLeaderEpoch, FetchInterest interest);

        /** As the leader or a follower knows it (KIP-392). With {@code interest} the fetcher stays registered for news. */
        PartitionSnapshot readable(Uuid topicId, int partition, int clientLeaderEpoch, FetchInterest interest);

        /**
         * All of the shard's log as its leader knows it. With {@code interest} the fetcher stays registered for whatever is committed.
         *
         * @param topicId of the view that shows it
         * @param fromOffset of the log; nothing before it will be read
         * @param reading makes what is to be read of it
         */
        PartitionSnapshot whole(
                Uuid topicId,
                int clientLeaderEpoch,
                long fromOffset,
                Function<WholeLog, ReadableRecords> reading,
                FetchInterest interest);

        /** All partitions of the shard that an open transaction holds up. */
        List<HeldPartition> held();

        /** Who has written to a partition; empty while nobody has. */
        Optional<PartitionProducers> producers(Uuid topicId, int partition);
    }

    /** Forgets a fetcher's interest. */
    @FunctionalInterface
    public interface InterestRemoval {
        void remove(Uuid topicId, int partition, FetchInterest interest);
    }

    /** Hears the outcome of moving a log start: the new one, or why not. Called on any thread. */
    @FunctionalInterface
    public interface LogStartAnswer {
        void answer(Errors error, long logStartOffset);
    }

    // ---- helpers

    private static void refuse(AppendTask task, Errors error, String message) {
        task.appends().forEach(a -> a.fail(error, message));
        task.onDone().run();
    }
}
