package io.braid.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.Api;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.ControllerServer;
import io.braid.quorum.ControllerService;
import io.braid.quorum.LivenessConfig;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.TestClusters;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.TestQuorum;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("integration")
class BrokerSessionTest {
    private static final LivenessConfig QUICK =
            new LivenessConfig(Duration.ofMillis(800), Duration.ofMillis(100), Duration.ofMillis(300), Duration.ZERO);

    @TempDir
    Path directory;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final List<BrokerSession> sessions = new ArrayList<>();
    private QuorumNode node;
    private ControllerService service;
    private ControllerServer server;

    @BeforeEach
    void startController() throws Exception {
        node = TestClusters.node(QuorumConfig.single(1, "127.0.0.1", 0, directory), TestClusters::unexpected);
        node.ready().get(60, TimeUnit.SECONDS);
        startService(0);
    }

    private void createCluster() throws Exception {
        node.submit(new Command.CreateCluster("test", MetadataVersion.LATEST)).get();
    }

    @Test
    void controllerServesOlderBrokersAndRaisesTheLevelOnceNoneIsLeft() throws Exception {
        service.close();
        server.close();
        node.submit(new Command.CreateCluster("test", (short) 14)).get();
        long epoch = node.submit(TestClusters.registration(1, (short) 15)).get().value();
        node.submit(TestClusters.registration(2, (short) 16)).get();
        startService(0);

        assertThat(node.submit(new Command.AllocateProducerIds(1, epoch)).get().ok())
                .isTrue();
        CommandResult rejected = node.submit(TestClusters.topic("early", 1)).get();
        assertThat(rejected.error()).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(rejected.message()).contains("from 14 to 16", "brokers [1] ");

        assertThat(node.submit(new Command.UnregisterBroker(1)).get().ok()).isTrue();
        TestQuorum.await("the level stays", () -> node.image().metadataVersion() == MetadataVersion.MINIMUM);
    }

    @Test
    void registersOnceClusterExists() throws Exception {
        BrokerSession session = start(1, true);
        assertThat(session.submit(TestClusters.topic("early", 1))
                        .get(60, TimeUnit.SECONDS)
                        .error())
                .isEqualTo(Errors.INVALID_REQUEST);
        createCluster();
        session.ready().get(60, TimeUnit.SECONDS);
        assertThat(session.image().clusterId()).isEqualTo("test");
    }

    @Test
    void brokerWaitsForStartingControllerWithoutBeingDisconnected() throws Exception {
        createCluster();
        server.close();
        AtomicInteger responded = new AtomicInteger();
        AtomicInteger closed = new AtomicInteger();
        NetworkListener counts = new NetworkListener() {
            @Override
            public void requestCompleted(
                    ConnectionState connection,
                    Api api,
                    short version,
                    long responseBytes,
                    long handlerNs,
                    long totalNs) {
                responded.incrementAndGet();
            }

            @Override
            public void connectionClosed(ConnectionState connection) {
                closed.incrementAndGet();
            }
        };
        server = TestClusters.server(1, ServerConfig.of("CONTROLLER", "127.0.0.1", 0), group, counts);
        BrokerSession session = start(1, false);
        TestQuorum.await("the broker does not retry", () -> responded.get() >= 5);
        assertThat(session.ready()).isNotDone();
        server.serve(service);
        session.ready().get(60, TimeUnit.SECONDS);
        assertThat(closed).hasValue(0);
    }

    private void startService(int port) throws Exception {
        service = TestClusters.service(node, QUICK);
        server = TestClusters.server(-1, ServerConfig.of("CONTROLLER", "127.0.0.1", port), group, NetworkListener.NONE);
        server.serve(service);
    }

    @AfterEach
    void stop() {
        sessions.forEach(BrokerSession::close);
        server.close();
        service.close();
        node.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void registersServesAndLeaves(boolean local) throws Exception {
        createCluster();
        BrokerSession session = start(1, local);
        session.ready().get(60, TimeUnit.SECONDS);
        assertThat(session.image().broker(1).orElseThrow().fenced()).isTrue();
        session.unfence().get(60, TimeUnit.SECONDS);
        CommandResult created = session.submit(TestClusters.topic("first", 4)).get(60, TimeUnit.SECONDS);
        assertThat(created.items().get(0).error()).isEqualTo(Errors.NONE);
        assertThat(session.image().topic("first")).isPresent();
        assertThat(session.image().shards()).hasSize(16).allMatch(shard -> shard.leader() == 1);
        session.leave().get(60, TimeUnit.SECONDS);
        assertThat(session.image().shards()).allMatch(shard -> shard.leader() == ShardImage.NO_LEADER);
        assertThat(session.image()).isEqualTo(node.image());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void imagesArriveInOrderAndConverge(boolean local) throws Exception {
        BrokerSession session = serving(1, local);
        List<Long> versions = new CopyOnWriteArrayList<>();
        List<Integer> created = new CopyOnWriteArrayList<>();
        session.onImage((before, after) -> {
            versions.add(after.version());
            created.add(after.changesSince(before).topicsCreated().size());
        });
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            results.add(session.submit(TestClusters.topics(i, 1, 8)));
        }
        for (CompletableFuture<CommandResult> result : results) {
            assertThat(result.get(60, TimeUnit.SECONDS).ok()).isTrue();
        }
        assertThat(versions).isSorted().doesNotHaveDuplicates();
        assertThat(created.stream().mapToInt(Integer::intValue).sum()).isEqualTo(300);
        assertThat(session.image()).isEqualTo(node.image());
    }

    @Test
    void brokerFarBehindGetsSnapshot() throws Exception {
        BrokerSession first = serving(1, true);
        for (int i = 0; i < 12; i++) {
            first.submit(TestClusters.topics(i * 10_000, 10_000, 40)).get(60, TimeUnit.SECONDS);
        }
        BrokerSession second = start(2, false);
        second.ready().get(60, TimeUnit.SECONDS);
        assertThat(second.image().topicCount()).isEqualTo(120_000);
        assertThat(second.image().apply(node.image().version(), List.of())).isEqualTo(node.image());
    }

    /** Creates 2 MB of metadata, and restarts the controller's service so that it has no records. */
    private void requireLargeSnapshot() throws Exception {
        TestClusters.createWithOneBroker(node);
        for (int i = 0; i < 2; i++) {
            node.submit(TestClusters.topics(i * 10_000, 10_000, 40)).get();
        }
        server.close();
        service.close();
        startService(0);
    }

    @Test
    void snapshotComesFromAPeerOrElseFromTheController() throws Exception {
        requireLargeSnapshot();
        BrokerSession[] peer = new BrokerSession[1];
        AtomicInteger fromController = new AtomicInteger();
        AtomicInteger intactResponses = new AtomicInteger(Integer.MAX_VALUE);
        MetadataPeers peers = new MetadataPeers(
                "PLAINTEXT",
                endpoint -> new FunctionChannel(
                        request -> intactResponses.getAndDecrement() > 0
                                ? peer[0].serveSnapshot((FetchMetadataRequest) request)
                                : CompletableFuture.failedFuture(new IOException("the peer has stopped")),
                        () -> {}));
        peer[0] = start(2, peers, List.of(observed(fromController, 0)));
        peer[0].unfence().get(60, TimeUnit.SECONDS);
        int parts = fromController.getAndSet(0);
        assertThat(parts).isGreaterThan(2);

        assertThat(start(3, peers, List.of(observed(fromController, 0))).image().topicCount())
                .isEqualTo(20_000);
        assertThat(fromController).hasValue(0);

        intactResponses.set(2);
        assertThat(start(4, peers, List.of(observed(fromController, 0))).image().topicCount())
                .isEqualTo(20_000);
        assertThat(intactResponses).hasValue(-1);
        assertThat(fromController).hasValue(parts);
    }

    @Test
    void slowSnapshotIsNotRestartedAtAnotherController() throws Exception {
        requireLargeSnapshot();
        AtomicInteger parts = new AtomicInteger();
        BrokerSession session = start(2, MetadataPeers.NONE, List.of(observed(parts, 100), observed(parts, 100)));
        assertThat(session.image().topicCount()).isEqualTo(20_000);
    }

    @Test
    void registrationWithTheSameEpochWaitsForTheNextHeartbeat() throws Exception {
        Duration never = Duration.ofHours(1);
        List<Thread> senders = new CopyOnWriteArrayList<>();
        ControllerChannel controller = new FunctionChannel(
                request -> {
                    senders.add(Thread.currentThread());
                    return new CompletableFuture<>();
                },
                () -> {});
        SessionConfig config = new SessionConfig(TestClusters.registration(1), never, never, never, never);
        try (HeartbeatLoop loop = new HeartbeatLoop(
                NodeRuntime.SYSTEM, config, () -> List.of(controller), () -> 0, (from, request, response) -> {})) {
            loop.registered(5);
            loop.registered(5);
            loop.registered(6);
            TestQuorum.await("a new epoch has no heartbeat", () -> senders.size() >= 2);
        }
        senders.get(0).join();
        assertThat(senders).hasSize(2);
    }

    @Test
    void metadataIsCurrentOnlyIfAMajorityHadNothingNewerAfterTheHeartbeatWasSent() throws Exception {
        Duration never = Duration.ofHours(1);
        List<CompletableFuture<ApiMessage>> responses = new CopyOnWriteArrayList<>();
        List<ControllerChannel> controllers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            controllers.add(new FunctionChannel(
                    request -> {
                        responses.add(new CompletableFuture<>());
                        return responses.get(responses.size() - 1);
                    },
                    () -> {}));
        }
        SessionConfig config = new SessionConfig(TestClusters.registration(1), never, never, never, never);
        try (HeartbeatLoop loop = new HeartbeatLoop(
                NodeRuntime.SYSTEM, config, () -> controllers, () -> 7, (from, request, response) -> {})) {
            long beforeNs = NodeRuntime.SYSTEM.nowNs();
            loop.registered(5);
            TestQuorum.await("a controller has no heartbeat", () -> responses.size() == 3);
            long afterNs = NodeRuntime.SYSTEM.nowNs() + 1;
            responses.get(0).complete(new BrokerHeartbeatResponse(Errors.NONE, "", Leader.UNKNOWN, false, 7));
            assertThat(loop.wasCurrentSince(beforeNs, 8)).as("a minority").isFalse();
            responses.get(1).complete(new BrokerHeartbeatResponse(Errors.NONE, "", Leader.UNKNOWN, false, 8));

            assertThat(loop.wasCurrentSince(beforeNs, 8)).isTrue();
            assertThat(loop.wasCurrentSince(beforeNs, 7)).as("older metadata").isFalse();
            assertThat(loop.wasCurrentSince(afterNs, 8)).as("late responses").isFalse();
        }
    }

    private record FunctionChannel(
            Function<ApiMessage, CompletableFuture<? extends ApiMessage>> responses, Runnable onClose)
            implements ControllerChannel {
        @Override
        public CompletableFuture<ApiMessage> send(ApiMessage request, Duration timeout) {
            return responses.apply(request).thenApply(response -> response);
        }

        @Override
        public String target() {
            return "test";
        }

        @Override
        public void close() {
            onClose.run();
        }
    }

    /** Returns a channel to the controller that counts and delays the parts of snapshots. */
    private ControllerChannel observed(AtomicInteger parts, long delayMs) {
        ControllerChannel socket = new SocketControllerChannel(
                "127.0.0.1", server.localAddress().getPort(), group, ConnectOptions.DEFAULT);
        return new FunctionChannel(
                request -> socket.send(request, Duration.ofSeconds(30)).thenCompose(response -> {
                    boolean part = response instanceof FetchMetadataResponse fetched && fetched.snapshotVersion() >= 0;
                    parts.addAndGet(part ? 1 : 0);
                    return new CompletableFuture<ApiMessage>()
                            .completeOnTimeout(response, part ? delayMs : 0, TimeUnit.MILLISECONDS);
                }),
                socket::close);
    }

    @Test
    void keepsImageDuringControllerOutageAndResumes() throws Exception {
        BrokerSession session = serving(1, false);
        session.submit(TestClusters.topic("before", 1)).get(60, TimeUnit.SECONDS);
        int port = server.localAddress().getPort();
        server.close();
        service.close();
        CompletableFuture<CommandResult> waiting = session.submit(TestClusters.topic("meanwhile", 1));
        assertThat(session.image().topic("before")).isPresent();
        startService(port);
        assertThat(waiting.get(60, TimeUnit.SECONDS).items().get(0).ok()).isTrue();
        assertThat(session.image().topic("meanwhile")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void disconnectedBrokerIsFenced(boolean local) throws Exception {
        BrokerSession watching = serving(1, true);
        BrokerSession going = serving(2, local);
        CompletableFuture<ClusterImage> fenced = new CompletableFuture<>();
        watching.onImage((before, after) -> {
            if (after.broker(2).orElseThrow().fenced()) {
                fenced.complete(after);
            }
        });
        going.close();
        assertThat(fenced.get(60, TimeUnit.SECONDS).broker(1).orElseThrow().fenced())
                .isFalse();
    }

    @Test
    void duplicateIdIsRejectedWhileItsConnectionIsOpen() throws Exception {
        serving(1, false);
        SessionConfig config = SessionConfig.of(TestClusters.registration(1));
        BrokerSession second = start(
                new SessionConfig(
                        config.registration(),
                        config.heartbeatInterval(),
                        config.requestTimeout(),
                        config.retryBackoff(),
                        Duration.ofMillis(200)),
                false);
        assertThatThrownBy(() -> second.ready().get(60, TimeUnit.SECONDS))
                .hasMessageContaining("another process is already connected as broker 1");
    }

    @Test
    void aNewIncarnationGetsNewEpochs() throws Exception {
        BrokerSession first = serving(1, false);
        first.submit(TestClusters.topic("kept", 1)).get(60, TimeUnit.SECONDS);
        int epochBefore = first.image().shard(0).orElseThrow().leaderEpoch();
        long brokerEpochBefore = first.brokerEpoch();
        first.close();
        BrokerSession second = serving(1, false);
        assertThat(second.brokerEpoch()).isGreaterThan(brokerEpochBefore);
        ShardImage shard = second.image().shard(0).orElseThrow();
        assertThat(shard.leader()).isEqualTo(1);
        assertThat(shard.leaderEpoch()).isGreaterThan(epochBefore);
    }

    private BrokerSession serving(int brokerId, boolean local) throws Exception {
        createCluster();
        BrokerSession session = start(brokerId, local);
        session.ready().get(60, TimeUnit.SECONDS);
        session.unfence().get(60, TimeUnit.SECONDS);
        return session;
    }

    private BrokerSession start(int brokerId, boolean local) {
        SessionConfig config = SessionConfig.of(TestClusters.registration(brokerId));
        return start(
                new SessionConfig(
                        config.registration(),
                        Duration.ofMillis(100),
                        config.requestTimeout(),
                        config.retryBackoff(),
                        config.commandTimeout()),
                local);
    }

    private BrokerSession start(int brokerId, MetadataPeers peers, List<ControllerChannel> controllers)
            throws Exception {
        SessionConfig defaults = SessionConfig.of(TestClusters.registration(brokerId));
        SessionConfig config = new SessionConfig(
                defaults.registration(),
                "",
                Duration.ofMillis(100),
                defaults.requestTimeout(),
                defaults.retryBackoff(),
                defaults.commandTimeout(),
                peers);
        BrokerSession session = TestClusters.session(config, TestClusters.storage(directory), controllers);
        sessions.add(session);
        session.ready().get(60, TimeUnit.SECONDS);
        return session;
    }

    private BrokerSession start(SessionConfig config, boolean local) {
        ControllerChannel channel = local
                ? service.channel()
                : new SocketControllerChannel(
                        "127.0.0.1", server.localAddress().getPort(), group, ConnectOptions.DEFAULT);
        BrokerSession session = TestClusters.session(config, TestClusters.storage(directory), List.of(channel));
        sessions.add(session);
        return session;
    }
}
