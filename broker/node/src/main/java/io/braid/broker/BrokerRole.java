package io.braid.broker;

import io.braid.broker.authentication.DecoyCredentials;
import io.braid.broker.cleaner.CleanerConfig;
import io.braid.broker.cleaner.CompactedTopics;
import io.braid.broker.cleaner.LeftoverOriginals;
import io.braid.broker.cleaner.LogCleaner;
import io.braid.broker.cleaner.SurvivorReads;
import io.braid.broker.config.HostPort;
import io.braid.broker.config.Listener;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeKeys;
import io.braid.broker.config.SaslKeys;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.delegation.ExpiredTokens;
import io.braid.broker.empty.EmptyTopics;
import io.braid.broker.http.HttpService;
import io.braid.broker.http.api.HttpApi;
import io.braid.broker.metrics.NodeGauges;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.HighWatermarks;
import io.braid.broker.replication.PeerConnections;
import io.braid.broker.replication.ShardRecovery;
import io.braid.broker.shard.InSyncChangeBatches;
import io.braid.broker.shard.LogDirectories;
import io.braid.broker.shard.ShardLoads;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.Endpoint;
import io.braid.image.ShardImage;
import io.braid.log.LogDirectory;
import io.braid.log.config.LogConfig;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.BrokerSession;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.ControllerConnector;
import io.braid.quorum.QuorumNode;
import io.braid.quorum.SessionConfig;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.QuorumInfo;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires the broker's components together, and orders their startup and shutdown.
 *
 * <p>Startup has three steps. The constructor opens the logs and starts recovery. {@link #register} starts to register
 * with the controllers. {@link #serve} waits for both, binds the client listeners, accepts leadership and admits
 * requests. Owned by the thread that starts and stops the node.
 */
final class BrokerRole implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRole.class);
    private static final long REGISTER_TIMEOUT_S = 120;
    private static final long RECOVERY_TIMEOUT_S = 10;
    private static final long LEAVE_TIMEOUT_S = 5;

    /**
     * How long to keep serving after a handover. A client that receives the new leader in a response goes there
     * directly, whereas a disconnected client must request metadata first.
     */
    private static final long HANDOVER_GRACE_MS = 150;

    /** How long a stopping broker waits for followers to acknowledge outstanding entries. */
    private static final long QUIESCE_MS = 200;

    /**
     * The window for batching ISR changes. When a follower catches up, its shards all notice within a few milliseconds.
     */
    private static final long IN_SYNC_ROUND_MS = 20;

    private static final long CUT_OFF_INTERVAL_MS = 500;
    private static final long SPACE_INTERVAL_MS = 1000;

    private final NodeConfig config;
    private final NodePlatform platform;
    private final NodeSecurity security;
    private final LogDirectories directories;
    private final Shards shards;
    private final ImageFollower follower;
    private final SessionMetadata metadata;
    private final SessionMembership membership = new SessionMembership();
    private final ReplicationRole replication;
    private final TopicSettingsCache topicSettings;
    private final PeerConnections peers;
    private final EmptyTopics emptyTopics;
    private final ShardRecovery shardRecovery;
    private final NodeHandlers handlers;
    private final ArchiveRole archive;
    private final List<ReservedPort> ports;
    private final EventLoopGroup group;
    private final NodeMetrics metrics;
    private final TimerThread timers = new TimerThread();
    private final CompletableFuture<Void> recovered;
    private final AtomicReference<QuorumNode.FatalListener> fatal = new AtomicReference<>((reason, cause) -> {});
    private final LogCleaner cleaner;
    private final ClientListeners listeners;
    private Optional<HttpApi> http = Optional.empty();
    private CompletableFuture<Void> warmedUp = CompletableFuture.completedFuture(null);
    private volatile BrokerSession session;

    /**
     * Opens the shards' logs and starts to recover them in the background.
     *
     * @param usable the entries of {@code log.dirs} that could be opened
     * @param ports the reserved ports of {@code listeners}
     */
    BrokerRole(
            NodeConfig config,
            NodePlatform platform,
            HeapShares heap,
            NodeSecurity security,
            Map<Path, LogDirectory> usable,
            LogConfig logConfig,
            ArchiveRole archive,
            List<ReservedPort> ports,
            EventLoopGroup group,
            NodeMetrics metrics,
            NodeHandlers.Quorum quorum)
            throws IOException {
        this.config = config;
        this.platform = platform;
        this.security = security;
        DirectMemory memory = DirectMemory.of(config);
        memory.log(config.values());
        this.ports = ports;
        this.group = group;
        this.metrics = metrics;
        LogDirectories logs = new LogDirectories(config.log().directories(), usable);
        this.directories = logs;
        this.metadata = new SessionMetadata(metrics.commands(), () -> heap.limit(HeapShares.Kind.METADATA));
        heap.track(HeapShares.Kind.METADATA, () -> metadata.image().footprint());
        this.shards = new Shards(
                NodeRuntime.SYSTEM,
                new ReplicaConfig(
                        config.node().nodeId(),
                        logConfig.flush(),
                        config.replication().lagTimeMaxMs()),
                logs,
                config.requests().shardThreads(),
                new InSyncChangeBatches(
                        metadata::submit,
                        () -> metadata.image().metadataVersion() >= MetadataVersion.IN_SYNC_ROUNDS,
                        CompletableFuture.delayedExecutor(IN_SYNC_ROUND_MS, TimeUnit.MILLISECONDS, Runnable::run)),
                (batches, records, bytes) -> metrics.log().onAppended(batches, bytes, records));
        this.topicSettings = new TopicSettingsCache(
                new TopicConfigs(config.values()), config.node().nodeId());
        this.peers = new PeerConnections(membership, group, security.cluster().options());
        this.handlers = new NodeHandlers(
                config, platform, metadata, shards, logs, topicSettings, metrics, quorum, memory, heap, peers, archive);
        this.listeners = new ClientListeners(config, metadata, handlers, metrics, memory);
        this.emptyTopics = new EmptyTopics(
                config.node().nodeId(),
                metadata,
                shards,
                peers,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        this.shardRecovery = new ShardRecovery(config.node().nodeId(), metadata, shards.replication(), peers);
        PeerHandlers peerHandlers = new PeerHandlers();
        listeners.addTo(peerHandlers);
        shardRecovery.addTo(peerHandlers);
        peerHandlers.register(this::serveSnapshot, ReplicationApis.FETCH_METADATA);
        emptyTopics.addTo(peerHandlers);
        MoveRole moves = new MoveRole(
                config,
                metadata,
                shards,
                peers,
                topicSettings,
                handlers.queues().service(),
                group);
        moves.addTo(peerHandlers);
        shards.onMoves(moves);
        handlers.useMoves(moves);
        SurvivorReads survivors = new SurvivorReads(shards, handlers.readers());
        survivors.addTo(peerHandlers);
        this.cleaner = new LogCleaner(
                CleanerConfig.of(config.values()),
                shards,
                CompactedTopics.following(metadata::image, topicSettings),
                new LeftoverOriginals(
                        NodeRuntime.SYSTEM, config.node().nodeId(), moves, topicSettings, survivors, peers),
                metrics.cleaner());
        handlers.stored().addTo(peerHandlers);
        handlers.mirroring().addTo(peerHandlers);
        handlers.backups().addTo(peerHandlers);
        handlers.restores().addTo(peerHandlers);
        handlers.storage().addTo(peerHandlers);
        this.archive = archive;
        archive.connect(metadata);
        handlers.transactions().addTo(peerHandlers);
        handlers.queues().addTo(peerHandlers);
        this.replication = new ReplicationRole(
                config, security.cluster(), shards, membership, peerHandlers, group, metrics.requests(), memory);
        handlers.groups().useHighWatermarks(highWatermarks());
        shards.onFollowing(replication.followed());
        LiveSettings settings = new LiveSettings(config, logs, cleaner, handlers, listeners.connections());
        this.follower = new ImageFollower(
                shards,
                image -> {
                    if (image.metadataVersion() >= MetadataVersion.STATE_ON_DISK) {
                        logConfig.formats().allowNewest();
                    }
                    moves.onImage(image);
                    archive.onImage(image);
                    replication.onImage(image);
                    settings.onImage(image);
                },
                (image, changes) -> {
                    handlers.groups().apply(image, changes);
                    handlers.transactions().apply(image);
                    handlers.queues().service().apply(image);
                    handlers.quotas().onImage(image, changes);
                    handlers.mirroring().onImage(image);
                });
        new BrokerMetrics(config, metrics, metadata, shards, handlers).schedule(timers);
        this.recovered = CompletableFuture.runAsync(
                () -> {
                    try {
                        shards.recover(recoveryThreads());
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                },
                runnable -> new Thread(runnable, "braid-recovery").start());
        ShardTotals totals = new ShardTotals(shards);
        totals.bind(metrics.gauges());
        totals.schedule(timers);
        ArchiveSampler sampler = new ArchiveSampler(handlers.storage().local(), metrics.archive());
        archive.store()
                .ifPresent(store -> sampler.start(store, archive.storage().cache(), timers));
        new StateCacheShare(heap, logConfig.state(), shards.transactionLimit()).schedule(timers);
        metrics.gauges().bind(NodeGauges.Level.HEAP_POOL_USED, heap::usedBytes);
        metrics.gauges().bind(NodeGauges.Level.HEAP_POOL_LIMIT, heap::poolBytes);
        metrics.state().bind(logConfig.state(), shards.counters(), shards.transactionLimit());
        handlers.transactions().schedule(timers);
        handlers.auditedAuthorizer().schedule(timers);
        handlers.telemetry().schedule(timers);
        replication.schedule(timers);
        timers.every(SPACE_INTERVAL_MS, this::pollDirectories);
    }

    /**
     * Starts to register with the controllers, which may still be starting, and returns without waiting.
     *
     * @param connector connects to controllers that the metadata lists
     * @param clusterId the cluster that the local data belongs to, or an empty string if there is none yet
     * @param cleanShutdownEpoch the broker epoch of the last run if it ended cleanly, or -1
     * @param fatal notified when the broker must stop
     */
    void register(
            List<ControllerChannel> controllers,
            ControllerConnector connector,
            String clusterId,
            long cleanShutdownEpoch,
            QuorumNode.FatalListener fatal)
            throws IOException {
        this.fatal.set(fatal);
        SessionConfig defaults = SessionConfig.of(registration(cleanShutdownEpoch));
        session = BrokerSession.start(
                NodeRuntime.SYSTEM,
                new SessionConfig(
                        defaults.registration(),
                        clusterId,
                        Duration.ofMillis(config.quorum().heartbeatIntervalMs()),
                        Duration.ofMillis(config.quorum().requestTimeoutMs()),
                        defaults.retryBackoff(),
                        defaults.commandTimeout(),
                        security.metadataPeers(group)),
                controllers,
                connector,
                fatal);
    }

    private void serveSnapshot(RequestContext context) {
        if (session == null) {
            context.close("the broker has no metadata yet");
        } else {
            var unused =
                    session.serveSnapshot((FetchMetadataRequest) context.body()).thenAccept(context::reply);
        }
    }

    /** Waits for registration and recovery, and then starts to serve clients. */
    void serve() throws IOException, InterruptedException {
        await(session.ready(), "register with the controllers in controller.quorum.voters");
        metadata.bind(session);
        membership.bind(session);
        await(recovered, "recover");
        session.onImage(follower::follow);
        follower.applyFull(session.image());
        replication.open();
        createInitialUsers();
        storeDecoySecret();
        // Bind before this broker can be advertised as a leader, so that an early client waits briefly instead of
        // failing to connect.
        listeners.bind(ports, security, group);
        await(session.unfence(), "accept leadership");
        follower.drain();
        // Apply the newest image, so that every shard that it assigns to this broker is ready to lead.
        follower.applyFull(session.image());
        startServingTasks();
        listeners.open();
        // Warm up the append path while the first client is still fetching metadata.
        warmedUp = CompletableFuture.runAsync(
                directories::rehearseAppend, runnable -> new Thread(runnable, "braid-rehearsal").start());
    }

    /** Returns the state of the quorum as the active controller reports it. */
    CompletableFuture<QuorumInfo> quorum() {
        return session.quorum();
    }

    SessionMetadata metadata() {
        return metadata;
    }

    long brokerEpoch() {
        return session.brokerEpoch();
    }

    String clusterId() {
        return session.image().clusterId();
    }

    /** Opens the REST API under {@code /v1}. Call once the broker is serving. */
    HttpService http() {
        HttpApi opened = HttpInterface.open(config, metadata, handlers, metrics.history(), listeners.gateway());
        http = Optional.of(opened);
        return opened;
    }

    /** Returns the address of each client listener, in configuration order. */
    List<InetSocketAddress> addresses() {
        return listeners.addresses();
    }

    /** Returns the address of the inter-broker listener. */
    InetSocketAddress replicationAddress() {
        return replication.address();
    }

    /** Hands over leadership, sends pending responses, and closes the logs cleanly. */
    @Override
    public void close() {
        if (session != null && session.brokerEpoch() >= 0) {
            try {
                List<Integer> led = ledWithOthers();
                shards.quiesce(led, QUIESCE_MS).get();
                session.leave().get(LEAVE_TIMEOUT_S, TimeUnit.SECONDS);
                if (!led.isEmpty() && ledWithOthers().isEmpty()) {
                    Thread.sleep(HANDOVER_GRACE_MS);
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn("event=left_without_handover reason=\"{}\"", e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        timers.close();
        emptyTopics.close();
        handlers.mirroring().close();
        handlers.backups().close();
        handlers.restores().close();
        handlers.stopWatches();
        http.ifPresent(HttpApi::close);
        listeners.close();
        follower.close();
        replication.close();
        handlers.groups().close();
        handlers.transactions().close();
        handlers.queues().close();
        peers.close();
        cleaner.close();
        warmedUp.join();
        awaitRecovered();
        shards.close();
        handlers.close();
        if (session != null) {
            session.close();
        }
    }

    /**
     * Waits for recovery, because a log opened after the others were closed would stay open and look like an unclean
     * shutdown.
     */
    private void awaitRecovered() {
        try {
            recovered.get(RECOVERY_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("event=stopped_while_recovering reason=\"{}\"", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts the background work that needs a registered broker with current metadata. */
    private void startServingTasks() {
        new RetentionSchedule(shards::retain, session::image, topicSettings)
                .start(timers, config.log().retentionCheckIntervalMs());
        cleaner.start();
        shardRecovery.schedule(timers);
        handlers.stored().schedule(timers);
        archive.startClaims();
        handlers.backups().schedule(timers);
        handlers.restores().schedule(timers);
        new ExpiredTokens(config.node().nodeId(), metadata).schedule(timers, config.values());
        if (config.topics().deleteEnabled()) {
            emptyTopics.schedule(timers);
        }
        new LoadReporter(config.node().nodeId(), session, new ShardLoads(shards, directories), directories)
                .schedule(timers);
        long balanceIntervalMs = config.quorum().balanceIntervalMs();
        if (balanceIntervalMs > 0) {
            new PreferredLeaderHandover(config.node().nodeId(), balanceIntervalMs, metadata, shards, System::nanoTime)
                    .schedule(timers);
        }
        Duration sessionTimeout = Duration.ofMillis(config.quorum().sessionTimeoutMs());
        timers.every(CUT_OFF_INTERVAL_MS, () -> {
            if (!session.isAcknowledgedWithin(sessionTimeout)) {
                shards.onCutOff();
            }
        });
    }

    /** Returns the shards that this broker leads and that have another replica. */
    private List<Integer> ledWithOthers() {
        int self = config.node().nodeId();
        return session.image().shards().stream()
                .filter(shard -> shard.leader() == self && shard.replicas().size() > 1)
                .map(ShardImage::id)
                .toList();
    }

    /** Creates the initial users before clients connect, because a client may not retry a failed authentication. */
    private void createInitialUsers() throws IOException, InterruptedException {
        Optional<Command> command = security.users().missing(metadata.image());
        if (command.isPresent()) {
            await(
                    metadata.submit(command.get()).thenAccept(result -> {
                        if (result.ok()) {
                            LOG.info("event=first_users_made");
                        } else { // for example, metadata.version must be raised first, which needs a running node
                            LOG.warn("event=first_users_not_made reason=\"{}\"", result.message());
                        }
                    }),
                    "create the users in " + SaslKeys.INITIAL_USERS);
        }
    }

    /**
     * Stores the secret for the decoy credentials of unknown users. It is missing if an older release created the
     * cluster's users.
     */
    private void storeDecoySecret() throws IOException, InterruptedException {
        Optional<Command> command = DecoyCredentials.missing(metadata.image());
        if (command.isPresent()) {
            await(
                    metadata.submit(command.get()).thenAccept(result -> {
                        if (!result.ok()) { // the next startup or user change stores the secret
                            LOG.warn("event=decoy_secret_not_stored reason=\"{}\"", result.message());
                        }
                    }),
                    "store the secret for unknown users");
        }
    }

    /** Returns a source for the high watermarks of any broker, including this one. */
    private HighWatermarks highWatermarks() {
        HighWatermarks here = new LedHighWatermarks(metadata::image, shards, handlers.background());
        int self = config.node().nodeId();
        return (broker, partitions) -> (broker == self ? here : replication.peers()).fetch(broker, partitions);
    }

    private int recoveryThreads() {
        return config.values().isSet(NodeKeys.RECOVERY_THREADS.name())
                ? config.log().recoveryThreadsPerDirectory()
                        * config.log().directories().size()
                : Runtime.getRuntime().availableProcessors();
    }

    private void pollDirectories() {
        shards.pollDirectories();
        if (directories.allFailed()) {
            fatal.get().onFatal("all directories in log.dirs have failed", null);
        }
    }

    private Command.RegisterBroker registration(long cleanShutdownEpoch) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        List<Listener> advertised = config.listeners().advertised();
        for (int i = 0; i < advertised.size(); i++) {
            HostPort address = advertised.get(i).address();
            int port = address.port() == 0 ? ports.get(i).port() : address.port();
            endpoints.add(new Endpoint(advertised.get(i).name(), address.host(), port));
        }
        endpoints.add(replication.endpoint());
        return new Command.RegisterBroker(
                config.node().nodeId(),
                Uuid.randomUuid(),
                platform.bootId(),
                directories.directoryIds(),
                endpoints,
                config.node().rack(),
                MetadataVersion.supported(),
                cleanShutdownEpoch);
    }

    private static void await(CompletableFuture<Void> step, String action) throws IOException, InterruptedException {
        try {
            step.get(REGISTER_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() instanceof java.io.UncheckedIOException u ? u.getCause() : e.getCause();
            throw new IOException("the broker could not " + action + ": " + cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new IOException("the broker could not " + action + " within " + REGISTER_TIMEOUT_S + " s", e);
        }
    }
}
