package io.braid.simulation;

import io.braid.broker.config.QueueSettings;
import io.braid.broker.coordinator.CoordinatorEvents;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.move.CarriedState;
import io.braid.broker.queue.QueueService;
import io.braid.broker.queue.read.Retention;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.SteadyClock;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.view.TopicNames;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Runs the production {@link QueueService} in a broker's process, and reports its inputs and outputs to the oracle. */
final class SimQueues {
    private static final long LARGE_HEAP_BYTES = 64 << 20;
    /** Small enough that a queue with a backlog runs out of memory. */
    private static final long SMALL_HEAP_BYTES = 512 << 10;

    private final SimCluster cluster;
    private final SimBroker broker;
    private final QueueOracle oracle;
    private final SimTimer timer;
    private final SteadyClock clock;
    private final QueueService service;
    private final Map<SimShard, SimReads> reads = new HashMap<>();

    /** The metadata when the running background read was requested. */
    private ClusterImage readImage = ClusterImage.EMPTY;

    SimQueues(SimCluster cluster, SimBroker broker, QueueSettings settings, QueueOracle oracle) {
        this.cluster = cluster;
        this.broker = broker;
        this.oracle = oracle;
        this.timer = new SimTimer(broker);
        this.clock = new SteadyClock(broker.clock::wallMs, broker.clock::nowNs);
        Events events = new Events();
        this.service = new QueueService(new QueueService.Node(
                broker.id(),
                broker.session()::image,
                (topic, shardId) -> new SimCoordinatorLog(cluster, broker, topic, () -> leaderClockMs(shardId)),
                this::read,
                new TopicNames(),
                this::inBackground,
                timer,
                clock::nowMs,
                CoordinatorMemory.of(
                        SimTransactions.CONFIG, cluster.chance.percent(25) ? SMALL_HEAP_BYTES : LARGE_HEAP_BYTES),
                (image, group) -> settings,
                topic -> new Retention(-1, -1, true),
                new SimDeadLetterTopics(
                        cluster,
                        broker,
                        batch -> oracle.onDeadLettersSent(
                                readImage, broker.session().image(), batch)),
                events,
                events));
    }

    private long leaderClockMs(int shardId) {
        long nowMs = clock.nowMs();
        oracle.onLeaderClock(shardId, nowMs);
        return nowMs;
    }

    private void read(int shardId, Shards.ShardRead look, Runnable onDone) {
        SimShard shard = broker.shard(shardId);
        if (shard != null) {
            SimReads snapshots = reads.computeIfAbsent(shard, SimReads::new);
            look.run(snapshots, snapshots);
        }
        onDone.run();
    }

    /** Reads are fast after the faults, because an ordered queue needs one read per record to finish its backlog. */
    private void inBackground(Runnable read) {
        ClusterImage image = broker.session().image();
        Runnable task = () -> {
            readImage = image;
            read.run();
        };
        if (!cluster.healed() && cluster.chance.percent(30)) {
            broker.inBackground(task);
        } else {
            broker.submit(task);
        }
    }

    CarriedState carried() {
        return service;
    }

    void apply(ClusterImage image) {
        service.apply(image);
    }

    void tick() {
        timer.poll(clock.nowMs());
    }

    void onCommitted(int shardId, LogEntry entry) {
        SimReads snapshots = reads.get(broker.shard(shardId));
        if (snapshots != null) {
            snapshots.onCommitted(entry);
        }
    }

    /** Responds with deliveries whose records are already released. */
    void fetch(
            int shardId,
            QueueDelivery.Demand demand,
            List<? extends QueueWaiter> waiters,
            Consumer<List<QueueDelivery.Delivery>> respond) {
        List<QueueOracle.Call> calls = waiters.stream()
                .map(waiter -> startCall(shardId, partitionOf(waiter.queue())))
                .toList();
        whenDone(service.fetch(shardId, demand, waiters), deliveries -> {
            for (int i = 0; i < deliveries.size(); i++) {
                oracle.onDelivery(calls.get(i), partitionOf(waiters.get(i).queue()), deliveries.get(i));
                deliveries.get(i).records().release();
            }
            respond.accept(deliveries);
        });
    }

    void acknowledge(String member, Partition partition, List<Acknowledgement> acknowledgements) {
        QueueOracle.Call call = startCall(shardIdOf(partition), partition);
        Consumer<Errors> onResult = oracle.onAcknowledge(call, partition, acknowledgements);
        QueueId id = queueOf(partition);
        whenDone(
                service.acknowledge(
                        call.shardId(),
                        member,
                        Map.of(
                                id,
                                acknowledgements.stream()
                                        .map(cluster.bugs::acknowledgement)
                                        .toList())),
                errors -> onResult.accept(errors.get(id)));
    }

    void leave(int shardId, String member, QueueWaiter waiter, boolean release) {
        whenDone(service.leave(shardId, member, List.of(waiter), release), done -> {});
    }

    void redrive(int shardId, Consumer<Long> respond) {
        Consumer<Long> onResult = oracle.onRedrive(shardId).andThen(respond);
        whenDone(service.redrive(shardId, QueueWorkload.GROUP, Set.of()).exceptionally(notLeader -> 0L), onResult);
    }

    /** Returns the shard of a partition's home, as far as this broker knows. */
    int shardIdOf(Partition partition) {
        return topicOf(partition).shardOf(partition.index());
    }

    private TopicImage topicOf(Partition partition) {
        return broker.session()
                .image()
                .topic(partition.topicId())
                .filter(topic -> partition.index() < topic.partitionCount())
                .orElseGet(() -> cluster.oracle.topic(partition.topicId()));
    }

    private QueueOracle.Call startCall(int shardId, Partition partition) {
        SimShard shard = broker.shard(shardId);
        return new QueueOracle.Call(
                shardId,
                shard == null
                        ? -1
                        : shard.replica().leaderEpoch() + topicOf(partition).epochOffset(partition.index()),
                cluster.timeline.steps(),
                clock.nowMs());
    }

    /** Fails the run on any exception, which the future would otherwise swallow. */
    private <T> void whenDone(CompletableFuture<T> future, Consumer<T> then) {
        var unused =
                future.whenComplete((result, thrown) -> cluster.timeline.guarded(() -> then.accept(future.join())));
    }

    static QueueId queueOf(Partition partition) {
        return new QueueId(QueueWorkload.GROUP, partition.topicId(), partition.index());
    }

    static Partition partitionOf(QueueId queue) {
        return new Partition(queue.topicId(), queue.partition());
    }

    private final class Events implements QueueEvents, CoordinatorEvents {
        @Override
        public void count(QueueEvents.Kind kind, long records) {
            cluster.tally.count("queue events: " + kind.name().toLowerCase(Locale.ROOT));
        }

        @Override
        public void loaded(long records, long millis) {
            if (records > 0) {
                cluster.tally.count("queues restored");
            }
        }

        @Override
        public void failed(RuntimeException reason) {
            cluster.timeline.guarded(() -> {
                throw reason;
            });
        }
    }
}
