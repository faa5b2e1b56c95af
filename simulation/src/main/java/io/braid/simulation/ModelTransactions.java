package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.shard.TransactionalWriter;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionCoordinator.Producer;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Route;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * A transactional producer that runs consecutive transactions over several partitions and commits, aborts or abandons
 * each. It stops when another producer takes over its transactional id.
 */
final class ModelTransactions {
    private static final long BACKOFF_MS = 80;
    private static final int COMMIT_PERCENT = 75;
    private static final int CRASH_PERCENT = 6;
    private static final int ZOMBIE_PERCENT = 4;

    private final SimCluster cluster;
    private final SimClient client;
    private final TransactionalId id;
    private final int timeoutMs;
    private final long paceMs;
    private final Map<Partition, Integer> nextSequence = new HashMap<>();

    private Producer producer;
    /** Null between two transactions. */
    private Attempt attempt;

    private boolean stopped;

    private static final class Attempt {
        private final int number;
        private final boolean withOffsets;
        /** The number of partitions and offset commits that are not fully acknowledged. */
        private int open;

        private boolean over;

        Attempt(int number, int partitions, boolean withOffsets) {
            this.number = number;
            this.withOffsets = withOffsets;
            this.open = partitions + (withOffsets ? 1 : 0);
        }
    }

    ModelTransactions(SimCluster cluster, SimClient client, TransactionalId id) {
        this.cluster = cluster;
        this.client = client;
        this.id = id;
        this.timeoutMs = (int) cluster.chance.between(800, 6_000);
        this.paceMs = cluster.chance.between(20, 400);
    }

    void start() {
        init(Optional.empty());
    }

    boolean idle() {
        return producer != null && attempt == null && !stopped;
    }

    /**
     * @param as the current producer id and epoch, if the previous transaction may still have requests in flight;
     *     otherwise empty
     */
    private void init(Optional<Producer> as) {
        producer = null;
        attempt = null;
        sendToCoordinator(
                coordinator -> coordinator.init(id.name(), "User:simulation", timeoutMs, as),
                this::resume,
                error -> stop());
    }

    private void resume(Producer now) {
        if (!now.equals(producer)) {
            nextSequence.clear();
        }
        producer = now;
        attempt = null;
        client.after(cluster.chance.between(1, paceMs), this::begin);
    }

    private void begin() {
        if (!cluster.writing()) {
            client.after(cluster.chance.between(1, paceMs), this::begin);
            return;
        }
        if (cluster.chance.percent(ZOMBIE_PERCENT)) {
            id.start();
        }
        List<Partition> writable = cluster.writable(client);
        if (writable.isEmpty()) {
            client.refresh();
            client.after(BACKOFF_MS, this::begin);
            return;
        }
        List<Partition> some = writable.stream()
                .filter(partition -> cluster.chance.percent(30))
                .toList();
        List<Partition> partitions = some.isEmpty() ? List.of(cluster.chance.pick(writable)) : some;
        boolean withOffsets = cluster.settings.has(Feature.OFFSETS) && cluster.chance.percent(80);
        Attempt now = new Attempt(cluster.oracle.transactions().begin(id.name()), partitions.size(), withOffsets);
        attempt = now;
        client.after(cluster.chance.between(300, 5_000), () -> fail(now));
        if (id.epochs()) {
            write(now, partitions);
        } else {
            List<Participant> announced = participants(partitions, withOffsets);
            Producer as = producer;
            client.<Errors>coordinate(
                    SimCluster.TRANSACTION_STATE_TOPIC,
                    id.name(),
                    (broker, response) -> broker.announce(id.name(), as, announced, response),
                    error -> {
                        if (error == Errors.NONE) {
                            write(now, partitions);
                        } else {
                            fail(now);
                        }
                    },
                    () -> fail(now));
        }
    }

    private List<Participant> participants(List<Partition> partitions, boolean withOffsets) {
        Set<Participant> all = new LinkedHashSet<>();
        for (Partition partition : partitions) {
            all.add(Participant.shard(
                    client.image().topic(partition.topicId()).orElseThrow().shardOf(partition.index())));
        }
        if (withOffsets) {
            all.add(Participant.offsets(CoordinatorTopic.partitionOf(
                    id.name(), client.image().topic(OffsetWorkload.TOPIC).orElseThrow())));
        }
        return List.copyOf(all);
    }

    private void write(Attempt now, List<Partition> partitions) {
        partitions.forEach(partition -> write(now, partition, (int) cluster.chance.between(1, 2)));
        if (now.withOffsets) {
            commitOffset(now);
        }
    }

    private void commitOffset(Attempt now) {
        if (now.over) {
            return;
        }
        cluster.workload(OffsetWorkload.class).orElseThrow().commit(client, id, producer, now.number, error -> {
            if (error == Errors.NONE) {
                onPartDone(now);
            } else if (isFinal(error)) {
                fail(now);
            } else {
                client.refresh();
                client.after(BACKOFF_MS, () -> commitOffset(now));
            }
        });
    }

    private void onPartDone(Attempt now) {
        if (!now.over && --now.open == 0) {
            end(now, cluster.chance.percent(COMMIT_PERCENT));
        }
    }

    private void write(Attempt now, Partition partition, int batches) {
        if (now.over) {
            return;
        }
        if (batches == 0) {
            onPartDone(now);
            return;
        }
        int records = (int) cluster.chance.between(1, 3);
        int sequence = nextSequence.getOrDefault(partition, 0);
        nextSequence.put(partition, sequence + records);
        ByteBuffer batch =
                SimBatches.build(producer.id(), producer.epoch(), sequence, records, client.clock.wallMs(), now.number);
        send(now, partition, sequence, batch, () -> write(now, partition, batches - 1));
    }

    private void send(Attempt now, Partition partition, int sequence, ByteBuffer batch, Runnable then) {
        if (now.over) {
            return;
        }
        if (client.image().topic(partition.topicId()).isEmpty()) {
            fail(now); // The topic was deleted.
            return;
        }
        Route route = client.route(partition);
        Runnable retry = () -> {
            client.refresh();
            client.after(
                    cluster.chance.between(BACKOFF_MS / 2, BACKOFF_MS * 2),
                    () -> send(now, partition, sequence, batch, then));
        };
        if (route.leader() < 0) {
            retry.run();
            return;
        }
        long producerId = producer.id();
        TransactionalWriter writer = new TransactionalWriter(id.name(), producerId, producer.epoch(), !id.epochs());
        client.produce(
                route.leader(),
                new Produce(partition, batch, Optional.of(writer)),
                response -> {
                    client.learn(partition, response.hint());
                    if (response.error() == Errors.NONE) {
                        cluster.oracle.onAcknowledged(partition, producerId, sequence, response.baseOffset());
                        then.run();
                    } else if (isFinal(response.error())) {
                        fail(now);
                    } else {
                        retry.run();
                    }
                },
                retry);
    }

    /** Whether the error is not retriable. */
    private static boolean isFinal(Errors error) {
        return switch (error) {
            case INVALID_PRODUCER_EPOCH,
                    PRODUCER_FENCED,
                    INVALID_PRODUCER_ID_MAPPING,
                    INVALID_TXN_STATE,
                    TRANSACTION_ABORTABLE -> true;
            case CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR -> throw Oracle.violation("nothing throws", "%s", error);
            default -> false;
        };
    }

    /** Aborts a transaction that failed or timed out. */
    private void fail(Attempt now) {
        if (!now.over) {
            end(now, false);
        }
    }

    private void end(Attempt now, boolean commit) {
        now.over = true;
        if (cluster.chance.percent(CRASH_PERCENT)) {
            stop();
            return;
        }
        if (commit) {
            cluster.oracle.transactions().onCommitRequested(now.number);
        }
        Producer as = producer;
        sendToCoordinator(
                coordinator -> coordinator.end(id.name(), as, commit, id.epochs()),
                next -> {
                    cluster.oracle.transactions().onEnded(now.number, commit);
                    // Without KIP-890 epoch bumps, only a new epoch keeps a delayed request out of the next
                    // transaction.
                    if (id.epochs() || (now.open == 0 && !now.withOffsets)) {
                        resume(next);
                    } else {
                        init(Optional.of(next));
                    }
                },
                error -> {
                    if (!commit && !id.epochs() && error == Errors.INVALID_TXN_STATE) {
                        init(Optional.of(as)); // There was nothing to abort.
                    } else {
                        stop();
                    }
                });
    }

    private void stop() {
        stopped = true;
        id.onStopped(this);
    }

    /** Sends a request to the coordinator, retrying until it succeeds or fails with a non-retriable error. */
    private <A> void sendToCoordinator(
            Function<TransactionCoordinator, CompletableFuture<A>> request,
            Consumer<A> onResponse,
            Consumer<Errors> onError) {
        Runnable retry = () -> client.after(
                cluster.chance.between(BACKOFF_MS / 2, BACKOFF_MS * 2),
                () -> sendToCoordinator(request, onResponse, onError));
        client.<ClientMessages.Coordinated<A>>coordinate(
                SimCluster.TRANSACTION_STATE_TOPIC,
                id.name(),
                (broker, response) -> broker.coordinate(request, response),
                response -> {
                    if (response.error() == Errors.NONE) {
                        onResponse.accept(response.value());
                    } else if (isFinal(response.error())) {
                        onError.accept(response.error());
                    } else {
                        client.refresh();
                        retry.run();
                    }
                },
                () -> {
                    client.refresh();
                    retry.run();
                });
    }
}
