package io.braid.simulation;

import io.braid.broker.config.ConfigException;
import io.braid.broker.config.ConfigValues;
import io.braid.broker.config.NodeKeys;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.group.GroupEvents;
import io.braid.broker.group.GroupService;
import io.braid.broker.group.MemoryOffsetFiles;
import io.braid.broker.group.OffsetStorage;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.streams.StreamsProtocol;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.TransactionJoins;
import io.braid.broker.transaction.TransactionalShards;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.broker.transaction.coordinator.TransactionEvents;
import io.braid.broker.transaction.coordinator.TransactionService;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.log.state.StateBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs the production transaction and group coordinators in a broker's process, on the simulated network, shards and
 * clock.
 */
final class SimTransactions {
    static final ConfigValues CONFIG = config();

    /** Small enough that a memory leak across failovers makes the workloads fail. */
    private static final long HEAP_BYTES = 512 << 10;

    private final SimCluster cluster;
    private final SimBroker broker;
    private final MetadataSource metadata = new Metadata();
    private final SimTimer timer;
    private final CoordinatorMemory memory = CoordinatorMemory.of(CONFIG, HEAP_BYTES);
    private final TransactionService service;
    private final StreamsProtocol protocols;
    private final GroupService groups;
    private ClusterImage applied;

    SimTransactions(SimCluster cluster, SimBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
        this.timer = new SimTimer(broker);

        this.protocols = new StreamsProtocol(
                new ServerAssignedProtocol(ConsumerGroupConfig.of(CONFIG, broker.id())), StreamsWorkload.CONFIG);
        // With a state budget of 0, every offset moves to a run immediately, and checkpoints are frequent.
        // Odd brokers use only overflows, so a failover replays the log into the other form.
        OffsetStorage.Limits offsetLimits =
                new OffsetStorage.Limits(Long.MAX_VALUE, 0, broker.id() % 2 == 0 ? OffsetStorage.HEAP_TOPICS : 0, 1);
        this.groups = new GroupService(
                new GroupService.Node(
                        broker.id(),
                        CONFIG,
                        PoolPolicy.DEFAULT,
                        metadata,
                        topic -> new SimCoordinatorLog(cluster, broker, topic, broker.clock::wallMs),
                        joins(),
                        timer,
                        broker.clock::wallMs,
                        Workers.of(Runnable::run),
                        memory,
                        new OffsetStorage(MemoryOffsetFiles.ofNode(), new StateBudget(0), offsetLimits),
                        new GroupFailures()),
                protocols);
        this.service = new TransactionService(new TransactionService.Node(
                broker.id(),
                CONFIG,
                PoolPolicy.DEFAULT,
                metadata,
                topic -> new SimCoordinatorLog(cluster, broker, topic, broker.clock::wallMs),
                new LocalShards(),
                groups,
                this::sendToPeer,
                new ProducerIds(broker.id(), metadata),
                timer,
                Runnable::run,
                memory,
                new Events()));
    }

    private static ConfigValues config() {
        try {
            return NodeKeys.TABLE.parse(Map.of());
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    TransactionJoins joins() {
        return join -> service.join(join).thenApply(response -> cluster.bugs.joined(response));
    }

    TransactionCoordinator coordinator() {
        return service.coordinator();
    }

    MetadataSource metadata() {
        return metadata;
    }

    GroupCoordinator groups() {
        return groups.coordinator();
    }

    StreamsProtocol streams() {
        return protocols;
    }

    /** Called after the shards have applied this image. */
    void apply(ClusterImage image) {
        groups.apply(image, Optional.ofNullable(applied).map(image::changesSince));
        applied = image;
        service.apply(image);
    }

    /** Runs the periodic tasks. */
    void tick() {
        timer.poll(broker.clock.wallMs());
    }

    /** Handles another broker's request. Unsupported requests get no response. */
    void handlePeerRequest(short apiKey, ApiMessage request, Consumer<ApiMessage> response) {
        service.peerHandler().respond(apiKey, request).ifPresent(pending -> {
            var unused = pending.thenAccept(response);
        });
    }

    private CompletableFuture<ApiMessage> sendToPeer(int to, short apiKey, ApiMessage request, Duration timeout) {
        CompletableFuture<ApiMessage> future = new CompletableFuture<>();
        cluster.network.<SimBroker, ApiMessage>call(
                broker,
                to,
                () -> cluster.broker(to),
                (target, response) -> target.transactions().handlePeerRequest(apiKey, request, response),
                timeout.toMillis(),
                future::complete,
                () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    // ---- broker services for the coordinators

    private final class Metadata implements MetadataSource {
        @Override
        public ClusterImage image() {
            return broker.session().image();
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            CompletableFuture<CommandResult> done = new CompletableFuture<>();
            broker.session().submit(command, done::complete);
            return done;
        }
    }

    /** This broker's shards, modeled on ShardTransactions. */
    private final class LocalShards implements TransactionalShards {
        @Override
        public void end(int shardId, int leaderEpoch, TransactionEnd end, Consumer<Errors> response) {
            broker.submit(() -> {
                SimShard shard = broker.shard(shardId);
                if (shard == null) {
                    response.accept(Errors.NOT_LEADER_OR_FOLLOWER);
                } else {
                    cluster.tally.count("transaction ends sent to shards");
                    shard.participation()
                            .end(
                                    leaderEpoch,
                                    end,
                                    topic -> cluster.settings.minInSync(),
                                    broker.clock.wallMs(),
                                    response);
                    shard.afterChange();
                }
            });
        }

        @Override
        public void endIn(int shardId, List<OpenPartition> partitions, TransactionEnd end, Consumer<Errors> response) {
            throw new UnsupportedOperationException("operator requests are not simulated");
        }

        @Override
        public void open(int shardId, long producerId, BiConsumer<Errors, List<OpenPartition>> response) {
            throw new UnsupportedOperationException("operator requests are not simulated");
        }
    }

    private final class GroupFailures implements GroupEvents {
        @Override
        public void committed(int offsets, long nanos) {}

        @Override
        public void rebalanced(int count) {}

        @Override
        public void loaded(long records, long millis) {}

        @Override
        public void failed(RuntimeException reason) {
            new Events().failed(reason);
        }
    }

    private final class Events implements TransactionEvents {
        @Override
        public void loaded(long records, long millis) {
            cluster.tally.count("coordinators loaded");
        }

        @Override
        public void failed(RuntimeException reason) {
            cluster.timeline.guarded(() -> {
                throw reason;
            });
        }
    }
}
