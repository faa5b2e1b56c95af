package io.braid.simulation;

import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.simulation.ClientMessages.Coordinated;
import io.braid.simulation.ClientMessages.Fetch;
import io.braid.simulation.ClientMessages.Fetched;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Produced;
import io.braid.simulation.ClientMessages.Route;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/** A broker process: its controller session, its shards and its client request handling. */
final class SimBroker extends SimProcess {
    private static final long SHORT_RECOVERY_MS = 20;
    private static final long LONG_RECOVERY_MS = 1_500;
    private static final long LEAVE_MS = 1_500;
    private static final long TICK_MS = 100;
    private static final long SLOW_READ_MS = 400;

    private final SimCluster cluster;
    private final SimMachine host;
    private final long instance;
    private final SimSession session;
    private final Map<Integer, SimShard> shards = new TreeMap<>();
    private final Map<Integer, ReplicaLoop> loops = new TreeMap<>();
    private final SimRecovery recovery;
    private final SimTransactions transactions;
    /**
     * Tasks for the shard threads, which are modeled as one thread. A task runs in a later event than the one that
     * submitted it.
     */
    private final Deque<Runnable> messages = new ArrayDeque<>();

    private ClusterImage imageBefore = ClusterImage.EMPTY;
    private ClusterImage followed = ClusterImage.EMPTY;

    private boolean ready;

    SimBroker(SimCluster cluster, SimMachine host) {
        super(host.number, cluster.timeline, host.clock, cluster.trace);
        this.cluster = cluster;
        this.host = host;
        this.instance = cluster.nextInstance();
        this.session = new SimSession(
                cluster,
                this,
                new Command.RegisterBroker(
                        host.number,
                        cluster.chance.uuid(),
                        host.bootId(),
                        List.of(host.directoryId()),
                        List.of(),
                        Optional.empty(),
                        MetadataVersion.supported(),
                        host.takeCleanMark()));
        this.recovery = new SimRecovery(cluster, this);
        this.transactions = new SimTransactions(cluster, this);
    }

    void start() {
        session.start();
        if (cluster.bugs.is(Bug.SAME_EPOCH_AFTER_POWER_LOSS)) {
            ready = true;
        }
    }

    int id() {
        return host.number;
    }

    /** Distinguishes this process from other incarnations of the same broker. */
    long instance() {
        return instance;
    }

    SimSession session() {
        return session;
    }

    SimTransactions transactions() {
        return transactions;
    }

    /** Runs a task on the shards' thread. */
    void submit(Runnable message) {
        messages.add(message);
        if (messages.size() == 1) {
            after(0, this::runMessages);
        }
    }

    /** Runs a task on a background thread: usually soon, sometimes after a slow disk read. */
    void inBackground(Runnable task) {
        after(cluster.chance.between(0, cluster.chance.percent(25) ? SLOW_READ_MS : 2), task);
    }

    private void runMessages() {
        while (!messages.isEmpty()) {
            messages.peek().run();
            messages.remove();
        }
    }

    /** Called once the broker's image shows its registration, so that later images refer to this incarnation. */
    void onReady() {
        long recoveryMs = cluster.chance.percent(75)
                ? cluster.chance.between(1, SHORT_RECOVERY_MS)
                : cluster.chance.between(SHORT_RECOVERY_MS, LONG_RECOVERY_MS);
        after(recoveryMs, () -> {
            ready = true;
            follow(session.image());
            session.serve();
            after(TICK_MS, this::tick);
        });
    }

    void onImage(ClusterImage before, ClusterImage after) {
        cluster.oracle.onImage(this, before, after);
        imageBefore = before;
        if (ready) {
            follow(after);
        }
    }

    private void follow(ClusterImage image) {
        cluster.workload(MoveWorkload.class).ifPresent(moves -> moves.on(this).onImage(image));
        for (ShardImage assigned : image.shards()) {
            if (assigned.replicas().contains(id())) {
                SimShard shard = shards.computeIfAbsent(
                        assigned.id(), shardId -> new SimShard(cluster, this, shardId, host.disk(shardId)));
                shard.assign(image, assigned);
                loops.computeIfAbsent(assigned.id(), shardId -> new ReplicaLoop(cluster, this, shard))
                        .onAssigned();
            } else {
                drop(assigned.id());
            }
        }
        for (int shardId : shards.keySet().stream().filter(image::wasRemoved).toList()) {
            cluster.tally.count("replicas of removed shards dropped");
            drop(shardId);
        }
        for (TopicImage deleted : image.changesSince(followed).topicsDeleted()) {
            shards.values().forEach(shard -> shard.deletions().deleteTopic(deleted.id(), clock.wallMs()));
        }
        followed = image;
        transactions.apply(image);
        cluster.workloads().forEach(workload -> workload.onImage(this, image));
    }

    /** Drops a replica that is no longer assigned here, including files left by an earlier process. */
    private void drop(int shardId) {
        SimShard shard = shards.remove(shardId);
        if (shard != null) {
            loops.remove(shardId).stop();
            shard.close();
        }
        if (host.dropDisk(shardId)) {
            cluster.tally.count("replicas dropped");
            trace.log("shard %d: broker %d drops its replica", shardId, id());
        }
    }

    /** Returns the shard's leader according to this broker's metadata. */
    Route route(int shardId) {
        Optional<ShardImage> shard = session.image().shard(shardId);
        shard.ifPresent(known -> cluster.oracle.onHint(this, known));
        return shard.map(known -> new Route(shardId, known.leader(), known.leaderEpoch()))
                .orElse(Route.UNKNOWN);
    }

    void metadata(Consumer<ClusterImage> response) {
        ClusterImage image = cluster.bugs.is(Bug.METADATA_BEHIND_EPOCH) ? imageBefore : session.image();
        image.shards().forEach(shard -> cluster.oracle.onMetadata(this, shard));
        response.accept(image);
    }

    void produce(Produce request, Consumer<Produced> response) {
        Optional<SimShard> shard = shardOf(request.partition());
        if (session.image().topic(request.partition().topicId()).isEmpty()) {
            response.accept(new Produced(Errors.UNKNOWN_TOPIC_ID, -1, Route.UNKNOWN));
        } else if (session.image()
                .topic(request.partition().topicId())
                .orElseThrow()
                .isMirrored()) {
            response.accept(new Produced(Errors.POLICY_VIOLATION, -1, Route.UNKNOWN));
        } else if (shard.isEmpty()) {
            response.accept(new Produced(Errors.NOT_LEADER_OR_FOLLOWER, -1, Route.UNKNOWN));
        } else {
            shard.get().produce(request, response);
        }
    }

    void fetch(Fetch request, Consumer<Fetched> response) {
        Optional<SimShard> shard = shardOf(request.partition());
        if (shard.isEmpty()) {
            response.accept(Fetched.failed(Errors.NOT_LEADER_OR_FOLLOWER, Route.UNKNOWN));
        } else {
            shard.get().fetch(request, response);
        }
    }

    /** Sends a request to this broker's transaction coordinator. */
    <A> void coordinate(
            Function<TransactionCoordinator, CompletableFuture<A>> request, Consumer<Coordinated<A>> response) {
        var unused = request.apply(transactions.coordinator()).whenComplete((value, thrown) -> {
            response.accept(new Coordinated<>(thrown == null ? Errors.NONE : errorOf(thrown), value));
        });
    }

    static Errors errorOf(Throwable thrown) {
        return Errors.forException(thrown instanceof CompletionException ? thrown.getCause() : thrown);
    }

    /** Serves AddPartitionsToTxn and AddOffsetsToTxn. */
    void announce(
            String id,
            TransactionCoordinator.Producer producer,
            List<Participant> participants,
            Consumer<Errors> response) {
        var unused = transactions
                .coordinator()
                .add(id, producer, participants, false)
                .thenAccept(response);
    }

    private Optional<SimShard> shardOf(Partition partition) {
        return session.image().topic(partition.topicId()).map(topic -> shards.get(topic.shardOf(partition.index())));
    }

    /** Serves a follower's fetch. */
    void serve(ReplicaFetch fetch, Consumer<SimShard.Response> response) {
        SimShard shard = shards.get(fetch.shardId());
        if (shard != null) {
            shard.serve(fetch, response);
        }
    }

    /** Serves a follower's snapshot request. Only the leader responds. */
    void snapshot(int shardId, Consumer<SimSnapshotCopy.Manifest> response) {
        SimShard shard = shards.get(shardId);
        if (shard != null && shard.replica().leads()) {
            List<LogEntry> entries = shard.store().entries();
            long catalogEnd = shard.store()
                    .tables()
                    .all
                    .archive
                    .catalog()
                    .map(mark -> mark.lsn() + 1)
                    .orElse(0L);
            int count = Lsns.index(entries, Math.max(shard.replica().commitLsn(), catalogEnd));
            int lastEpoch = count == 0 ? -1 : entries.get(count - 1).leaderEpoch();
            response.accept(new SimSnapshotCopy.Manifest(
                    id() + "/" + shardId + "/" + count + "@" + lastEpoch,
                    List.copyOf(entries.subList(0, count)),
                    shard.store().startLsn(),
                    shard.store().disk().archive()));
        }
    }

    /** Atomically replaces the shard's log with a complete snapshot. */
    void install(int shardId, ShardDisk disk) {
        shards.remove(shardId).close();
        loops.remove(shardId);
        host.disk(shardId).replaceBy(disk);
        trace.log("shard %d: broker %d resumes from a snapshot at %d", shardId, id(), Lsns.end(disk.live()));
        follow(session.image());
    }

    /** Called after an fsync, so that a follower reports its new durable LSN to the leader. */
    void onFlushed(SimShard shard) {
        if (!shard.replica().leads()) {
            loops.get(shard.shardId()).fetch();
        }
    }

    Collection<SimShard> shards() {
        return shards.values();
    }

    /** Returns this broker's replica of the shard, or null if it has none. */
    SimShard shard(int shardId) {
        return shards.get(shardId);
    }

    private void tick() {
        after(TICK_MS, this::tick);
        shards.values().forEach(SimShard::tick);
        recovery.tick();
        transactions.tick();
        cluster.workloads().forEach(workload -> workload.tick(this));
    }

    /** Performs a controlled shutdown. */
    void shutDown() {
        trace.log("broker %d shuts down", id());
        session.leave();
        after(LEAVE_MS, () -> {
            shards.values().forEach(shard -> shard.store().checkpoint());
            host.markClean(session.brokerEpoch());
            cluster.killBroker(id());
            if (cluster.healed()) {
                cluster.startBroker(id());
            }
        });
    }
}
