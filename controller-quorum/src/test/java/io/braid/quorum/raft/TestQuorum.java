package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.NewTopic;
import io.braid.controller.NewTopicDefaults;
import io.braid.controller.balance.BalancerSettings;
import io.braid.image.ControllerImage;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.ControllerConfig;
import io.braid.quorum.ControllerServer;
import io.braid.quorum.LivenessConfig;
import io.braid.quorum.QuorumController;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.TestClusters;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.SessionConfig;
import io.braid.quorum.store.TopicStore;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Real controllers on loopback, each with a separate directory. Owned by the test thread. */
public final class TestQuorum implements AutoCloseable {
    /** The controllers' num.partitions is 5. */
    static final NewTopicDefaults NEW_TOPICS = new NewTopicDefaults(5, NewTopic.DEFAULT_COUNT);

    public static final LivenessConfig QUICK =
            new LivenessConfig(Duration.ofMillis(1_500), Duration.ofMillis(100), Duration.ofMillis(500), Duration.ZERO);

    private final Path directory;
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final List<ControllerImage> configured = new ArrayList<>();
    private final Map<Integer, QuorumController> running = new ConcurrentSkipListMap<>();
    private final List<Runnable> toClose = new ArrayList<>();
    private Optional<RaftTls> tls = Optional.empty();
    private LivenessConfig liveness = QUICK;
    private final Map<Integer, TopicStore> stores = new ConcurrentSkipListMap<>();
    private int flushTopics = TopicStore.Settings.DEFAULT.flushTopics();
    private int snapshotEntries = 50_000;
    private Duration electionTimeout = Duration.ofMillis(700);
    private Duration bootstrapTimeout = Duration.ofSeconds(60);
    private final Queue<String> failed = new ConcurrentLinkedQueue<>();

    /**
     * Prepares a quorum.
     *
     * @param first the initial number of controllers, with ids starting at 1
     */
    public TestQuorum(Path directory, int first) throws Exception {
        this.directory = directory;
        for (int id = 1; id <= first; id++) {
            configured.add(address(id));
        }
    }

    public static ControllerImage address(int id) throws Exception {
        return QuorumController.named(id, "127.0.0.1", freePort(), freePort());
    }

    TestQuorum flushEvery(int topics) {
        flushTopics = topics;
        return this;
    }

    public TestQuorum snapshotEvery(int entries) {
        snapshotEntries = entries;
        return this;
    }

    /** Sets the minimum election timeout for controllers that start from now on. */
    TestQuorum electionsAfter(Duration timeout) {
        electionTimeout = timeout;
        return this;
    }

    /** Sets how long a controller with an empty directory waits for the others. */
    public TestQuorum bootstrapTimeout(Duration timeout) {
        bootstrapTimeout = timeout;
        return this;
    }

    /** Sets the brokers' session timeout for controllers that start from now on. */
    public TestQuorum sessionTimeout(Duration timeout) {
        liveness =
                new LivenessConfig(timeout, QUICK.closedConnectionGrace(), QUICK.newLeaderGrace(), QUICK.startGrace());
        return this;
    }

    TestQuorum withTls(TlsFiles files) {
        tls = Optional.of(files);
        return this;
    }

    /** Starts all initial controllers concurrently, and waits until the cluster exists. */
    public TestQuorum startAll() throws Exception {
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (ControllerImage controller : configured) {
            starts.add(CompletableFuture.runAsync(
                    () -> {
                        try {
                            start(controller.nodeId());
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    task -> new Thread(task).start()));
        }
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        for (QuorumController controller : running.values()) {
            controller.node().clustered().get(60, TimeUnit.SECONDS);
        }
        return this;
    }

    public QuorumController start(int id) throws Exception {
        return start(id, configured);
    }

    public QuorumController start(int id, List<ControllerImage> controllers) throws Exception {
        ControllerImage me =
                controllers.stream().filter(c -> c.nodeId() == id).findFirst().orElseThrow();
        Voter self = new Voter(id, 0, me.host(), me.raftPort());
        QuorumConfig raft = new QuorumConfig(
                self,
                List.of(),
                "127.0.0.1",
                directory(id),
                electionTimeout,
                electionTimeout.multipliedBy(2),
                snapshotEntries,
                true,
                tls);
        TopicStore topics = TestClusters.store(directory(id), flushTopics);
        stores.put(id, topics);
        QuorumController controller = QuorumController.start(
                new QuorumController.Settings(
                        raft,
                        ServerConfig.of("CONTROLLER", "127.0.0.1", me.controllerPort()),
                        new ControllerConfig(
                                liveness,
                                Duration.ofMillis(300),
                                controllers,
                                NEW_TOPICS,
                                Optional.of("test"),
                                () -> Long.MAX_VALUE,
                                image -> BalancerSettings.DEFAULT.withMode(BalancerSettings.Mode.OFF)),
                        bootstrapTimeout,
                        ConnectOptions.DEFAULT,
                        List.of(),
                        ControllerServer.KafkaApis.NONE),
                RaftMember.RATIS,
                topics,
                group,
                NetworkListener.NONE,
                (reason, cause) -> {
                    failed.add("controller " + id + ": " + reason);
                    TestClusters.unexpected(reason, cause);
                });
        synchronized (running) {
            running.put(id, controller);
        }
        return controller;
    }

    Path directory(int id) {
        return directory.resolve("node-" + id);
    }

    public void stop(int id) {
        running.remove(id).close();
        stores.remove(id).close();
    }

    /** Stops a controller as if it were killed, without a leadership transfer. */
    void kill(int id) {
        QuorumController killed = running.remove(id);
        crash(killed.node(), directory(id));
        killed.close();
        stores.remove(id).close();
    }

    /** Closes a node without the snapshot of a clean stop, so that its next start replays the log. */
    static void crash(QuorumNode node, Path directory) {
        File unfinished = RaftDirectory.snapshots(directory)
                .resolve("unfinished-snapshot")
                .toFile();
        File obstacle = new File(unfinished, "obstacle");
        await("a snapshot is still being written", obstacle::mkdirs);
        node.close();
        assertThat(obstacle.delete() && unfinished.delete()).isTrue();
    }

    /** Stops a controller if it is running, and deletes its data. */
    public void wipe(int id) throws IOException {
        if (running.containsKey(id)) {
            kill(id);
        }
        try (Stream<Path> files = Files.walk(directory(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /**
     * Forces log purges, so that a new controller needs a snapshot. Only entire segments are purged, and each leader
     * starts a new one.
     *
     * @param changes makes enough changes to trigger a snapshot
     */
    public void purgeLogs(Runnable changes) {
        while (running.keySet().stream().anyMatch(this::hasFirstSegment)) {
            handOver();
            changes.run();
        }
    }

    private boolean hasFirstSegment(int id) {
        Path log = directory(id).resolve(RaftSetup.GROUP.getUuid().toString()).resolve("current");
        try (Stream<Path> files = Files.list(log)) {
            return files.map(file -> file.getFileName().toString())
                    .anyMatch(name -> name.equals("log_inprogress_0") || name.startsWith("log_0-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<ControllerImage> configured() {
        return configured;
    }

    public QuorumController get(int id) {
        return running.get(id);
    }

    /** Returns the fatal errors that controllers reported, which would have stopped their nodes. */
    public List<String> failed() {
        return List.copyOf(failed);
    }

    public List<QuorumController> all() {
        return List.copyOf(running.values());
    }

    public QuorumController leader() {
        return poll("no leader")
                .until(
                        () -> running.values().stream()
                                .filter(c -> c.node().leads())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public int leaderId() {
        return leader().node().self().nodeId();
    }

    public int followerId() {
        int leader = leaderId();
        return running.keySet().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    /** Transfers leadership to another running controller. */
    public void handOver() {
        int was = leaderId();
        await("leadership has not moved", () -> {
            int now = leaderId();
            return now != was
                    || get(now).node().handOver(get(followerId()).node().self()).join();
        });
    }

    public CommandResult submit(Command command) throws Exception {
        return leader().node().submit(command).get(60, TimeUnit.SECONDS);
    }

    /** Creates single-partition topics on the current leader, retrying across leader changes. */
    public void createTopics(int from, int count) {
        await("topic creation still fails", () -> {
            CommandResult result =
                    leader().node().submit(TestClusters.topics(from, count, 12)).join();
            return result.ok()
                    && result.items().stream()
                            .allMatch(item -> item.ok() || item.error() == Errors.TOPIC_ALREADY_EXISTS);
        });
    }

    public ControllerChannel channel(ControllerImage controller) {
        ControllerChannel channel = new SocketControllerChannel(controller, group, ConnectOptions.DEFAULT);
        toClose.add(channel::close);
        return channel;
    }

    /** Sends a request to the active controller's listener. */
    public <T extends ApiMessage> T request(ApiMessage request, Class<T> response) throws Exception {
        QuorumController leader = leader();
        ControllerImage at =
                QuorumController.named(0, "127.0.0.1", leader.address().getPort(), 1);
        return response.cast(channel(at).send(request, Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS));
    }

    /** Starts a broker session that knows the initial controllers and discovers the others. */
    public BrokerSession session(int brokerId) {
        return session(brokerId, Duration.ofSeconds(60));
    }

    /**
     * Starts a broker session.
     *
     * @param commandTimeout the time after which a command without a response fails
     */
    public BrokerSession session(int brokerId, Duration commandTimeout) {
        SessionConfig defaults = SessionConfig.of(TestClusters.registration(brokerId));
        List<ControllerChannel> channels = new ArrayList<>();
        configured.forEach(c -> channels.add(new SocketControllerChannel(c, group, ConnectOptions.DEFAULT)));
        BrokerSession session = BrokerSession.start(
                NodeRuntime.SYSTEM,
                new SessionConfig(
                        defaults.registration(),
                        Duration.ofMillis(100),
                        Duration.ofSeconds(2),
                        Duration.ofMillis(20),
                        commandTimeout),
                TestClusters.storage(directory),
                channels,
                c -> new SocketControllerChannel(c, group, ConnectOptions.DEFAULT),
                TestClusters::unexpected);
        toClose.add(session::close);
        return session;
    }

    public static void await(String description, BooleanSupplier condition) {
        poll(description).until(condition::getAsBoolean);
    }

    static void await(String description, Duration timeout, BooleanSupplier condition) {
        poll(description).atMost(timeout).until(condition::getAsBoolean);
    }

    private static ConditionFactory poll(String description) {
        return Awaitility.await(description)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(60));
    }

    @Override
    public void close() {
        toClose.forEach(Runnable::run);
        running.values().parallelStream().forEach(QuorumController::close);
        stores.values().forEach(TopicStore::close);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /**
     * Returns a port in TIME_WAIT. For a minute, the system will not assign it as an ephemeral port, but a server can
     * bind it explicitly.
     */
    public static int freePort() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort())) {
            server.accept().close(); // close before the client: the side that closes first enters TIME_WAIT
            return client.getPort();
        }
    }
}
