package io.braid.broker.group.service;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPartition;
import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.OffsetStore;
import io.braid.broker.group.decision.CompletePendingOffsets;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.RecordCodec;
import io.braid.broker.group.page.MemberAssignment;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.store.OffsetFileLease;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.TransactionJoins;
import io.braid.broker.transaction.TransactionalOffsets;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Wires up the group coordinator of one node. Only one thread at a time may call {@link #apply}; all other methods are
 * thread-safe.
 */
public final class GroupService implements TransactionalOffsets, AutoCloseable {
    /**
     * The dependencies that the node provides.
     *
     * @param logs returns the log of a partition of the offsets topic
     * @param joins adds offsets partitions to transactions
     * @param timer closed with the service
     * @param workers compute assignments, and read and write stored offsets
     */
    public record Node(
            int nodeId,
            ConfigValues values,
            PoolPolicy pools,
            MetadataSource metadata,
            BiFunction<TopicImage, Integer, CoordinatorLog> logs,
            TransactionJoins joins,
            HighWatermarks highWatermarks,
            ThreadTimer timer,
            Workers workers,
            CoordinatorMemory memory,
            OffsetStorage storage,
            GroupEvents events) {}

    private static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    private final NodeRuntime runtime;
    private final CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions;
    private final FollowerCheckpoints followers;
    private final Map<Integer, OffsetFileLease.Slot> leases = new ConcurrentHashMap<>();
    private final GroupCoordinator coordinator;
    private final GroupStatsCollector stats;
    private final LagSweeper sweeper;
    private final LagHistory lags = new LagHistory();
    private final Node node;

    /** The partitions of which this broker has a replica, or null until the topic is known. */
    private Set<Integer> hosted;

    public GroupService(Node node, GroupProtocols protocols) {
        runtime = node.metadata().runtime();
        this.node = node;
        GroupConfig config = config(node.values());
        RecordCodec codec = new RecordCodec(protocols, node.metadata()::image);
        MetadataSource metadata = node.metadata();
        CommitSignals signals = new CommitSignals();
        BiFunction<MemoryAccount, OffsetStore, GroupCore> cores = (account, store) -> new GroupCore(
                        protocols, config, runtime::randomUuid, account, store, node.events()::rebalanced)
                .notifying(one -> signals.onCommit(
                        one.groupId(),
                        one.topic(),
                        one.partition(),
                        one.offset().offset()));
        followers = new FollowerCheckpoints(node, codec, cores, this::leaseFiles);
        partitions = new CoordinatorPartitions<>(
                TOPIC,
                node.timer(),
                node.nodeId(),
                metadata::image,
                (topic, partition) -> new CoordinatorPartition<>(
                        TOPIC,
                        partition,
                        node.logs().apply(topic, partition),
                        node.memory(),
                        account -> cores.apply(account, new OffsetStore(node.storage(), leaseFiles(topic, partition))),
                        codec,
                        metadata::image,
                        node.workers(),
                        node.events()));

        CoordinatorTopic offsetsTopic = new CoordinatorTopic(
                TOPIC,
                metadata,
                node.values().get(CoordinatorKeys.OFFSETS_TOPIC_PARTITIONS),
                node.values().get(CoordinatorKeys.OFFSETS_TOPIC_REPLICATION_FACTOR),
                node.pools());
        coordinator = new GroupCoordinator(node, partitions, offsetsTopic, config, signals);
        Executor readers = node.workers().reading();
        sweeper = new LagSweeper(
                new LagSweep.Sources(coordinator::readRange, highWatermarks(), metadata::image, readers),
                us -> runtime.delayed(us, TimeUnit.MICROSECONDS));
        stats = new GroupStatsCollector(partitions, sweeper, readers);
    }

    private OffsetFileLease leaseFiles(TopicImage topic, int partition) {
        return leases.computeIfAbsent(partition, any -> new OffsetFileLease.Slot())
                .acquire(node.storage().files().of(topic, partition));
    }

    public GroupCoordinator coordinator() {
        return coordinator;
    }

    public LagSweeper lagSweeper() {
        return sweeper;
    }

    public LagHistory lagHistory() {
        return lags;
    }

    public HighWatermarks highWatermarks() {
        return node.highWatermarks();
    }

    @Override
    public void end(int partition, TransactionEnd end, Consumer<Errors> response) {
        GroupRequest request = new CompletePendingOffsets(end, Reply.of(response, response));
        partitions
                .get(partition)
                .ifPresentOrElse(leading -> leading.submit(request), () -> request.reject(Errors.NOT_COORDINATOR));
    }

    /** Applies a metadata image that the shards have already applied, with its changes. */
    public void apply(ClusterImage image, Optional<ImageChanges> changes) {
        followers.apply(image, image.topic(TOPIC));
        partitions.apply(image);
        image.topic(TOPIC).ifPresent(topic -> deleteUnhostedFiles(image, topic));
        changes.map(ImageChanges::topicsDeleted)
                .filter(topics -> !topics.isEmpty())
                .ifPresent(topics -> partitions.forEach(
                        one -> one.decide((core, now, nowMs) -> core.onTopicsDeleted(topics, now, nowMs))));
    }

    /** Deletes the files of partitions that have left this broker. A follower keeps them for its next leadership. */
    private void deleteUnhostedFiles(ClusterImage image, TopicImage topic) {
        Set<Integer> now = new HashSet<>();
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            if (image.shardOf(topic, partition).replicas().contains(node.nodeId())) {
                now.add(partition);
            }
        }
        if (!now.equals(hosted)) {
            hosted = now;
            try {
                node.workers().writing().execute(() -> node.storage().files().keepOnly(now));
            } catch (RejectedExecutionException e) {
                // The node is stopping, and deletes the files after its next start.
            }
        }
    }

    /** Returns the members of the groups that subscribe to a topic, except queues. Fails if a group may be missing. */
    public CompletableFuture<List<GroupMember>> subscribedClients(Uuid topicId, String topic) {
        return partitions.inspectComplete(core -> core.groups().stream()
                .filter(group -> !group.usesQueues() && group.isSubscribedTo(topicId, topic))
                .flatMap(group -> group.memberAssignments(0, group.memberCount()).stream())
                .map(MemberAssignment::member)
                .toList());
    }

    /** Counts groups and measures their lag. Fails while a partition is loading. Thread-safe and non-blocking. */
    public CompletableFuture<GroupStats> stats() {
        return stats.collect(highWatermarks()).thenApply(taken -> {
            lags.add(taken, runtime.wallMs());
            return taken;
        });
    }

    @Override
    public void close() {
        partitions.close();
        followers.close();
    }

    private static GroupConfig config(ConfigValues values) {
        return new GroupConfig(
                values.get(CoordinatorKeys.MIN_SESSION_TIMEOUT_MS),
                values.get(CoordinatorKeys.MAX_SESSION_TIMEOUT_MS),
                values.get(CoordinatorKeys.INITIAL_REBALANCE_DELAY_MS),
                values.get(CoordinatorKeys.MAX_SIZE),
                values.get(CoordinatorKeys.OFFSETS_RETENTION_MINUTES) * 60_000L,
                values.get(CoordinatorKeys.OFFSETS_CHECK_INTERVAL_MS),
                values.get(CoordinatorKeys.OFFSET_METADATA_MAX_BYTES));
    }
}
