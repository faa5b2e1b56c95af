package io.braid.broker;

import io.braid.broker.access.Authorizer;
import io.braid.broker.acl.AccessConfig;
import io.braid.broker.admin.AdminHandlers;
import io.braid.broker.admin.InitProducerIdHandler;
import io.braid.broker.admin.ListingQueue;
import io.braid.broker.admin.ResponseLimits;
import io.braid.broker.archive.backup.Backups;
import io.braid.broker.archive.online.OnlineRestores;
import io.braid.broker.archive.online.RestoreIssues;
import io.braid.broker.archive.online.RestoreNode;
import io.braid.broker.archive.status.LocalStorage;
import io.braid.broker.archive.status.StorageHandler;
import io.braid.broker.audit.AuditedAuthorizer;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.authentication.Passwords;
import io.braid.broker.authentication.SaslHandlers;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.RemoteStorageKeys;
import io.braid.broker.config.SaslKeys;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.ShardCoordinatorLog;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.delegation.TokenHandlers;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.fetch.FetchHandler;
import io.braid.broker.fetch.FetchLimits;
import io.braid.broker.fetch.SessionRejections;
import io.braid.broker.group.GroupService;
import io.braid.broker.group.OffsetStorage;
import io.braid.broker.group.api.FindCoordinatorHandler;
import io.braid.broker.group.api.GroupHandlers;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.share.ShareGroupConfig;
import io.braid.broker.group.share.ShareProtocol;
import io.braid.broker.group.streams.StreamsGroupConfig;
import io.braid.broker.group.streams.StreamsProtocol;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.metadata.DirectBrokersHandler;
import io.braid.broker.metadata.WatchHandler;
import io.braid.broker.metrics.HealthChecks;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.metrics.TelemetryMetrics;
import io.braid.broker.mirror.Mirroring;
import io.braid.broker.mirror.feed.FeedHandlers;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.offset.DeleteRecordsHandler;
import io.braid.broker.offset.DescribeProducersHandler;
import io.braid.broker.offset.ListOffsetsHandler;
import io.braid.broker.offset.OffsetForLeaderEpochHandler;
import io.braid.broker.offset.PartitionLookup;
import io.braid.broker.offset.WriteTxnMarkersHandler;
import io.braid.broker.operate.DescribeBalancerHandler;
import io.braid.broker.operate.OperatorHandlers;
import io.braid.broker.operate.VoterChanges;
import io.braid.broker.operator.ViewIssues;
import io.braid.broker.produce.ConfiguredTopicRules;
import io.braid.broker.produce.ProduceHandler;
import io.braid.broker.queue.admin.QueueOperations;
import io.braid.broker.queue.deadletter.DeadLetterPolicy;
import io.braid.broker.queue.deadletter.DeadLetterProducer;
import io.braid.broker.queue.offsets.ShareOffsetHandlers;
import io.braid.broker.quota.AlterClientQuotasHandler;
import io.braid.broker.quota.ClientThrottle;
import io.braid.broker.quota.DescribeClientQuotasHandler;
import io.braid.broker.quota.MeteredTopicCreation;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.quota.QuotasPageHandler;
import io.braid.broker.quota.StoredLimits;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.scan.ListMatchesHandler;
import io.braid.broker.scan.LocateOffsetsHandler;
import io.braid.broker.scan.ScanFetchHandler;
import io.braid.broker.scan.ScanService;
import io.braid.broker.shard.LeaderBytes;
import io.braid.broker.shard.LogDirectories;
import io.braid.broker.shard.ShardChanges;
import io.braid.broker.shard.ShardTransactions;
import io.braid.broker.shard.Shards;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.telemetry.ClientTelemetry;
import io.braid.broker.telemetry.PushedMetrics;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.api.CoordinatedProducers;
import io.braid.broker.transaction.api.TransactionHandlers;
import io.braid.broker.transaction.coordinator.TransactionService;
import io.braid.controller.PoolPolicy;
import io.braid.image.TopicImage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import io.braid.quorum.message.QuorumInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the handlers of all client requests and their shared thread pools. Thread-safe after construction. */
final class NodeHandlers implements AutoCloseable {
    private static final int MAX_FETCH_WAIT_MS = 5 * 60_000;

    /** Requests the state of the quorum from a controller. */
    @FunctionalInterface
    interface Quorum {
        CompletableFuture<QuorumInfo> info();
    }

    private final ThreadPoolExecutor readers;
    private final ThreadPoolExecutor checkers;
    private final ThreadPoolExecutor background;
    private final ThreadPoolExecutor offsetWriters;
    private final ThreadPoolExecutor telemetryDecoder = pool("braid-telemetry", 1);
    private final ClientTelemetry telemetry;
    private final FetchHandler fetch;
    private final ScanFetchHandler scan;
    private final ProduceHandler produce;
    private final CoordinatorMemory coordinatorMemory;
    private final GroupService groups;
    private final TransactionService transactions;
    private final QueueRole queues;
    private final HealthChecks health;
    private final WatchHandler watch;
    private final SaslHandlers sasl;
    private final HandlerTable table;
    private final ClientMemory clients;
    private final ResponseLimits responses;
    private final QuotaAccounts quotas;
    private final ClientThrottle throttle;
    private final StoredLimits stored;
    private final OnlineRestores restores;
    private final Mirroring mirroring;
    private final Backups backups;
    /** Set before the listeners open. */
    private volatile MoveEnvironment moves;

    private final StorageHandler storage;
    private final AuditedAuthorizer auditedAuthorizer;

    NodeHandlers(
            NodeConfig config,
            NodePlatform platform,
            SessionMetadata metadata,
            Shards shards,
            LogDirectories logs,
            TopicSettingsCache topicSettings,
            NodeMetrics metrics,
            Quorum quorum,
            DirectMemory memory,
            HeapShares heap,
            PeerCalls peers,
            ArchiveRole archive)
            throws IOException {
        PermittedLogins linkLogins = PermittedLogins.inFiles(config.values().get(SaslKeys.LINK_LOGINS));
        clients = ClientMemory.of(config, memory, heap);
        readers = pool("braid-reader", config.requests().readerThreads());
        Executor coldReads = read -> {
            metrics.log().onColdRead();
            readers.execute(read);
        };
        checkers = pool("braid-check", Math.max(2, Runtime.getRuntime().availableProcessors()));
        background = pool("braid-admin", 2);
        offsetWriters = pool("braid-offsets", 2);
        auditedAuthorizer = new AuditedAuthorizer(AccessConfig.of(config.values())
                .authorizer(() -> metadata.image().acls()));
        Authorizer authorizer = auditedAuthorizer;
        PartitionLookup lookup = new PartitionLookup(shards, metadata, authorizer, coldReads);
        quotas = new QuotaAccounts(System::nanoTime, metrics.quotas());
        fetch = new FetchHandler(
                config.node().nodeId(),
                config.requests().rackAwareFetch(),
                shards,
                metadata,
                coldReads,
                new FetchLimits(
                        config.requests().fetchMaxBytes(),
                        clients.sessionSlots(),
                        clients.sessionHeap(),
                        MAX_FETCH_WAIT_MS,
                        memory.fetchBytes()),
                metrics.traffic(),
                authorizer,
                quotas::readQuota);
        LogDirs logDirs = new ShardLogDirs(logs, shards, readers);
        stored = new StoredLimits(
                config.node().nodeId(),
                metadata,
                new LeaderBytes(config.node().nodeId(), metadata::image, shards, background),
                peers,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        produce = new ProduceHandler(
                config.node().nodeId(),
                shards,
                metadata,
                new ConfiguredTopicRules(topicSettings, stored::writeBlock),
                authorizer,
                checkers,
                metrics.traffic(),
                clients.responses());
        ProducerIds producerIds = new ProducerIds(config.node().nodeId(), metadata);
        PoolPolicy pools = new PoolPolicy(config.quorum().shardsPerPool(), PoolPolicy.DEFAULT.minBrokers());
        ToIntFunction<TopicImage> minInSyncReplicas =
                topic -> topicSettings.of(metadata.image(), topic).minInsyncReplicas();
        coordinatorMemory =
                CoordinatorMemory.of(config.values(), Runtime.getRuntime().maxMemory());
        heap.track(HeapShares.Kind.COORDINATORS, coordinatorMemory::usedBytes);
        coordinatorMemory.limitTo(() -> heap.limit(HeapShares.Kind.COORDINATORS));
        OffsetStorage offsets = new OffsetStorage(
                new OffsetDirectories(logs), logs.stateBudget(), OffsetStorage.Limits.of(config.values()));
        metrics.groups().watch(coordinatorMemory, offsets);
        StreamsProtocol groupProtocols = new StreamsProtocol(
                new ServerAssignedProtocol(
                        ConsumerGroupConfig.of(config.values(), config.node().nodeId())),
                StreamsGroupConfig.of(config.values(), config.node().nodeId()));
        groups = new GroupService(
                new GroupService.Node(
                        config.node().nodeId(),
                        config.values(),
                        pools,
                        metadata,
                        topic -> new ShardCoordinatorLog(
                                shards,
                                topic,
                                () -> metadata.image().topic(topic.name()).orElse(topic),
                                minInSyncReplicas,
                                coldReads),
                        this::join,
                        new ThreadTimer(NodeRuntime.SYSTEM, "braid-groups"),
                        new Workers(background, readers, offsetWriters),
                        coordinatorMemory,
                        offsets,
                        metrics.groups()),
                new ShareProtocol(
                        groupProtocols,
                        ShareGroupConfig.of(config.values(), config.node().nodeId())));
        ShardTransactions held = new ShardTransactions(shards, topic -> metadata.image()
                .topic(topic)
                .map(minInSyncReplicas::applyAsInt)
                .orElse(1));
        transactions = new TransactionService(new TransactionService.Node(
                config.node().nodeId(),
                config.values(),
                pools,
                metadata,
                topic -> new ShardCoordinatorLog(
                        shards,
                        topic,
                        () -> metadata.image().topic(topic.name()).orElse(topic),
                        of -> TransactionService.minInSyncReplicas(
                                metadata.image(), of, minInSyncReplicas.applyAsInt(of)),
                        coldReads),
                held,
                groups,
                peers,
                producerIds,
                new ThreadTimer(NodeRuntime.SYSTEM, "braid-transactions"),
                background,
                coordinatorMemory,
                metrics.transactions()));
        shards.onTransactions(transactions);
        GatewayView gateways = GatewayView.of(config);
        HandlerTable.Builder builder = HandlerTable.builder();
        new AdminHandlers(
                        config,
                        metadata,
                        shards::acceptsWrites,
                        authorizer,
                        logDirs,
                        quorum::info,
                        new InitProducerIdHandler(
                                authorizer,
                                producerIds,
                                new CoordinatedProducers(transactions.coordinator(), ChangeAudit::writeForcedAbort)),
                        background)
                .addTo(builder);
        builder.kafka(ApiKeys.PRODUCE, produce)
                .kafka(ApiKeys.FETCH, fetch)
                .kafka(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(lookup))
                .kafka(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(lookup))
                .kafka(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(lookup))
                .kafka(ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(held, metadata, authorizer))
                .kafka(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(NodeRuntime.SYSTEM, lookup, topicSettings::of));
        ScanService scans = new ScanService(
                shards,
                metadata,
                authorizer,
                coldReads,
                fetch.limits(),
                fetch.budget(),
                clients.responses(),
                quotas::readQuota,
                metrics.traffic());
        scan = new ScanFetchHandler(scans);
        builder.vendor(ScanApis.api(ScanApis.SCAN_FETCH), scan)
                .vendor(ScanApis.api(ScanApis.LOCATE_OFFSETS), new LocateOffsetsHandler(scans))
                .vendor(ScanApis.api(ScanApis.LIST_MATCHES), new ListMatchesHandler(scans));
        GroupHandlers groupHandlers = new GroupHandlers(groups, metadata, authorizer, background);
        groupHandlers.addTo(builder);
        QueueStateTopic queueState = new QueueStateTopic(metadata, pools);
        groupHandlers.addSharesTo(builder, queueState);
        queues = new QueueRole(
                new QueueRole.Node(
                        config, metadata, shards, topicSettings, peers, coldReads, coordinatorMemory, metrics),
                queueState,
                new DeadLetterProducer(
                        config.node().nodeId(),
                        metadata,
                        new DeadLetterPolicy(config, metadata),
                        producerIds,
                        peers,
                        produce.withoutAuthorization()),
                authorizer,
                quotas,
                fetch);
        queues.shares().addTo(builder);
        new QueueOperations(metadata, authorizer, queues.cluster(), background).addTo(builder);
        new ShareOffsetHandlers(groups.coordinator(), queues.cluster(), queueState, metadata, authorizer, background)
                .addTo(builder);
        MeteredTopicCreation creation = new MeteredTopicCreation(builder.responding(ApiKeys.CREATE_TOPICS), quotas);
        groupHandlers.addStreamsTo(builder, groupProtocols, (caller, request) -> creation.create(caller, request)
                .thenApply(response -> {
                    ChangeAudit.write(caller, request, response);
                    return response;
                }));
        new TransactionHandlers(transactions.coordinator(), metadata, authorizer).addTo(builder);
        builder.kafka(
                ApiKeys.FIND_COORDINATOR,
                new FindCoordinatorHandler(
                        groups.coordinator(),
                        transactions.coordinator(),
                        authorizer,
                        listener -> gateways.node(metadata.image(), listener)));
        health = metrics.healthChecks(config.node().nodeId(), coordinatorMemory::isNearlyFull);
        new OperatorHandlers(
                        config.node().nodeId(),
                        metadata,
                        authorizer,
                        AdminHandlers.poolPolicy(config),
                        shards::statuses,
                        request -> moves.send(request),
                        (image, topic) -> topicSettings.of(image, topic).minInsyncReplicas(),
                        quorum::info,
                        () -> Stream.of(
                                        health.issues(),
                                        ViewIssues.of(metadata.image()),
                                        RestoreIssues.of(
                                                metadata.image(), config.node().nodeId()))
                                .flatMap(List::stream)
                                .toList(),
                        gateways.listeners(),
                        background)
                .addTo(builder);
        new VoterChanges(metadata, metadata::alterQuorum).addTo(builder);
        new DescribeBalancerHandler(metadata, authorizer, metadata::describeBalancer).addTo(builder);
        mirroring = new Mirroring(
                new Mirroring.Node(
                        config, metadata, authorizer, shards, groups.coordinator(), peers, linkLogins, background),
                memory.mirrorBytes());
        mirroring.addTo(builder);
        backups = new Backups(new Backups.Node(
                config.node().nodeId(),
                config.remoteStorage(),
                config.values().get(RemoteStorageKeys.CHECK_INTERVAL_MS),
                archive.fenced().map(store -> store),
                metadata,
                shards,
                peers));
        backups.addTo(builder);
        LocalStorage local = new LocalStorage(
                config.node().nodeId(),
                config.remoteStorage(),
                archive.storage().settings().eraseAfterMs(),
                metadata,
                shards,
                backups::status,
                archive.fenced());
        storage = new StorageHandler(local, authorizer, peers, background);
        storage.addTo(builder);
        restores = new OnlineRestores(
                new RestoreNode(
                        config,
                        platform.runtime(),
                        platform.disk(),
                        archive.fenced().map(store -> store),
                        metadata,
                        topicSettings,
                        logs,
                        archive.reservedBytes(),
                        backups),
                shards,
                groups.coordinator(),
                peers);
        restores.addTo(builder, authorizer);
        watch = new WatchHandler(metadata, authorizer, background, GatewayView.of(config));
        builder.vendor(WatchApi.api(WatchApi.KEY), watch);
        builder.vendor(
                WatchApi.api(WatchApi.DIRECT_KEY),
                new DirectBrokersHandler(metadata, authorizer, DirectBrokersHandler.listeners(config)));
        Duration sessionTimeout = Duration.ofMillis(config.quorum().sessionTimeoutMs());
        new FeedHandlers(
                        config,
                        metadata,
                        () -> metadata.isAcknowledgedWithin(sessionTimeout),
                        watch.history(),
                        authorizer,
                        new ShardChanges(shards),
                        groups.coordinator(),
                        background,
                        readers)
                .addTo(builder);
        builder.kafka(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasHandler(metadata))
                .vendor(PageApis.api(PageApis.QUOTAS), new QuotasPageHandler(metadata, background))
                .kafka(ApiKeys.ALTER_CLIENT_QUOTAS, new AlterClientQuotasHandler(metadata));
        sasl = SaslHandlers.of(config, metadata);
        sasl.addTo(builder);
        new TokenHandlers(config.values(), metadata, authorizer, background).addTo(builder);
        PushedMetrics pushed = new PushedMetrics(
                config.values(),
                Runtime.getRuntime().maxMemory(),
                ClientMemory.isPerUser(config),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        telemetry = new ClientTelemetry(NodeRuntime.SYSTEM, config.values(), metadata::image, pushed, telemetryDecoder);
        telemetry.addTo(builder);
        metrics.telemetry()
                .bind(new TelemetryMetrics.Source(
                        telemetry.pushed()::clientCount,
                        telemetry.pushed()::seriesCount,
                        telemetry.pushHandler()::rejectedPushes,
                        telemetry.pushHandler()::droppedSeries,
                        telemetry.pushed()::writeTo));
        table = builder.build(ApiDescriptors.guard(authorizer));
        responses = new ResponseLimits(NodeRuntime.SYSTEM, clients.responses(), table);
        throttle = new ClientThrottle(table, metadata::image, authorizer, quotas, memory.requestBytes());
    }

    HandlerTable table() {
        return table;
    }

    /** Returns the handler chain for clients: response limits, listing queue, audit, quotas, and the handler table. */
    RequestHandler clientHandler() {
        return responses.before(ListingQueue.before(new ChangeAudit(throttle)));
    }

    ClientMemory clients() {
        return clients;
    }

    ResponseLimits responses() {
        return responses;
    }

    QuotaAccounts quotas() {
        return quotas;
    }

    StoredLimits stored() {
        return stored;
    }

    StorageHandler storage() {
        return storage;
    }

    OnlineRestores restores() {
        return restores;
    }

    Backups backups() {
        return backups;
    }

    void useMoves(MoveEnvironment environment) {
        moves = environment;
    }

    Mirroring mirroring() {
        return mirroring;
    }

    AuditedAuthorizer auditedAuthorizer() {
        return auditedAuthorizer;
    }

    ClientTelemetry telemetry() {
        return telemetry;
    }

    Passwords passwords() {
        return sasl.passwords();
    }

    HealthChecks health() {
        return health;
    }

    GroupService groups() {
        return groups;
    }

    QueueRole queues() {
        return queues;
    }

    TransactionService transactions() {
        return transactions;
    }

    /** Breaks the construction cycle between groups and transactions. It is not called before both exist. */
    private CompletableFuture<Joined> join(Join request) {
        return transactions.join(request);
    }

    /** Returns a small pool for work that would stall an event loop. */
    Executor background() {
        return background;
    }

    /** Resizes the pool for reads that may block on disk. */
    void resizeReaders(int threads) {
        if (threads > readers.getMaximumPoolSize()) {
            readers.setMaximumPoolSize(threads);
            readers.setCorePoolSize(threads);
        } else {
            readers.setCorePoolSize(threads);
            readers.setMaximumPoolSize(threads);
        }
    }

    int waitingWatches() {
        return watch.waiting();
    }

    /** Ends all metadata watches during shutdown. */
    void stopWatches() {
        watch.stop();
    }

    /** Makes a client's waiting fetch respond immediately. Call on the event loop of its connection. */
    void endFetchWait(ConnectionState client) {
        fetch.endWait(client);
        scan.endWait(client);
        queues.shares().endWait(client);
    }

    int waitingFetches() {
        return fetch.waiting() + scan.waiting();
    }

    int waitingProduces() {
        return produce.waiting();
    }

    int fetchSessions() {
        return fetch.sessions();
    }

    SessionRejections sessionRejections() {
        return fetch.rejections();
    }

    long fetchBytesHeld() {
        return fetch.heldBytes();
    }

    int readerQueue() {
        return readers.getQueue().size();
    }

    Executor readers() {
        return readers;
    }

    @Override
    public void close() {
        readers.shutdown();
        checkers.shutdown();
        background.shutdown();
        offsetWriters.shutdown();
        telemetryDecoder.shutdown();
        sasl.close();
    }

    /** Creates a fixed pool. The limit on in-flight requests per connection bounds its queue. */
    private static ThreadPoolExecutor pool(String name, int threads) {
        AtomicInteger count = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), runnable -> {
                    Thread thread = new Thread(runnable, name + "-" + count.getAndIncrement());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
