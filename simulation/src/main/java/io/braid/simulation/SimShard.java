package io.braid.simulation;

import io.braid.broker.shard.AppendTask;
import io.braid.broker.shard.CopiedPartitions;
import io.braid.broker.shard.InSyncWithdrawal;
import io.braid.broker.shard.ShardMoves;
import io.braid.broker.shard.SimulatedDeletions;
import io.braid.broker.shard.TransactionParticipant;
import io.braid.broker.shard.replica.CommitListener;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.log.config.FlushMode;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.protocol.records.FetchedRecords;
import io.braid.simulation.ClientMessages.Aborted;
import io.braid.simulation.ClientMessages.Fetch;
import io.braid.simulation.ClientMessages.Fetched;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Produced;
import io.braid.simulation.ClientMessages.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * One shard in a broker process. Runs the production {@link ShardReplica} on a {@link SimStore}, and models the code
 * around it: acknowledgments that wait for the commit, follower long polls, fsyncs and ISR proposals.
 */
final class SimShard implements TransactionParticipant.Host {
    private static final long LAG_MS = 1_500;
    private static final long POLL_MS = 700;
    private static final long REQUEST_MS = 2_500;
    private static final int MAX_ENTRIES = 24;

    /** A leader's response to a follower's fetch. The simulation carries the entries separately. */
    record Response(FetchResult response, List<LogEntry> entries) {}

    /** @param onResult receives NONE when the entries below the LSN are committed */
    private record Waiting(long lsn, Consumer<Errors> onResult) {}

    private record Poll(ReplicaFetch fetch, Consumer<Response> onResponse) {}

    private final SimCluster cluster;
    private final SimBroker broker;
    private final int shardId;
    private final SimStore store;
    private final ShardReplica replica;
    private final InSyncWithdrawal withdrawal;
    private final TransactionParticipant participation;
    private final SimulatedDeletions deletions;
    private final CopiedPartitions copies;
    private final Optional<SimArchive> archive;
    private final Optional<ShardMoves> moves;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Poll> polls = new ArrayList<>();
    /** The last commit LSN sent to each follower. */
    private final Map<Integer, Long> sentCommitLsns = new HashMap<>();

    private long seenCommit;
    private ShardAssignment newest;
    private int leadingEpoch = -1;
    private boolean forcing;
    private boolean closed;

    SimShard(SimCluster cluster, SimBroker broker, int shardId, ShardDisk disk) {
        this.cluster = cluster;
        this.broker = broker;
        this.shardId = shardId;
        this.store = new SimStore(disk, cluster.bugs, cluster.tally);
        this.replica = new ShardReplica(
                shardId, new ReplicaConfig(broker.id(), cluster.settings.flush(), LAG_MS), store, CommitListener.NONE);
        this.withdrawal =
                new InSyncWithdrawal(broker.id(), disk.corrupted() && !cluster.bugs.is(Bug.LEAD_WITHOUT_LOST_ENTRIES));
        this.participation = new TransactionParticipant(
                this, store, replica, broker.transactions().joins());
        this.deletions = new SimulatedDeletions(
                this,
                store,
                replica,
                leaderEpoch ->
                        cluster.workload(RetentionWorkload.class).orElseThrow().scan(List.copyOf(store.entries())),
                broker::inBackground);
        this.copies = new CopiedPartitions(this, store, replica);
        this.archive = cluster.workload(ArchiveWorkload.class)
                .map(workload -> new SimArchive(cluster, workload, broker, this));
        this.moves = cluster.workload(MoveWorkload.class)
                .map(workload -> workload.on(broker).open(this));
        this.seenCommit = replica.commitLsn();
    }

    @Override
    public int shardId() {
        return shardId;
    }

    SimStore store() {
        return store;
    }

    /** Returns the latest assignment, or null before the first. */
    ShardAssignment assignment() {
        return newest;
    }

    /** Gives the replica an assignment that does not come from a metadata image. */
    void pretend(ShardAssignment assignment) {
        storage(() -> replica.assign(assignment, broker.clock.wallMs()));
    }

    ShardReplica replica() {
        return replica;
    }

    SimulatedDeletions deletions() {
        return deletions;
    }

    Optional<ShardMoves> moves() {
        return moves;
    }

    SimArchive archive() {
        return archive.orElseThrow();
    }

    /** Appends an entry that concerns no partition. */
    void appendAlone(Consumer<EntryBatch> entry) {
        storage(() -> replica.appendAlone(entry, broker.clock.wallMs()));
        onControlEntry();
    }

    CopiedPartitions copies() {
        return copies;
    }

    void assign(ClusterImage image, ShardImage shard) {
        assign(ShardAssignment.of(image, shard));
        if (replica.leads() && replica.leaderEpoch() != leadingEpoch) {
            leadingEpoch = replica.leaderEpoch();
            cluster.trace.log("shard %d: broker %d leads epoch=%d", shardId, broker.id(), leadingEpoch);
            cluster.tally.count("epochs started");
            cluster.oracle.shard(shardId).onLeading(broker, leadingEpoch);
            deletions.deleteTopicsMissingIn(image);
        } else if (!replica.leads()) {
            leadingEpoch = -1;
            failWaiting();
        }
        afterChange();
        completePolls(true);
    }

    private void assign(ShardAssignment assignment) {
        newest = assignment;
        withdrawal.onImage(assignment);
        if (!assignment.inSync().contains(broker.id())) {
            store.disk().onLeftInSync();
        }
        if (assignment.leader() == broker.id() && withdrawal.refusesToLead()) {
            cluster.tally.count("leaderships declined");
            replica.resign();
            return;
        }
        storage(() -> replica.assign(assignment, broker.clock.wallMs()));
    }

    private void failWaiting() {
        List<Waiting> all = new ArrayList<>(waiting);
        waiting.clear();
        all.forEach(each -> each.onResult().accept(Errors.NOT_LEADER_OR_FOLLOWER));
        participation.onLeadLost(Errors.NOT_LEADER_OR_FOLLOWER);
        moves.ifPresent(mover -> mover.onLeadLost(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /** Closes the replica before its log is replaced or dropped. */
    void close() {
        replica.resign();
        failWaiting();
        closed = true;
    }

    Route route() {
        return broker.route(shardId);
    }

    void produce(Produce request, Consumer<Produced> response) {

        PartitionAppend append = new PartitionAppend(
                request.partition().topicId(),
                stored(request.partition()).index(),
                SimBatches.copy(request.batch()),
                cluster.settings.minInSync(),
                -1);
        request.expectedOffset().ifPresent(append::onlyAt);
        append.fencedBy(MetadataFence.of(broker.session().image(), shardId, broker.session()::image));
        AppendTask task = new AppendTask(
                List.of(append),
                true,
                broker.clock.wallMs() + REQUEST_MS,
                request.writer(),
                () -> response.accept(
                        append.error() == Errors.NONE
                                ? new Produced(Errors.NONE, append.baseOffset(), Route.UNKNOWN)
                                : new Produced(append.error(), append.end(), route())));
        append(task, broker.clock.wallMs());
    }

    /** Appends a task once its partition's handover has ended and the shard has joined its transaction. */
    void append(AppendTask task, long nowMs) {
        if (moves.isPresent()
                && !cluster.bugs.is(Bug.MOVE_WITHOUT_PAUSE)
                && moves.get().holds(task, nowMs)) {
            cluster.tally.count("appends held for a move");
        } else if (leaderEpoch() >= 0 && task.writer().isPresent()) {
            participation.add(task);
        } else {
            take(task);
        }
    }

    /** Appends the task's only batch. The task of a handover has none. */
    @Override
    public void take(AppendTask task) {
        if (task.appends().isEmpty()) {
            task.onDone().run();
            return;
        }
        PartitionAppend append = task.appends().get(0);
        storage(() -> replica.append(deletions.admit(task.appends()), broker.clock.wallMs()));
        if (append.ackLsn() < 0 || !task.waitForCommit()) {
            task.onDone().run();
        } else {
            waiting.add(new Waiting(append.ackLsn(), error -> {
                if (error == Errors.NONE) {
                    replica.complete(append);
                } else {
                    append.fail(error, null);
                }
                task.onDone().run();
            }));
        }
        afterChange();
    }

    TransactionParticipant participation() {
        return participation;
    }

    @Override
    public int leaderEpoch() {
        return replica.leads() ? replica.leaderEpoch() : -1;
    }

    @Override
    public boolean offline() {
        return closed;
    }

    @Override
    public void submit(LongConsumer step) {
        broker.submit(() -> step.accept(broker.clock.wallMs()));
    }

    /** Does nothing, because {@link #take} appends immediately. */
    @Override
    public void appendPending(long nowMs) {}

    @Override
    public void onControlEntry() {
        broker.submit(() -> {
            if (!closed) {
                afterChange();
            }
        });
    }

    @Override
    public void whenCommitted(long lsn, Consumer<Errors> response) {
        if (lsn <= replica.commitLsn() || cluster.bugs.is(Bug.MARKER_LOST_AT_FAILOVER)) {
            response.accept(Errors.NONE);
        } else {
            waiting.add(new Waiting(lsn, response));
        }
    }

    @Override
    public void goOffline(Exception e) {
        throw new IllegalStateException(e);
    }

    void fetch(Fetch request, Consumer<Fetched> response) {
        int epoch = replica.leaderEpoch()
                + broker.session()
                        .image()
                        .topic(request.partition().topicId())
                        .orElseThrow()
                        .epochOffset(request.partition().index());
        Optional<Errors> leadershipError = leadershipError(request.leaderEpoch(), epoch);
        if (leadershipError.isPresent()) {
            response.accept(Fetched.failed(leadershipError.get(), route()));
            return;
        }
        int row = find(request.partition());
        if (row < 0) {
            Errors error = request.offset() == 0
                    ? Errors.NONE
                    : replica.settled() ? Errors.OFFSET_OUT_OF_RANGE : Errors.OFFSET_NOT_AVAILABLE;
            response.accept(new Fetched(error, 0, 0, List.of(), List.of(), Route.UNKNOWN));
            return;
        }
        long logStart = replica.logStartOffset(row);
        long highWatermark = replica.highWatermark(row);
        ShardOracle oracle = cluster.oracle.shard(shardId);
        if (request.offset() < logStart && !replica.settled()) {
            response.accept(Fetched.failed(Errors.OFFSET_NOT_AVAILABLE, Route.UNKNOWN));
            return;
        }
        if (replica.settled()) {
            oracle.onLogStart(broker, request.partition(), logStart);
        }
        if (request.offset() < logStart || request.offset() > store.partitions().nextOffset(row)) {
            response.accept(new Fetched(
                    Errors.OFFSET_OUT_OF_RANGE, logStart, highWatermark, List.of(), List.of(), Route.UNKNOWN));
            return;
        }
        oracle.onHighWatermark(broker, epoch, request.partition(), highWatermark);
        long end = highWatermark;
        if (request.committed() && !cluster.bugs.is(Bug.STABLE_OFFSET_PAST_OPEN_TRANSACTION)) {
            end = replica.lastStableOffset(row);
            oracle.onLastStableOffset(broker, epoch, request.partition(), end);
        }
        List<LogEntry> batches = read(stored(request.partition()), request.offset(), end, request.maxBatches());
        List<Aborted> aborted = new ArrayList<>();
        if (request.committed() && !batches.isEmpty()) {
            store.transactions()
                    .aborted(row)
                    .forEachIn(
                            request.offset(),
                            batches.get(batches.size() - 1).lastOffset() + 1,
                            (producerId, firstOffset) -> aborted.add(new Aborted(producerId, firstOffset)));
        }
        response.accept(new Fetched(Errors.NONE, logStart, highWatermark, batches, aborted, Route.UNKNOWN));
    }

    /** Simulates a DeleteRecords request for a partition. */
    void deleteRecords(Partition partition) {
        int row = replica.leads() ? find(partition) : -1;
        if (row < 0 || !replica.settled()) {
            return;
        }
        long target = cluster.chance.between(replica.logStartOffset(row) + 1, replica.highWatermark(row));
        if (target <= replica.highWatermark(row) && target > store.partitions().logStartOffset(row)) {
            cluster.oracle.shard(shardId).onDeleteRequested(partition, target);
            deletions.deleteRecords(partition.topicId(), stored(partition).index(), target, broker.clock.wallMs());
        }
    }

    private int find(Partition partition) {
        return replica.find(partition.topicId(), stored(partition).index());
    }

    private Partition stored(Partition partition) {
        return partition.storedIn(broker.session().image());
    }

    private List<LogEntry> read(Partition partition, long offset, long end, int maxBatches) {
        List<LogEntry> found = new ArrayList<>();
        List<LogEntry> log = store.entries();
        for (int i = log.size() - 1; i >= 0; i--) {
            LogEntry entry = log.get(i);
            if (entry.isBatchOf(partition)) {
                if (entry.lastOffset() < offset) {
                    break;
                }
                if (entry.lastOffset() < end) {
                    store.disk().compacted().current(entry).ifPresent(found::add);
                }
            }
        }
        Collections.reverse(found);
        return found.size() > maxBatches ? found.subList(0, maxBatches) : found;
    }

    private Optional<Errors> leadershipError(int clientEpoch, int epoch) {
        if (!replica.leads()) {
            return Optional.of(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (clientEpoch >= 0 && clientEpoch != epoch) {
            return Optional.of(clientEpoch < epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH);
        }
        return Optional.empty();
    }

    // ---- leader side of replication

    void serve(ReplicaFetch request, Consumer<Response> response) {
        ReplicaFetch fetch = cluster.bugs.fetch(request, this);
        long now = broker.clock.wallMs();
        replica.onFetch(fetch, now);
        if (newest != null
                && newest.replica(fetch.brokerId())
                        .map(r -> r.brokerEpoch() > fetch.brokerEpoch())
                        .orElse(false)) {
            cluster.tally.count("fetches of dead incarnations");
        }
        cluster.bugs.forge(fetch, this, now);
        afterChange();
        if (!tryRespond(fetch, response, false)) {
            Poll poll = new Poll(fetch, response);
            polls.add(poll);
            broker.afterUnless(POLL_MS, () -> !polls.contains(poll), () -> {
                if (polls.remove(poll)) {
                    tryRespond(fetch, response, true);
                }
            });
        }
    }

    /** Responds to a fetch if there is an update or {@code now} is true. Returns whether it responded. */
    private boolean tryRespond(ReplicaFetch fetch, Consumer<Response> consumer, boolean now) {
        FetchResult response = replica.respond(fetch);
        List<LogEntry> entries = List.of();
        if (replica.hasEntriesFor(fetch, response)) {
            List<LogEntry> log = store.entries();
            int from = Lsns.index(log, fetch.fetchLsn());
            entries = List.copyOf(log.subList(from, Math.min(log.size(), from + MAX_ENTRIES)));
            response = response.with(new EntryRun(fetch.fetchLsn(), Lsns.end(entries), FetchedRecords.EMPTY));
        }
        boolean hasUpdate = !response.matches()
                || !entries.isEmpty()
                || response.commitLsn() > sentCommitLsns.getOrDefault(fetch.brokerId(), -1L);
        if (hasUpdate || now) {
            sentCommitLsns.put(fetch.brokerId(), response.commitLsn());
            consumer.accept(new Response(response, entries));
            return true;
        }
        return false;
    }

    private void completePolls(boolean all) {
        if (!polls.isEmpty()) {
            List<Poll> now = new ArrayList<>(polls);
            polls.clear();
            for (Poll poll : now) {
                if (!tryRespond(poll.fetch(), poll.onResponse(), all)) {
                    polls.add(poll);
                }
            }
        }
    }

    // ---- follower side of replication

    FollowerPosition position() {
        return replica.position();
    }

    void apply(Response response) {
        if (closed) {
            return;
        }
        store.arriving(response.entries());
        storage(() -> replica.apply(response.response(), broker.clock.wallMs()));
        afterChange();
    }

    void tick() {
        long now = broker.clock.wallMs();
        replica.tick(now);
        participation.tick(broker.clock.wallMs());
        moves.ifPresent(mover -> mover.poll(now));
        replica.proposal(now).ifPresent(this::propose);
        withdrawal.proposal(now).ifPresent(this::withdraw);
        if (cluster.settings.flush() == FlushMode.REPLICATED && cluster.chance.oneIn(12)) {
            force();
        }
        if (cluster.settings.deletes() && cluster.chance.oneIn(8)) {
            deleteRecords(cluster.partition(cluster.chance.below(cluster.settings.partitions())));
        }
        store.evict(row -> !replica.holds(row));
        if (store.nextLsn() > 0 && cluster.chance.oneIn(15)) {
            store.checkpoint();
            afterChange();
            if (cluster.settings.rewrites() && cluster.chance.oneIn(4)) {
                store.disk().rewriteBelow(replica.commitLsn());
            }
        }
    }

    private void propose(Command.AlterShard command) {
        cluster.trace.log("shard %d: broker %d proposes %s", shardId, broker.id(), command);
        cluster.tally.count("ISR changes proposed");
        cluster.bugs.proposed(command, this);
        broker.session().submit(command, result -> {
            if (!closed) {
                replica.onProposalResult(command, result.error(), broker.clock.wallMs());
                afterChange();
            }
        });
    }

    private void withdraw(Command.AlterShard command) {
        cluster.trace.log("shard %d: broker %d leaves the ISR: %s", shardId, broker.id(), command);
        broker.session().submit(command, result -> withdrawal.onResult(broker.clock.wallMs()));
    }

    /** Called after an append, a fetch, an fsync or a controller decision. */
    void afterChange() {
        replica.advanceCommit();
        long commit = replica.commitLsn();
        if (commit != seenCommit) {
            cluster.oracle.shard(shardId).onCommit(broker, replica.leads(), store.entries(), seenCommit, commit);
            seenCommit = commit;
        }
        while (!waiting.isEmpty() && waiting.get(0).lsn() <= commit) {
            waiting.remove(0).onResult().accept(Errors.NONE);
        }
        if (cluster.settings.flush() == FlushMode.GROUP && store.durableLsn() < store.nextLsn()) {
            force();
        }
        completePolls(false);
        archive.ifPresent(SimArchive::onLogChanged);
    }

    /** Runs an fsync for a move. */
    CompletableFuture<Void> flushed() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        force(() -> result.complete(null));
        return result;
    }

    private void force() {
        if (forcing) {
            return;
        }
        forcing = true;
        force(() -> forcing = false);
    }

    private void force(Runnable onEnd) {
        Runnable done = store.force();
        broker.after(cluster.chance.between(1, 8), () -> {
            onEnd.run();
            if (!closed) {
                done.run();
                broker.onFlushed(this);
                afterChange();
            }
        });
    }

    private interface Storage {
        void run() throws IOException;
    }

    private static void storage(Storage action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
