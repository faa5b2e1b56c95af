package io.braid.broker.transaction.coordinator;

import io.braid.broker.config.StrictestDurability;
import io.braid.broker.config.key.TransactionKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPartition;
import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionJoinRequest;
import io.braid.broker.peer.TransactionJoinResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionJoins;
import io.braid.broker.transaction.TransactionalOffsets;
import io.braid.broker.transaction.TransactionalShards;
import io.braid.broker.transaction.coordinator.Effects.MarkerRequest;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.Durability;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up the transaction coordinator of one node. Only one thread at a time may call {@link #apply}; all other
 * methods are thread-safe.
 */
public final class TransactionService implements TransactionJoins, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionService.class);
    private static final long MEASURE_INTERVAL_MS = 5000;
    private static final String TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;
    /** Slightly longer than the time that a join may wait for the previous transaction to complete. */
    private static final Duration JOIN_TIMEOUT = Duration.ofMillis(OpenTransaction.MAX_WAIT_MS + 2000);

    /**
     * The dependencies that the node provides.
     *
     * @param shards the transactional state in this broker's shards
     * @param offsets the transactional offsets in this broker's groups
     * @param logs returns the log of a partition of the transaction state topic
     * @param ofState returns the conditions for a write to the transaction state topic
     * @param ofRecords the conditions that the records of a transaction may require
     * @param timer closed with the service
     */
    public record Node(
            int nodeId,
            ConfigValues values,
            PoolPolicy pools,
            MetadataSource metadata,
            BiFunction<TopicImage, Integer, CoordinatorLog> logs,
            Function<TopicImage, Durability> ofState,
            StrictestDurability ofRecords,
            TransactionalShards shards,
            TransactionalOffsets offsets,
            PeerCalls peers,
            ProducerIds producerIds,
            ThreadTimer timer,
            Executor background,
            CoordinatorMemory memory,
            TransactionEvents events) {}

    private final Node node;
    private final CoordinatorPartitions<TransactionCore, TransactionRecord, TransactionRequest> partitions;
    private final TransactionCoordinator coordinator;
    private final ParticipantCalls participants;
    private final PeerHandler peerHandler;

    public TransactionService(Node node) {
        this.node = node;
        MetadataSource metadata = node.metadata();
        LocalParticipants local = new LocalParticipants(node.shards(), node.offsets());
        TransactionConfig config = config(node.values());
        Effects effects = new ShellEffects();
        TransactionRecordFormat format = new TransactionRecordFormat();
        participants = new ParticipantCalls(node.nodeId(), metadata::image, local, node.peers());
        partitions = new CoordinatorPartitions<>(TOPIC, node.timer(), node.nodeId(), metadata::image, (topic, p) -> {
            Stamps stamps = new Stamps(metadata.image().shardOf(topic, p), node.nodeId());
            return new CoordinatorPartition<>(
                    TOPIC,
                    p,
                    node.logs().apply(topic, p),
                    node.memory(),
                    account -> new TransactionCore(
                            config,
                            effects,
                            stamps,
                            (image, participant) -> isStricter(image, participant, p),
                            account),
                    format,
                    metadata::image,
                    Workers.of(node.background()),
                    node.events());
        });
        CoordinatorTopic topic = new CoordinatorTopic(
                TOPIC,
                metadata,
                node.values().get(TransactionKeys.TOPIC_PARTITIONS),
                node.values().get(TransactionKeys.TOPIC_REPLICATION_FACTOR),
                node.pools());
        coordinator = new TransactionCoordinator(partitions, topic, participants);
        peerHandler = new PeerHandler(metadata::image, local, this::joinLocally);
    }

    /** Compares a participant with a partition of the state topic. A shard's topics are unknown here, so any topic counts. */
    private boolean isStricter(ClusterImage image, Participant participant, int partition) {
        Optional<ShardImage> shard = participant.kind() == Participant.Kind.SHARD
                ? image.shard(participant.id())
                : image.topic(Topic.GROUP_METADATA_TOPIC_NAME).map(offsets -> image.shardOf(offsets, participant.id()));
        Optional<TopicImage> state = image.topic(TOPIC);
        return shard.isPresent()
                && state.isPresent()
                && node.ofRecords()
                        .of(image)
                        .exceeds(
                                shard.get().settledReplicas().size(),
                                node.ofState().apply(state.get()),
                                image.shardOf(state.get(), partition)
                                        .settledReplicas()
                                        .size());
    }

    /** Executes the side effects that cores request. */
    private final class ShellEffects implements Effects {
        @Override
        public void sendMarkers(MarkerRequest request) {
            participants.sendMarkers(request, partitions::submit);
        }

        @Override
        public void onDeferred(MarkerRequest request) {
            LOG.warn(
                    "event=transaction_markers_deferred transactional_id={} commit={} shards={}",
                    request.transactionalId(),
                    request.end().commit(),
                    request.participants().stream().map(Participant::id).toList());
        }

        @Override
        public void onTimedOut(String transactionalId) {
            LOG.info("event=transaction_timed_out transactional_id={}", transactionalId);
            node.events().timedOut();
        }

        @Override
        public void allocateProducerId(LongFunction<TransactionRequest> then) {
            var unused = node.producerIds().next().thenAccept(id -> partitions.submit(then.apply(id.orElse(-1))));
        }
    }

    public TransactionCoordinator coordinator() {
        return coordinator;
    }

    public void addTo(PeerHandlers peerHandlers) {
        peerHandler.addTo(peerHandlers);
    }

    public void schedule(Scheduler scheduler) {
        scheduler.every(
                MEASURE_INTERVAL_MS, () -> measure(node.metadata().runtime().wallMs()));
    }

    /** Applies a metadata image that the shards have already applied. */
    public void apply(ClusterImage image) {
        partitions.apply(image);
    }

    @Override
    public CompletableFuture<Joined> join(Join request) {
        ClusterImage image = node.metadata().image();
        Optional<TopicImage> topic = image.topic(TOPIC);
        if (topic.isEmpty()) {
            // The topic may be newer than this broker's metadata, so the error must be retriable.
            return CompletableFuture.completedFuture(Joined.failed(Errors.COORDINATOR_NOT_AVAILABLE));
        }
        int partition = CoordinatorTopic.partitionOf(request.transactionalId(), topic.get());
        int leader = image.shardOf(topic.get(), partition).leader();
        if (leader == node.nodeId()) {
            return joinLocally(request);
        }
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(Joined.failed(Errors.COORDINATOR_NOT_AVAILABLE));
        }
        return node.peers()
                .send(
                        leader,
                        ReplicationApis.TRANSACTION_JOIN,
                        new TransactionJoinRequest(image.clusterId(), request),
                        JOIN_TIMEOUT)
                .handle((response, failure) -> failure == null
                        ? ((TransactionJoinResponse) response).joined()
                        : Joined.failed(Errors.COORDINATOR_NOT_AVAILABLE));
    }

    private CompletableFuture<Joined> joinLocally(Join request) {
        CompletableFuture<Joined> joined = new CompletableFuture<>();
        partitions.submit(new JoinTransaction(
                request, Reply.of(joined::complete, error -> joined.complete(Joined.failed(error)))));
        if (!joined.isDone()) {
            Runnable over = node.timer()
                    .after(JOIN_TIMEOUT.toMillis(), () -> joined.complete(Joined.failed(Errors.REQUEST_TIMED_OUT)));
            var unused = joined.thenRun(over);
        }
        return joined;
    }

    /** Asynchronously reports the age of the oldest transaction. */
    public void measure(long nowMs) {
        var unused = partitions
                .inspectFitting(core -> List.of(core.state().oldestStartMs()))
                .thenAccept(starts -> {
                    long oldestMs =
                            starts.stream().mapToLong(start -> start).min().orElse(Long.MAX_VALUE);
                    node.events().oldest(Math.max(0, nowMs - oldestMs));
                });
    }

    @Override
    public void close() {
        partitions.close();
    }

    private static TransactionConfig config(ConfigValues values) {
        return new TransactionConfig(
                values.get(TransactionKeys.MAX_TIMEOUT_MS),
                values.get(TransactionKeys.ID_EXPIRATION_MS),
                values.get(TransactionKeys.EXPIRATION_INTERVAL_MS));
    }
}
