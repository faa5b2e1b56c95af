package io.braid.broker;

import io.braid.broker.acl.AccessConfig;
import io.braid.broker.archive.backup.Backups;
import io.braid.broker.archive.erasure.ErasureNode;
import io.braid.broker.archive.erasure.ErasureService;
import io.braid.broker.archive.erasure.Tombstones;
import io.braid.broker.archive.online.OnlineRestores;
import io.braid.broker.archive.online.RestoreNode;
import io.braid.broker.archive.status.LocalStorage;
import io.braid.broker.archive.status.StorageHandler;
import io.braid.broker.audit.AuditedAuthorizer;
import io.braid.broker.authentication.SaslHandlers;
import io.braid.broker.cleaner.CleanerConfig;
import io.braid.broker.cleaner.CompactedTopics;
import io.braid.broker.cleaner.LeftoverOriginals;
import io.braid.broker.cleaner.LogCleaner;
import io.braid.broker.cleaner.Scrubber;
import io.braid.broker.cleaner.SurvivorReads;
import io.braid.broker.component.Component;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.LinkLoginKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.key.RewriteKeys;
import io.braid.broker.delegation.ExpiredTokens;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.descriptor.TopicPrefetch;
import io.braid.broker.empty.EmptyTopics;
import io.braid.broker.erase.LocalErasures;
import io.braid.broker.fetch.ViewReaders;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.keys.KeyIndexer;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.TelemetryMetrics;
import io.braid.broker.mirror.Mirroring;
import io.braid.broker.mirror.source.EncryptedLogins;
import io.braid.broker.mirror.source.LinkKey;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.move.CarriedState;
import io.braid.broker.produce.codec.BatchDecompressor;
import io.braid.broker.quota.StoredLimits;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.replication.PeerConnections;
import io.braid.broker.replication.PeerHighWatermarks;
import io.braid.broker.resource.ClientMemory;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.resource.RequestPools;
import io.braid.broker.schema.registry.Registry;
import io.braid.broker.shard.ErasableShards;
import io.braid.broker.shard.LeaderBytes;
import io.braid.broker.shard.ShardServices;
import io.braid.broker.shard.StreamExpiry;
import io.braid.broker.telemetry.ClientTelemetry;
import io.braid.broker.telemetry.PushedMetrics;
import io.braid.broker.tls.ClusterTls;
import io.braid.broker.view.SkippedRecords;
import io.braid.protocol.Principal;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The list of a broker's components, and the members that {@link BrokerRole} needs for the steps of its startup.
 * Components are closed in reverse order, so each may use the earlier ones until it is closed.
 */
record BrokerComponents(
        BrokerContext node,
        ShardRole shards,
        ShardServices services,
        ReplicationRole replication,
        ImageFollower follower,
        ClientListeners listeners,
        HandlerTable handlers) {
    /** Creates all components. If that fails, closing {@code list} releases the components that exist. */
    static BrokerComponents create(NodeResources resources, Lifecycle list) throws IOException {
        SessionMetadata metadata = resources.metadata();
        EventLoopGroup network = resources.network();
        ClusterTls tls = resources.security().cluster();
        PeerConnections peers = new PeerConnections(metadata, network, tls.options());
        BrokerContext node = context(resources, peers, list);

        // Storage. The peers close before the cleaner, which may be waiting for another broker.
        ShardRole shards = list.add(new ShardRole(node, resources.fatal()));
        list.add(new ShardTotals(node.shards(), node.metrics()));
        list.add(new StateCacheShare(node));
        list.add(resources.archive().component());
        CompletableFuture<CarriedState> carried = new CompletableFuture<>(); // Queues provide it before any log opens.
        MoveRole moves = list.add(new MoveRole(node, carried::join, network));
        LogCleaner cleaner = addCleaner(node, moves, list);
        Scrubber scrubber = list.add(new Scrubber(
                node.shards(),
                node.values().get(RewriteKeys.SCRUB_BYTES_PER_SECOND),
                node.values().get(RewriteKeys.SCRUB_INTERVAL_MS)));
        node.metrics().bind(Metric.SCRUB_BYTES_READ, scrubber::bytesRead);
        node.metrics().bind(Metric.SCRUB_PENDING_BYTES, scrubber::pendingBytes);
        KeyIndexer keys = list.add(
                new KeyIndexer(node.shards(), metadata::image, node.topicSettings(), BatchDecompressor::readCopy));
        node.metrics().state().bindKeyIndexes(keys::totals);
        LocalErasures erasures = list.add(new LocalErasures(
                node.id(),
                node.runtime(),
                metadata::image,
                new ErasableShards(node.id(), node.shards(), node.logs()),
                node.config().remoteStorage()));

        list.add(Component.closing(peers::close));

        // Services that requests use, and that therefore outlive the listeners.
        SaslHandlers sasl = list.add(SaslHandlers.of(node.config(), metadata));
        list.add(telemetry(node));
        DataRole data = list.add(new DataRole(node, list.add(storedLimits(node))));
        PeerHighWatermarks watermarks = new PeerHighWatermarks(metadata, network, tls.options());
        list.add(Component.closing(watermarks::close));
        CoordinatorRole coordinators = list.add(new CoordinatorRole(node, watermarks));
        list.add(new ViewReaders(node.id(), metadata, node.peers(), data.fetch(), coordinators::subscribedClients));
        QueueRole queues = list.add(new QueueRole(node, data, coordinators));
        carried.complete(queues.service());

        // Inputs. Images must stop before replication does, because they start fetches.
        TopicPrefetch prefetch = new TopicPrefetch(metadata::image, node.pools().topicReaders());
        ReplicationRole replication = list.add(new ReplicationRole(
                node, tls, resources.descriptors().peers(), prefetch.before(list.peerHandlers()), network));
        ImageFollower follower = list.add(new ImageFollower(node.runtime(), node.shards(), list));
        ClientListeners listeners = list.add(
                new ClientListeners(node, data, queues.shares(), sasl.passwords(), prefetch, resources.descriptors()));
        list.add(new LiveSettings(node, cleaner, listeners.connections()));

        // Watches and background work, which end while the listeners can still send their responses.
        RecoveryRole recovery = new RecoveryRole(node, scrubber);
        list.add(new AdminRole(node, coordinators, data.quotas(), moves, recovery));
        addBackups(node, resources, coordinators.groups(), list);
        Mirroring mirroring =
                addMirroring(node, coordinators.groups(), queues, data.fetch().skipped(), list);
        addErasures(node, resources.archive(), erasures, mirroring, listeners.tombstoneWriter(network), list);
        list.add(recovery);
        addMaintenance(node, list);

        HandlerTable handlers = list.clientHandlers(ApiDescriptors.guard(node.authorizer()));
        listeners.remoteClients(handlers).addTo(list.peerHandlers());
        ShardServices services = new ShardServices(coordinators.transactions(), moves, replication.followed());
        return new BrokerComponents(node, shards, services, replication, follower, listeners, handlers);
    }

    private static BrokerContext context(NodeResources node, PeerCalls peers, Lifecycle list) {
        NodeRuntime runtime = node.platform().runtime();
        NodeConfig config = node.config();
        SessionMetadata metadata = node.metadata();
        MemoryPlan memory = MemoryPlan.of(config.values());
        ClientMemory clients = ClientMemory.of(config, memory, node.heap());
        node.heap().track(HeapShares.Kind.METADATA, () -> metadata.image().footprint());
        return new BrokerContext(
                runtime,
                config,
                metadata,
                new TopicSettingsCache(
                        new TopicConfigs(config.values()), config.node().nodeId()),
                list.add(new AuditedAuthorizer(AccessConfig.of(config.values()).authorizer(metadata::image))),
                ShardRole.startShards(node),
                node.logs(),
                peers,
                list.add(RequestPools.of(runtime, config.get(NodeKeys.IO_THREADS), node.metrics())),
                schemas(config, metadata, list),
                node.heap(),
                memory,
                clients,
                node.metrics());
    }

    private static Registry schemas(NodeConfig config, SessionMetadata metadata, Lifecycle list) {
        ExecutorService workers = metadata.runtime().pool("braid-registry-%d", 2, 30, new LinkedBlockingQueue<>());
        list.add(Component.closing(workers::shutdown));
        Set<String> superUsers = AccessConfig.of(config.values()).superUsers();
        return new Registry(metadata, workers, user -> {
            boolean exempt = user.equals(Principal.ANONYMOUS) || superUsers.contains(user.toString());
            return MemoryPlan.schemaQuota(config.values(), exempt ? "" : user.toString());
        });
    }

    private static LogCleaner addCleaner(BrokerContext node, MoveRole moves, Lifecycle list) {
        SurvivorReads survivors =
                list.add(new SurvivorReads(node.shards(), node.pools().readers()));
        return list.add(new LogCleaner(
                CleanerConfig.of(node.values()),
                node.shards(),
                CompactedTopics.following(node.metadata()::image, node.topicSettings()),
                new LeftoverOriginals(node.runtime(), node.id(), moves, node.topicSettings(), survivors, node.peers()),
                node.metrics().cleaner()));
    }

    private static StoredLimits storedLimits(BrokerContext node) {
        return new StoredLimits(
                node.id(),
                node.metadata(),
                new LeaderBytes(
                        node.id(),
                        node.metadata()::image,
                        node.shards(),
                        node.pools().background()),
                node.peers(),
                node.runtime()::monotonicMs);
    }

    private static ClientTelemetry telemetry(BrokerContext node) {
        PushedMetrics pushed =
                new PushedMetrics(node.memory(), ClientMemory.isPerUser(node.config()), node.runtime()::monotonicMs);
        ClientTelemetry telemetry = new ClientTelemetry(
                node.runtime(),
                node.values(),
                node.metadata()::image,
                pushed,
                node.pools().telemetryDecoder());
        node.metrics()
                .telemetry()
                .bind(new TelemetryMetrics.Source(
                        pushed::clientCount,
                        pushed::seriesCount,
                        telemetry.pushHandler()::rejectedPushes,
                        telemetry.pushHandler()::droppedSeries,
                        pushed::writeTo));
        return telemetry;
    }

    private static void addBackups(
            BrokerContext node, NodeResources resources, GroupCoordinator groups, Lifecycle list) {
        ArchiveRole archive = resources.archive();
        Backups backups = list.add(new Backups(new Backups.Node(
                node.id(),
                node.config().remoteStorage(),
                node.values().get(RemoteStorageKeys.CHECK_INTERVAL_MS),
                archive.fenced().map(store -> store),
                node.metadata(),
                node.shards(),
                node.peers())));
        LocalStorage local = new LocalStorage(
                node.id(),
                node.config().remoteStorage(),
                archive.storage().settings().eraseAfterMs(),
                node.metadata(),
                node.shards(),
                backups::status,
                archive.fenced());
        list.add(new StorageHandler(
                local, node.authorizer(), node.peers(), node.pools().background()));
        archive.store()
                .ifPresent(store -> list.add(new ArchiveSampler(
                        local, store, archive.storage().cache(), node.metrics().archive())));
        list.add(new OnlineRestores(
                new RestoreNode(
                        node.config(),
                        node.runtime(),
                        resources.platform().disk(),
                        archive.fenced().map(store -> store),
                        node.metadata(),
                        node.topicSettings(),
                        node.logs(),
                        archive.reservedBytes(),
                        node.heap().loan(MemoryShare.OFFSET_RESTORE),
                        backups),
                node.shards(),
                groups,
                node.peers(),
                node.authorizer()));
    }

    private static Mirroring addMirroring(
            BrokerContext node, GroupCoordinator groups, QueueRole queues, SkippedRecords skipped, Lifecycle list)
            throws IOException {
        PermittedLogins linkLogins = new EncryptedLogins(
                PermittedLogins.inFiles(node.values().get(LinkLoginKeys.FILES)),
                LinkKey.of(node.config()),
                node.runtime().random());
        Mirroring mirroring = list.add(new Mirroring(
                new Mirroring.Node(
                        node.config(),
                        node.metadata(),
                        node.authorizer(),
                        node.shards(),
                        groups,
                        new QueueStartOffsets(node, queues),
                        node.peers(),
                        linkLogins,
                        node.pools().background()),
                node.memory().bytes(MemoryShare.MIRROR_FETCHES),
                skipped));
        list.add(new MirrorSampler(node.metadata(), mirroring, node.metrics().mirrors()));
        return mirroring;
    }

    private static void addErasures(
            BrokerContext node,
            ArchiveRole archive,
            LocalErasures local,
            Mirroring mirroring,
            Tombstones.Writer writer,
            Lifecycle list) {
        ErasureService service = list.add(new ErasureService(
                new ErasureNode(
                        node.config(), node.metadata(), archive.fenced().map(store -> store), mirroring::ranges),
                local,
                node.shards(),
                node.schemas().parsed(),
                writer,
                node.peers(),
                node.authorizer(),
                node.pools().background()));
        node.metrics().bind(Metric.ERASURES_UNFINISHED, service::unfinished);
        node.metrics().bind(Metric.ERASURES_OVERDUE, service::overdue);
        node.metrics().bind(Metric.ERASURES_TOO_SLOW, service::tooSlow);
    }

    private static void addMaintenance(BrokerContext node, Lifecycle list) {
        list.add(new ExpiredTokens(node.id(), node.metadata(), node.values()));
        list.add(new LoadReporter(node));
        LinkProbes links = list.add(new LinkProbes(node));
        long balanceIntervalMs = node.config().quorum().balanceIntervalMs();
        if (balanceIntervalMs > 0) {
            list.add(new PreferredLeaderHandover(
                    node.id(),
                    balanceIntervalMs,
                    node.metadata(),
                    node.shards(),
                    links::isUnreachable,
                    node.runtime()::nowNs));
        }
        if (node.config().topics().deleteEnabled()) {
            list.add(new StreamExpiry(node.id(), node.metadata(), node.shards()));
        }
        list.add(new EmptyTopics(
                node.id(),
                node.metadata(),
                node.shards(),
                node.peers(),
                node.runtime()::monotonicMs,
                node.heap().loan(MemoryShare.EMPTY_TOPICS),
                node.logs().paths().get(0),
                node.config().topics().deleteEnabled()));
    }
}
