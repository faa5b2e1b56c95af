package io.braid.broker;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.config.key.RewriteKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.http.AdminServer;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.metrics.SecurityGaps;
import io.braid.broker.resource.DescriptorWatch;
import io.braid.broker.resource.DiskMonitor;
import io.braid.broker.resource.HeapShares;
import io.braid.broker.resource.MemoryReport;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.start.IdentityRepair;
import io.braid.broker.start.InitialCatchUp;
import io.braid.broker.start.ListenerPorts;
import io.braid.broker.start.MetaProperties;
import io.braid.broker.start.MetadataStorage;
import io.braid.broker.start.MinimumLevelWait;
import io.braid.broker.start.NodeStartException;
import io.braid.broker.start.OwnerOnly;
import io.braid.broker.start.RestartEvidence;
import io.braid.broker.start.StartFailure;
import io.braid.broker.start.UnverifiedLogs;
import io.braid.broker.tls.CertificateExpiry;
import io.braid.broker.tls.CertificateFiles;
import io.braid.broker.tls.ClusterTls;
import io.braid.controller.state.MinimumLevel;
import io.braid.image.ClusterImage;
import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.LogDirectoryInUseException;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.SegmentStore;
import io.braid.log.disk.Uninterrupted;
import io.braid.log.state.StateBudget;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.QuorumController;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.ControllerConnector;
import io.braid.quorum.store.TopicStore;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node: a controller, a broker or both, depending on {@code process.roles}.
 *
 * <p>Startup locks the directories, reserves the ports, starts Raft and registers the broker while the shard logs
 * recover, obtains the cluster id and the metadata image, waits for recovery, opens the client ports, accepts
 * leadership, and finally admits requests. {@link #close} reverses these steps. Both methods block, and each must be
 * called only once.
 */
public final class BraidNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BraidNode.class);

    /** The name prefixes of the thread pools that serve requests and own no shared state. */
    private static final List<String> REQUEST_THREADS =
            List.of("braid-login", "braid-admin", "braid-check", "braid-reader", "braid-http");

    private final NodeConfig config;
    private final NodePlatform platform;
    private final NodeRuntime runtime;
    private final StateBudget stateBudget = new StateBudget(0);
    private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<String> fatal = new AtomicReference<>();
    private final CompletableFuture<Void> controllerFailure = new CompletableFuture<>();
    private final MinimumLevelWait minimumLevel = new MinimumLevelWait(this::failure);
    private volatile boolean serving;
    private volatile BrokerSession.Storage storage;
    private QuorumController controller;
    private ArchiveRole archive;
    private BrokerRole broker;
    private AdminServer admin;

    private BraidNode(NodeConfig config, NodePlatform platform) {
        this.config = config.on(platform.files());
        this.platform = platform;
        this.runtime = platform.runtime();
    }

    /**
     * Starts a node and returns when it is serving.
     *
     * @throws NodeStartException if the node cannot start; everything that was opened has been closed again
     */
    public static BraidNode start(NodeConfig config) throws NodeStartException {
        return start(config, NodePlatform.SYSTEM);
    }

    /** Like {@link #start(NodeConfig)}, but on another platform, such as a simulated machine. */
    public static BraidNode start(NodeConfig config, NodePlatform platform) throws NodeStartException {
        BraidNode node = new BraidNode(config, platform);
        try {
            node.run();
            return node;
        } catch (NodeStartException e) {
            node.close();
            throw e;
        } catch (LogDirectoryInUseException e) {
            node.close();
            throw new NodeStartException(
                    e.getMessage() + "; a second node on this machine needs its own directory and ports: --data DIR "
                            + ListenerPorts.freePorts(config),
                    e);
        } catch (LogDirectoryException e) {
            node.close();
            throw new NodeStartException(e.getMessage(), e);
        } catch (IOException e) {
            node.close();
            throw new NodeStartException(StartFailure.reason(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            node.close();
            throw new NodeStartException("interrupted while starting", e);
        }
    }

    /** Returns the line that the command line prints once the node is serving. */
    public String readyLine(long startedMs) {
        StringBuilder line = new StringBuilder("braid ready node=")
                .append(config.node().nodeId())
                .append(" roles=")
                .append(config.node().roles().stream()
                        .sorted()
                        .map(role -> role.name().toLowerCase(java.util.Locale.ROOT))
                        .collect(Collectors.joining(",")));
        if (broker != null) {
            line.append(" kafka=")
                    .append(broker.addresses().stream().map(BraidNode::format).collect(Collectors.joining(",")));
        }
        if (controller != null) {
            line.append(" controller=").append(format(controller.address()));
        }
        if (broker != null) {
            line.append(" inter-broker=").append(format(broker.replicationAddress()));
            broker.streamAddress().ifPresent(address -> line.append(" stream=").append(format(address)));
            broker.mqttAddress().ifPresent(address -> line.append(" mqtt=").append(format(address)));
        }
        return line.append(" admin=")
                .append(format(admin.localAddress()))
                .append(" data=")
                .append(config.logDirectories().stream()
                        .map(p -> p.toAbsolutePath().normalize().toString())
                        .collect(Collectors.joining(",")))
                .append(" ms=")
                .append(runtime.wallMs() - startedMs)
                .toString();
    }

    /** Returns the address of each client listener. */
    public List<InetSocketAddress> kafkaAddresses() {
        return broker == null ? List.of() : broker.addresses();
    }

    public Optional<InetSocketAddress> mqttAddress() {
        return broker == null ? Optional.empty() : broker.mqttAddress();
    }

    public InetSocketAddress adminAddress() {
        return admin.localAddress();
    }

    /** Returns the metadata of a node that is a broker. */
    MetadataSource metadata() {
        return broker.metadata();
    }

    /** Waits until the node is closed or fails, and returns the reason if it failed. */
    public Optional<String> awaitStopped() throws InterruptedException {
        stopped.await();
        return failure();
    }

    /**
     * Handles an uncaught throwable. The node stops if a shard thread dies or the JVM reports an error, because shared state may be
     * half-changed. A stack overflow on a thread that only serves requests affects one request, and the pool replaces the thread.
     */
    public void onThreadDied(Thread thread, Throwable cause) {
        String name = thread.getName();
        boolean confined =
                cause instanceof StackOverflowError && REQUEST_THREADS.stream().anyMatch(name::startsWith);
        if (name.startsWith("braid-") && !confined && (cause instanceof Error || name.startsWith("braid-shard-"))) {
            onFatal("thread " + name + " died: " + cause, cause);
        } else {
            LOG.error("event=thread_died thread={}", name, cause);
        }
    }

    /** Stops the node. Interrupts are deferred, because they would close files in use and prevent a clean stop. */
    @Override
    public void close() {
        try {
            Uninterrupted.call(runtime, () -> {
                closeAll();
                return null;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ArchiveRole archive() {
        return archive;
    }

    /** Returns the shards of a node that is a broker. */
    Shards shards() {
        return broker.shards();
    }

    private void closeAll() {
        serving = false;
        if (archive != null) {
            archive.storage().cache().onStopping();
        }
        AutoCloseable next;
        while ((next = toClose.poll()) != null) {
            try {
                next.close();
            } catch (Exception e) {
                LOG.warn("event=close_failed", e);
            }
        }
        stopped.countDown();
    }

    private void run() throws NodeStartException, LogDirectoryException, IOException, InterruptedException {
        StartChecks.beforeStart(config);
        CertificateFiles certificates = opened(new CertificateFiles(runtime, CertificateFiles.INTERVAL));
        NodeSecurity security = NodeSecurity.of(config, certificates, runtime.random());
        certificates.warnDaily();
        NodeMetrics metrics = opened(new NodeMetrics(runtime));
        CertificateExpiry expiry = certificates.expiry();
        for (CertificateExpiry.Store store : expiry.stores()) {
            metrics.bind(
                    Metric.CERTIFICATE_REMAINING,
                    () -> expiry.remainingSeconds(store),
                    store.listener(),
                    store.setting());
        }
        MemoryPlan plan = MemoryPlan.of(config.values());
        HeapShares heap = new HeapShares(plan);
        SessionMetadata metadata = new SessionMetadata(
                runtime, metrics.commands(), () -> storage.topics(), () -> heap.limit(HeapShares.Kind.METADATA));
        new SecurityGaps(config, metadata::image, runtime::wallMs)
                .forEachKind((kind, count) -> metrics.bind(Metric.SECURITY_GAPS, count, kind));
        archive = opened(new ArchiveRole(config, platform, metadata));
        Map<Path, LogDirectory> directories = Uninterrupted.call(runtime, () -> openDirectories(metrics));
        List<MetaProperties> metas = new ArrayList<>();
        for (Path path : directories.keySet()) {
            metas.add(Uninterrupted.call(
                    runtime, () -> MetaProperties.open(path, config.node().nodeId())));
        }
        RestartEvidence evidence = new RestartEvidence(List.copyOf(directories.values()), metas);
        archive.onDirectoriesOpened(directories.values(), metas);
        ListenerPorts ports = opened(ListenerPorts.reserve(runtime, config));
        MemoryReport.log(plan); // after the checks whose failure must be the only line of output
        EventLoopGroup group = eventLoops(metrics);
        DescriptorWatch descriptors = opened(new DescriptorWatch(runtime, platform.descriptors()));
        admin = opened(startAdmin(config.listeners().admin(), metrics, security));
        admin.useDescriptors(descriptors.budget(), metrics.requests());
        // Created before the broker, so that it is closed only after the broker has left the cluster.
        EventLoopGroup controllerLoops = controllerLoops();
        storage = config.node().isController()
                ? MetadataStorage.ofController(runtime, config, this::onFatal)
                : MetadataStorage.ofBroker(
                        runtime, config, directories.keySet().iterator().next(), this::onFatal);
        TopicStore topics = opened(storage.topics());
        topics.cache().onFileRead(metrics.topicFiles()::onRead);
        if (config.node().isController()) {
            controller = opened(ControllerRole.start(
                    runtime,
                    config,
                    platform,
                    heap,
                    security.peers(),
                    descriptors.peers(),
                    topics,
                    controllerLoops,
                    metrics.requests(),
                    this::onControllerFailed));
            if (!config.node().isBroker()) { // a broker reports its own certificates
                controller.reportCertificateExpiry(expiry::firstExpiryMs);
            }
            quorumGauges(metrics);
            metrics.balancer().bind(controller.balancer());
        } else {
            metrics.bind(Metric.QUORUM_LEADER, () -> -1);
        }
        topicGauges(metrics, topics, controller == null ? metadata::image : controller.node()::image);
        if (config.node().isBroker()) {
            broker = opened(Uninterrupted.call(
                    runtime,
                    () -> new BrokerRole(new NodeResources(
                            platform,
                            config,
                            heap,
                            security,
                            metrics,
                            metadata,
                            new LogDirectories(config.logDirectories(), directories),
                            logConfig(),
                            archive,
                            ports.clients(),
                            descriptors,
                            group,
                            this::onFatal))));
            register(evidence, metas.get(0), controllerLoops, security.peers().controllers());
        }
        if (controller != null) {
            ControllerRole.awaitReady(controller, controllerFailure);
            OwnerOnly.restrict(MetadataStorage.controllerDirectory(config)); // files from a first start
        }
        if (broker != null) {
            serveBroker(metas, evidence, metrics);
        }
        if (controller != null) {
            controller.discardCorruptLog();
        }
        opened(new IdentityRepair(runtime, directories.keySet(), MetadataStorage.controllerDirectory(config)));
        monitorDisks(List.copyOf(directories.keySet()), metadata, metrics);
        serving = true;
    }

    private void monitorDisks(List<Path> logDirectories, SessionMetadata metadata, NodeMetrics metrics) {
        int thresholdMs = config.get(ReplicationKeys.SLOW_DISK_THRESHOLD_MS);
        if (thresholdMs == 0) {
            return;
        }
        List<DiskMonitor.Watcher> watchers = new ArrayList<>();
        if (broker != null) {
            watchers.add(new DiskMonitor.Watcher(logDirectories, metadata.session()::onDiskState));
        }
        if (controller != null) {
            watchers.add(new DiskMonitor.Watcher(List.of(config.quorum().directory()), controller::onDiskState));
        }
        opened(new DiskMonitor(
                runtime,
                thresholdMs,
                watchers,
                () -> config.quorum().voters().size() > 1
                        || metadata.image().brokers().size() > 1,
                metrics));
    }

    private AdminServer startAdmin(HostPort address, NodeMetrics metrics, NodeSecurity security) throws IOException {
        try {
            return AdminServer.start(
                    runtime,
                    address.toBind(),
                    metrics::scrape,
                    security.metrics(),
                    this::notReady,
                    this::failure,
                    security.admin());
        } catch (IOException e) {
            if (!config.hasOptionalAdminPort() || address.port() == 0) {
                throw e;
            }
            LOG.warn("event=admin_port_in_use address={} reason=\"using a free port; set admin.listener\"", address);
            return startAdmin(address.onAnyPort(), metrics, security);
        }
    }

    /**
     * Registers the broker before the quorum has formed, so that the first active controller does not consider it dead.
     */
    private void register(RestartEvidence evidence, MetaProperties meta, EventLoopGroup controllerLoops, ClusterTls tls)
            throws IOException {
        evidence.report();
        ConnectOptions options = tls.options();
        ControllerConnector connector = named -> new SocketControllerChannel(named, controllerLoops, options);
        broker.register(
                storage,
                channels(connector, controllerLoops, options),
                connector,
                meta.clusterId().orElse(""),
                evidence);
    }

    private void serveBroker(List<MetaProperties> metas, RestartEvidence evidence, NodeMetrics metrics)
            throws NodeStartException, IOException, InterruptedException {
        int id = config.node().nodeId();
        broker.serve(evidence, minimumLevel);
        metrics.unverifiedLogs()
                .add(UnverifiedLogs.report(evidence, metadata().image(), id).size());
        for (MetaProperties meta : metas) {
            if (meta.clusterId().isPresent() && !meta.clusterId().get().equals(broker.clusterId())) {
                throw new NodeStartException("the data in " + config.logDirectories()
                        + " (log.dirs) belongs to cluster " + meta.clusterId().get()
                        + ", but the controllers (controller.quorum.voters) belong to cluster " + broker.clusterId()
                        + "; correct one of the two settings");
            }
            Uninterrupted.call(runtime, () -> {
                meta.save(broker.clusterId(), broker.brokerEpoch());
                return null;
            });
        }
        evidence.onRegistered();
        var unused = broker.metadata().submit(UnverifiedLogs.onSaved(evidence, id));
        var catchUp = new InitialCatchUp(id, () -> metadata().image().shards(), runtime::steadyMs);
        admin.useBrokerChecks(catchUp::leaderless, catchUp::pending);
        admin.open(broker.http());
    }

    /**
     * Opens the usable log directories. A failed disk takes only its own shards offline; startup fails only if every
     * directory has failed.
     */
    private Map<Path, LogDirectory> openDirectories(NodeMetrics metrics) throws LogDirectoryException {
        Map<Path, LogDirectory> usable = new LinkedHashMap<>();
        LogListener events = metrics.log();
        Map<Path, LogDirectoryException> failures = new LinkedHashMap<>();
        for (Path path : config.logDirectories()) {
            try {
                usable.put(
                        path,
                        opened(LogDirectory.open(
                                path,
                                logConfig(),
                                events,
                                SegmentStore.LOCAL,
                                runtime,
                                platform.disk(),
                                platform.memory())));
            } catch (LogDirectoryException e) {
                if (!(e.getCause() instanceof IOException)) {
                    throw e; // not a disk failure: the directory is in use or has another format version
                }
                failures.put(path, e);
            }
        }
        if (usable.isEmpty()) {
            String all = failures.entrySet().stream()
                    .map(one -> StartFailure.unusable(
                            NodeKeys.LOG_DIRS, one.getKey(), one.getValue().getCause()))
                    .collect(Collectors.joining("; "));
            throw new LogDirectoryException(all, failures.values().iterator().next());
        }
        failures.forEach(events::onFailed);
        return usable;
    }

    private LogConfig logConfig() {

        stateBudget.limitTo(MemoryPlan.of(config.values()).bytes(MemoryShare.STATE_CACHE));
        LogConfig configured = new LogConfig(
                config.get(NodeKeys.LOG_SEGMENT_INITIAL_BYTES),
                config.get(NodeKeys.LOG_SEGMENT_BYTES),
                config.get(NodeKeys.LOG_ROLL_MS),
                config.get(TopicDefaultKeys.FLUSH),
                config.get(NodeKeys.LOG_FLUSH_BYTES),
                NodeKeys.flushIntervalMs(config.values()),
                0, // LiveSettings enables the journal once the metadata version is known.
                config.get(NodeKeys.LOG_CHECKPOINT_BYTES),
                config.get(NodeKeys.LOG_MIN_FREE_BYTES) + archive.reservedBytes(),
                config.get(NodeKeys.PRODUCER_ID_EXPIRATION_MS),
                stateBudget,
                RewriteKeys.settings(config.values()),
                archive.storage());
        return platform.logSizes().apply(configured);
    }

    /** Returns an in-process channel to this node's controller and socket channels to the others. */
    private List<ControllerChannel> channels(
            ControllerConnector connector, EventLoopGroup loops, ConnectOptions options) {
        List<ControllerChannel> channels = new ArrayList<>();
        if (controller != null) {
            channels.add(controller.channel());
            controller.configured().stream()
                    .filter(named -> named.nodeId() != config.node().nodeId())
                    .forEach(named -> channels.add(connector.connect(named)));
            return channels;
        }
        for (QuorumVoter voter : config.quorum().voters()) {
            channels.add(
                    voter.id() == QuorumVoter.UNKNOWN_ID
                            ? new SocketControllerChannel(voter.host(), voter.controllerPort(), loops, options)
                            : connector.connect(ControllerRole.named(voter)));
        }
        return channels;
    }

    /** Creates a dedicated event loop for heartbeats, so that client traffic cannot delay them. */
    private EventLoopGroup controllerLoops() {
        return loops(1, "braid-heartbeat");
    }

    private EventLoopGroup eventLoops(NodeMetrics metrics) {
        EventLoopGroup group = loops(config.networkThreads(), "braid-network");
        int index = 0;
        for (EventExecutor loop : group) {
            if (loop instanceof SingleThreadEventExecutor single) {
                metrics.bind(Metric.EVENT_LOOP_QUEUE, single::pendingTasks, Integer.toString(index++));
            }
        }
        return group;
    }

    private EventLoopGroup loops(int threads, String name) {
        EventLoopGroup group = runtime.eventLoops(name, threads);
        toClose.push(() -> group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3000));
        return group;
    }

    private static void topicGauges(NodeMetrics metrics, TopicStore topics, Supplier<ClusterImage> image) {
        metrics.bind(Metric.TOPIC_FILES, () -> image.get().storedTopics().size());
        metrics.bind(Metric.TOPIC_FILE_BYTES, () -> TopicStore.fileBytes(image.get()));
        metrics.bind(Metric.TOPIC_CACHE_BYTES, topics.cache()::bytes);
        metrics.bind(Metric.TOPIC_FILE_FAILURES, topics::failures);
    }

    private void quorumGauges(NodeMetrics metrics) {
        metrics.bind(Metric.QUORUM_LEADER, () -> controller.node().info().leaderId());
        metrics.bind(Metric.QUORUM_TERM, () -> controller.node().info().leaderEpoch());
        metrics.bind(Metric.QUORUM_COMMIT_INDEX, () -> controller.node().info().commitIndex());
    }

    private Optional<String> notReady() {
        if (!serving) {
            return Optional.of(minimumLevel.reason().orElse("starting or stopping"));
        }
        return failure()
                .or(() ->
                        broker == null ? MinimumLevel.obstacle(controller.node().image()) : Optional.empty());
    }

    /** Returns the fatal error that requires the node to stop, if there is one. */
    Optional<String> failure() {
        return Optional.ofNullable(fatal.get());
    }

    private void onControllerFailed(String reason, Throwable cause) {
        controllerFailure.completeExceptionally(new IOException(reason, cause));
        onFatal(reason, cause);
    }

    private void onFatal(String reason, Throwable cause) {
        LOG.error("event=node_must_stop reason=\"{}\"", reason, cause);
        fatal.compareAndSet(null, reason);
        stopped.countDown();
    }

    private <T extends AutoCloseable> T opened(T part) {
        toClose.push(part);
        return part;
    }

    private static String format(InetSocketAddress address) {
        String host = address.getAddress() == null
                ? address.getHostString()
                : address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
