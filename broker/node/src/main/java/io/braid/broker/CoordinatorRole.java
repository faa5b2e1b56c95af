package io.braid.broker;

import io.braid.broker.access.Authorizer;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.component.Component;
import io.braid.broker.config.StrictestDurability;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.api.FindCoordinatorHandler;
import io.braid.broker.group.api.GroupHandlers;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.service.GroupService;
import io.braid.broker.group.share.ShareGroupConfig;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.group.streams.StreamsGroupConfig;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.offset.WriteTxnMarkersHandler;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.quota.MeteredTopicCreation;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.shard.ShardTransactions;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.api.TransactionHandlers;
import io.braid.broker.transaction.coordinator.TransactionService;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.protocol.page.GroupMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Wires the group and transaction coordinators, which call each other. Thread-safe after construction. */
final class CoordinatorRole implements Component {
    private static final long CENSUS_INTERVAL_MS = 10_000;

    private final BrokerContext node;
    private final CoordinatorMemory memory;
    private final ProducerIds producerIds;
    private final ConsumerGroupConfig consumerGroups;
    private final QueueStateTopic queueState;
    private final StrictestDurability strictest;
    private final ShardTransactions held;
    private final GroupService groups;
    private final TransactionService transactions;
    private final GroupHandlers groupHandlers;

    CoordinatorRole(BrokerContext node, HighWatermarks ofPeers) {
        this.node = node;
        memory = CoordinatorMemory.of(node.memory());
        node.heap().track(HeapShares.Kind.COORDINATORS, memory::usedBytes);
        memory.limitTo(() -> node.heap().limit(HeapShares.Kind.COORDINATORS));
        producerIds = new ProducerIds(node.id(), node.metadata());
        consumerGroups = ConsumerGroupConfig.of(node.values(), node.id());
        queueState = new QueueStateTopic(node.metadata(), node.internalPools());
        strictest = new StrictestDurability(node.topicSettings());
        held = new ShardTransactions(
                node.shards(),
                node::durability,
                () -> strictest.of(node.metadata().image()));
        groups = createGroups(ofPeers);
        transactions = createTransactions();
        groupHandlers = new GroupHandlers(
                groups, node.metadata(), node.authorizer(), node.pools().background());
    }

    CompletableFuture<List<GroupMember>> subscribedClients(Uuid topicId, String topic) {
        return groups.subscribedClients(topicId, topic);
    }

    private GroupService createGroups(HighWatermarks ofPeers) {
        OffsetStorage offsets = new OffsetStorage(
                new OffsetDirectories(node.runtime(), node.logs()),
                node.logs().stateBudget(),
                OffsetStorage.Limits.of(node.values()));
        node.metrics().groups().watch(memory, offsets);
        HighWatermarks here = new LedHighWatermarks(
                node.metadata()::image, node.shards(), node.pools().background());
        return new GroupService(
                new GroupService.Node(
                        node.id(),
                        node.values(),
                        node.internalPools(),
                        node.metadata(),
                        (topic, partition) -> node.coordinatorLog(topic, partition, node::durability),
                        this::join,
                        (broker, partitions) -> (broker == node.id() ? here : ofPeers).fetch(broker, partitions),
                        new ThreadTimer(node.runtime(), "braid-groups"),
                        new Workers(
                                node.pools().background(),
                                node.pools().readers(),
                                node.pools().offsetWriters()),
                        memory,
                        offsets,
                        node.metrics().groups()),
                new GroupProtocols(List.of(
                        consumerGroups.protocol(),
                        StreamsGroupConfig.of(node.values(), node.id()).protocol(),
                        ShareGroupConfig.of(node.values(), node.id()).protocol())));
    }

    private TransactionService createTransactions() {
        return new TransactionService(new TransactionService.Node(
                node.id(),
                node.values(),
                node.internalPools(),
                node.metadata(),
                (topic, partition) -> node.coordinatorLog(topic, partition, node::stateDurability),
                node::stateDurability,
                strictest,
                held,
                groups,
                node.peers(),
                producerIds,
                new ThreadTimer(node.runtime(), "braid-transactions"),
                node.pools().background(),
                memory,
                node.metrics().transactions()));
    }

    /** Breaks the construction cycle between groups and transactions. It is not called before both exist. */
    private CompletableFuture<Joined> join(Join request) {
        return transactions.join(request);
    }

    CoordinatorMemory memory() {
        return memory;
    }

    ProducerIds producerIds() {
        return producerIds;
    }

    QueueStateTopic queueState() {
        return queueState;
    }

    TransactionService transactions() {
        return transactions;
    }

    GroupCoordinator groups() {
        return groups.coordinator();
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        SessionMetadata metadata = node.metadata();
        Authorizer authorizer = node.authorizer();
        GatewayView gateways = GatewayView.of(node.config());
        groupHandlers.addTo(table, new ServerAssignedProtocol(consumerGroups));
        groupHandlers.addSharesTo(table, queueState);
        new TransactionHandlers(transactions.coordinator(), metadata, authorizer).addTo(table);
        table.kafka(
                ApiKeys.FIND_COORDINATOR,
                new FindCoordinatorHandler(
                        groups.coordinator(),
                        transactions.coordinator(),
                        authorizer,
                        listener -> gateways.node(metadata.image(), listener)));
        table.kafka(ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(held, metadata, authorizer));
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        transactions.addTo(handlers);
    }

    /** Adds the handlers of streams groups, which create topics through the table's CreateTopics handler. */
    void addStreamsTo(HandlerTable.Builder table, QuotaAccounts quotas) {
        MeteredTopicCreation creation = new MeteredTopicCreation(table.responding(ApiKeys.CREATE_TOPICS), quotas);
        groupHandlers.addStreamsTo(
                table,
                (caller, request) -> creation.create(caller, request).thenApply(response -> {
                    ChangeAudit.write(caller, request, response);
                    return response;
                }));
    }

    @Override
    public void monitor(Scheduler scheduler) {
        transactions.schedule(scheduler);
        scheduler.every(CENSUS_INTERVAL_MS, () -> {
            var unused = groups.stats().thenAccept(node.metrics().groups()::onCensus);
        });
    }

    @Override
    public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        groups.apply(image, changes);
        transactions.apply(image);
    }

    @Override
    public void close() {
        groups.close();
        transactions.close();
    }
}
